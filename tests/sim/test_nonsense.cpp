// SPDX-License-Identifier: BSL-1.0
//
// A member with a bug sends frames that are well-formed but wrong.
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace nonsense_test {

using namespace hearsay;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t correct_nodes = 8;  // number of correct nodes; the one after them has a bug

/// The time after the last update until all correct nodes have everything that they wrote. Meanwhile the
/// fraction `part` of the faulty node's frames is nonsense.
sim::duration run(std::uint64_t seed, bool members, double part) {
  INFO("replay: " << sim::replay(seed));
  CAPTURE(members, part);
  sim::cluster all(seed, {.latency_max = 5ms});
  gossip::options options;
  for (std::size_t i = 0; i <= correct_nodes; ++i) options.seeds.push_back(sim::cluster::name(i));
  options.audit_interval = 2s;
  if (members) options.members.emplace();
  for (std::size_t i = 0; i <= correct_nodes; ++i) {
    all.add(options);
    all[i].open<g_counter>("counter");
    all[i].open<or_set<std::uint64_t>>("set");
  }
  all.run_for(2s);
  all.corrupt(correct_nodes, part);
  std::uint64_t made = 0;
  for (; made < 400; ++made) {
    const std::size_t i = made % correct_nodes;
    all[i].update(
        all[i].open<g_counter>("counter"), [](auto& c, auto& me) { return c.increment(me); }, all.now());
    all[i].update(
        all[i].open<or_set<std::uint64_t>>("set"), [&](auto& s, auto& me) { return s.add(me, made); },
        all.now());
    all.run_for(50ms);
  }
  const auto start = all.now();
  const auto everywhere = [&] {
    for (std::size_t i = 0; i < correct_nodes; ++i) {
      if (all[i].open<g_counter>("counter")->read([](auto& c) { return c.value(); }) != made ||
          all[i].open<or_set<std::uint64_t>>("set")->read([](auto& s) { return s.size(); }) != made)
        return false;
    }
    return true;
  };
  CHECK(all.run_until(start + 30s, everywhere));
  const auto took = all.now() - start;
  all.crash(correct_nodes);
  // A node that was comparing with it repeats its question for up to 39 s.
  CHECK(all.run_until(all.now() + 45s, [&] { return all.equal(); }));
  CHECK(everywhere());
  return took;
}

}  // namespace

TEST_CASE("a member that sends nonsense does not damage the data of others") {
  for (const std::uint64_t seed : testing::seeds(testing::scaled(20u), 1'000)) {
    for (const bool members : {false, true}) CHECK(run(seed, members, 0.3) <= run(seed, members, 0) + 5s);
  }
}

TEST_CASE("forged members do not slow down the real ones") {
  sim::cluster all(1, {.latency_max = 5ms});
  gossip::options options{.seeds = {sim::cluster::name(0)}};
  options.members.emplace();
  for (int i = 0; i < 4; ++i) all.add(options);
  all.run_for(5s);
  all[3].update(
      all[3].open<membership::members>(gossip::engine::members_name),
      [&](membership::members& known, replica& me) {
        membership::members delta;
        for (std::uint64_t i = 1; i <= 1000; ++i) {
          replica nobody(replica_id{i}, me.time().successor());
          delta.merge(known.announce(
              nobody, {"nobody " + std::to_string(i), "nowhere " + std::to_string(i), {}, {}}));
        }
        return delta;
      },
      all.now());
  for (std::uint64_t i = 1; i <= 20; ++i) {
    CAPTURE(i);
    const auto start = all.now();
    all[i % 3].update(
        all[i % 3].open<g_counter>("counter"), [](auto& c, auto& me) { return c.increment(me); }, all.now());
    const auto everywhere = [&] {
      for (std::size_t j = 0; j < 3; ++j) {
        if (all[j].open<g_counter>("counter")->read([](auto& c) { return c.value(); }) != i) return false;
      }
      return true;
    };
    CHECK(all.run_until(start + 5s, everywhere));
    all.run_for(200ms);
  }
}

}  // namespace nonsense_test
