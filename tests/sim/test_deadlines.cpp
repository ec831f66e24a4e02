// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace deadline_test {

using namespace hearsay;
using namespace std::chrono_literals;

namespace {

using windows = counter_map<std::string>;
using sessions = or_map<std::string, lww_field<std::string>>;

void set(gossip::engine& node, const std::string& key, std::chrono::milliseconds time, gossip::instant now) {
  node.update(
      node.open<sessions>("sessions"),
      [&](auto& all, auto& me) {
        all.update(me, key, [&](auto& one) { one.set(me, "user", me.time().after(time)); });
      },
      now);
}

}  // namespace

TEST_CASE("entries end on all nodes at their deadline, without a message") {
  sim::cluster all(1, {.latency_max = 5ms});
  all.add(sim::ring(5));
  std::size_t told = 0;
  all[3].open<sessions>("sessions")->on_change([&](const sessions&) { ++told; });
  for (std::size_t i = 0; i < 5; ++i) all[i].open<sessions>("sessions");
  set(all[0], "a", 10s, all.now());
  set(all[1], "b", 20s, all.now());
  all.run_for(9s);
  const auto count = [&](std::size_t i) {
    return all[i].open<sessions>("sessions")->read([](const sessions& x) { return x.size(); });
  };
  for (std::size_t i = 0; i < 5; ++i) CHECK(count(i) == 2);
  CHECK(told == 2);
  const auto sent = all.totals().payload_out;
  all.run_for(1'100ms);
  for (std::size_t i = 0; i < 5; ++i) CHECK(count(i) == 1);
  CHECK(told == 3);
  all.run_for(10s);
  for (std::size_t i = 0; i < 5; ++i) CHECK(count(i) == 0);
  CHECK(all.totals().payload_out == sent);
  CHECK(all.equal());
}

TEST_CASE("an entry ends in time although another one lasts longer") {
  sim::cluster all(1, {.latency_max = 5ms});
  all.add(sim::ring(2));
  all[1].open<sessions>("sessions");
  set(all[0], "long", 1h, all.now());
  all.run_for(3'333ms);
  set(all[0], "short", 50ms, all.now());
  all.run_for(60ms);
  for (std::size_t i = 0; i < 2; ++i) {
    all[i].open<sessions>("sessions")->read([](const sessions& x) {
      CHECK(x.contains("long"));
      CHECK_FALSE(x.contains("short"));
    });
  }
}

TEST_CASE("a limiter with 1000 windows a second keeps memory for the open ones only") {
  sim::cluster all(1, {.latency_max = 5ms});
  all.add(sim::ring(2));
  const auto here = all[0].open<windows>("windows"), there = all[1].open<windows>("windows");
  std::size_t early = 0;
  for (const std::uint64_t second : sim::seeds(40, 86'400)) {
    all[0].update(
        here,
        [&](windows& x, replica& me) {
          for (std::uint64_t i = 0; i < 1000; ++i)
            x.increment(me, std::to_string(second * 1000 + i), me.time().after(2500ms));
        },
        all.now());
    all.run_for(1s);
    const metrics size = there->read(metrics_of<windows>);
    if (second <= 10) early = std::max(early, size.bytes);
    REQUIRE(size.items == std::min<std::uint64_t>(second, 2) * 1000);
    REQUIRE(size.bytes <= 2 * early);
  }
}

TEST_CASE("listeners learn which keys are gone") {
  sim::cluster all(1, {.latency_max = 5ms});
  all.add(sim::ring(2));
  std::vector<std::string> here, there;
  const auto collect = [](std::vector<std::string>& into) {
    return
        [&into](const std::vector<std::string>& keys) { into.insert(into.end(), keys.begin(), keys.end()); };
  };
  const auto open = [&](std::size_t i) { return all[i].open<windows>("windows"); };
  open(0)->on_erase(collect(here), {.local = true});
  open(1)->on_erase(collect(there));
  const auto change = [&](auto f) {
    all[0].update(open(0), f, all.now());
    all.run_for(1s);
  };
  change([](windows& x, replica& me) {
    for (const char* const key : {"a", "b", "c", "d"}) x.increment(me, key);
    x.increment(me, "short", me.time().after(500ms));
  });
  CHECK(here == std::vector<std::string>{"short"});
  change([](windows& x, replica& me) {
    x.erase(me, "a"), x.erase(me, "b");
    x.increment(me, "b");  // it is there again
  });
  change([](windows& x, replica& me) { x.clear(me); });
  CHECK(here == std::vector<std::string>{"short", "a", "b", "c", "d"});
  CHECK(there == here);
}

TEST_CASE("nodes with wrong clocks, partitions and restarts agree on the entries with deadlines") {
  for (const std::uint64_t seed : testing::seeds(testing::scaled(20u), 2'000)) {
    INFO("replay: " << sim::replay(seed));
    std::mt19937_64 random(seed);
    sim::cluster all(seed, {.latency_max = 20ms, .loss = 0.05});
    sim::invariants watched(all);
    gossip::options options;
    options.keep_removals = 2min;
    options.checkpoint_bytes = 2'000;
    all.use_disks(1ms);
    options.seeds = {sim::cluster::name(0), sim::cluster::name(1)};
    for (std::size_t i = 0; i < 4; ++i) all.add(options);
    const auto open = [&] {
      for (std::size_t i = 0; i < 4; ++i) all[i].open<sessions>("sessions"), all[i].open<windows>("windows");
    };
    open();
    for (int step = 0; step < 400; ++step) {
      const std::size_t i = random() % 4;
      const std::string key = std::to_string(random() % 20);
      set(all[i], key, std::chrono::seconds(1 + random() % 60), all.now());
      all[i].update(
          all[i].open<windows>("windows"),
          [&](auto& counts, auto& me) {
            random() % 10 == 0 ? counts.erase(me, key) : counts.increment(me, key, 1, me.time().after(10s));
          },
          all.now());
      switch (random() % 60) {
        case 0:
          all.cut({i});
          break;
        case 1:
          all.heal();
          break;
        case 2:
          all.clock_of(i).offset = static_cast<std::int64_t>(random() % 40'000) - 20'000;
          break;
        case 3:
          all.restart_with_data(i, options);
          open();
          break;
        default:
          all.run_for(std::chrono::milliseconds(random() % 1'000));
      }
    }
    all.heal();
    for (std::size_t i = 0; i < 4; ++i) all.clock_of(i).offset = 0;
    // A node does not fetch an entry again that has ended a few seconds early. So the states may differ until
    // the longest TTL has ended, by the clock that was furthest behind its writer's.
    if (!all.run_until(all.now() + 60s + 40s, [&] { return all.equal(); })) {
      // If entries have ended early everywhere, the nodes look for them for five minutes, and have no hash.
      const auto doubts = [](const auto& each) { return each.second.doubt.has_value(); };
      for (std::size_t i = 0; i < 4; ++i) CHECK(std::ranges::any_of(all[i].objects().incomplete(), doubts));
    }
    CHECK(all.run_until(all.now() + 10min, [&] { return all.equal(); }));
    all.run_for(2min);
    for (std::size_t i = 0; i < 4; ++i) {
      CHECK(all[i].open<sessions>("sessions")->read([](const sessions& x) { return x.empty(); }));
      CHECK(all[i].open<windows>("windows")->read([](const windows& x) { return x.metrics().items; }) == 0);
    }
  }
}

}  // namespace deadline_test
