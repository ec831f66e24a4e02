// SPDX-License-Identifier: BSL-1.0
#include <chrono>
#include <cstdint>
#include <map>
#include <random>
#include <set>
#include <string>
#include <tuple>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>
#include <hearsay/wire.hpp>

#include "programs/redis/unshown.hpp"
#include "tests/catch.hpp"
#include "tests/seeds.hpp"

namespace keyspace_test {

using namespace hearsay;
using namespace std::chrono_literals;
using redis::change;
using redis::keyspace;
using redis::kind;

TEST_CASE("after a partition of 60 s with writes on all sides, counts and sets are exact within a second") {
  for (const std::uint64_t seed : testing::seeds(10, 1000)) {
    INFO("replay: " << sim::replay(seed));
    std::mt19937_64 random(seed);
    sim::cluster all(seed, {.latency_max = 5ms});
    gossip::options options{.seeds = {sim::cluster::name(0)}};
    options.members.emplace().retry_min = 250ms;  // as in the module
    options.members->retry_max = 250ms;
    for (int i = 0; i < 3; ++i) all.add(options);
    const auto write = [&](std::size_t i, const std::string& key, const change& what) {
      all[i].update(
          all[i].open<keyspace>("redis"), [&](keyspace& x, replica& me) { x.apply(me, key, what); },
          all.now());
    };
    for (std::size_t i = 0; i < 20; ++i) write(i % 3, "set", {change::put, {kind::set, std::to_string(i)}});
    write(0, "n", {change::put, {}, "100"});
    all.run_for(3s);
    all.cut({0});
    std::int64_t count = 100;
    std::map<std::string, std::map<std::size_t, bool>> added;  // by each side, with its last command
    for (int step = 0; step < 60; ++step) {
      const std::size_t i = random() % 2 == 0 ? 0 : 1 + random() % 2;
      const auto amount = static_cast<std::int64_t>(random() % 20) - 5;
      count += amount;
      write(i, "n", {.does = change::add, .number = amount});
      const std::string member = std::to_string(random() % 20);
      const bool adds = added[member][i == 0 ? 0 : 1] = random() % 2 == 0;
      write(i == 0 ? 0 : 1, "set", {adds ? change::put : change::remove, {kind::set, member}});
      all.run_for(1s);
    }
    all.heal();
    all.run_for(1s);
    for (std::size_t i = 0; i < 3; ++i) {
      all[i].open<keyspace>("redis")->read([&](const keyspace& x) {
        CHECK(x.text_of("n", {}) == std::to_string(count));
        for (auto& [member, by] : added)
          CHECK(x.text_of("set", {kind::set, member}).has_value() == (by[0] || by[1]));
      });
    }
  }
}

TEST_CASE("a command removes nothing that Redis has not shown") {
  replica ann, bob;
  keyspace here, there;
  redis::unshown waiting([] {});
  here.watch(&waiting);
  const auto arrive = [&](const std::string& field, std::int64_t amount) {
    here.absorb(there.apply(bob, "k", {change::add, {kind::hash, field}, "", amount}));
  };
  arrive("a", 5), arrive("b", 1);
  waiting.shown("k");
  arrive("a", 2), arrive("c", 3);
  waiting.apply(here, ann, "k", {change::drop});
  CHECK(here.text_of("k", {kind::hash, "a"}) == "2");
  CHECK_FALSE(here.text_of("k", {kind::hash, "b"}));
  CHECK(here.text_of("k", {kind::hash, "c"}) == "3");
  CHECK_FALSE(waiting.take_replaced());
  here = there;
  CHECK(waiting.take_replaced());
}

// Earlier releases have stored and sent this type.
using released_cell = record<std::tuple<lww_field<std::string>, or_counter>>;
using released_cells = or_map<std::string, released_cell>;
using released_keyspace =
    or_map<std::string, record<std::tuple<lww_field<std::string>, or_counter, mv_register<redis::ending>,
                                          released_cells, released_cells, released_cells>>>;

TEST_CASE("a keyspace merges and is encoded like a map of records, and its deltas hold all changes") {
  for (const std::uint64_t seed : testing::seeds(20, 1000)) {
    INFO("replay: " << sim::replay(seed));
    std::mt19937_64 random(seed);
    replica writers[2];
    keyspace states[2];
    released_keyspace twins[2];
    for (int step = 0; step < 200; ++step) {
      const std::size_t i = random() % 2;
      if (random() % 10 == 0) {
        states[i].merge(states[1 - i]);
        twins[i].merge(twins[1 - i]);
      } else {
        change what{static_cast<change::verb>(random() % 5), {static_cast<kind>(random() % 4)}, "7"};
        if (what.does == change::drop || what.does == change::expire) what.at = {};
        if (what.at.type != kind::string) what.at.member = std::to_string(random() % 7);
        what.number = random() % 4 == 0 ? redis::never : static_cast<std::int64_t>(random() % 5) - 2;
        const keyspace delta = states[i].apply(writers[i], std::to_string(random() % 2), what);
        twins[i].merge(wire::decode<released_keyspace>(wire::encode(delta)));
      }
      REQUIRE(wire::encode(states[i]) == wire::encode(twins[i]));
      REQUIRE(states[i].size() == twins[i].size());
    }
  }
}

TEST_CASE("a walk in steps finds all keys that have ended") {
  replica ann, bob;
  keyspace all;
  for (int i = 0; i < 3000; ++i)
    all.apply(i % 2 == 0 ? ann : bob, std::to_string(i), {.does = change::expire, .number = i});
  std::set<std::string> found;
  dot from;
  do {
    for (const std::string& key : all.ended(from, 2500)) found.insert(key);
  } while (from != dot());
  CHECK(found.size() == 2500);
}

}  // namespace keyspace_test
