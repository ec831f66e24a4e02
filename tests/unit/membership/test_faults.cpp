// SPDX-License-Identifier: BSL-1.0
#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/unit/membership/group.hpp"

namespace faults_test {

using namespace test;

namespace {

TEST_CASE("lost frames do not make anybody declare a member dead", "[membership]") {
  for (const std::uint64_t seed : {1u, 2u}) {
    INFO("seed " << seed);
    group all(seed, 24, {.latency_max = 5ms, .loss = 0.1});
    REQUIRE(all.settle(10s));
    all.run_for(300s);
    CHECK(all.count[event_kind::member_died] == 0);
    CHECK(all.settle(5s));
  }
}

// As on a busy machine: an answer takes up to two seconds, and every tenth frame is lost.
TEST_CASE("nodes that join while everything is slow declare nobody dead", "[membership][long][longest]") {
  std::vector<std::uint64_t> seeds{1, 2, 3, 5};
  seeds.resize(testing::scaled(seeds.size()));
  for (const std::uint64_t seed : seeds) {
    INFO("seed " << seed);
    group all(seed, 0, {.latency_min = 20ms, .latency_max = 1s, .loss = 0.1});
    for (int i = 0; i < 100; ++i) {
      all.add(group::default_options());
      all.run_for(15ms);
    }
    all.run_for(20s);
    all.set({.latency_max = 5ms});
    CHECK(all.settle(10s));
    CHECK(all.count[event_kind::member_died] == 0);
  }
}

TEST_CASE("a node that half the cluster cannot reach stays alive through indirect probes", "[membership]") {
  for (const std::uint64_t seed : {1u, 2u}) {
    INFO("seed " << seed);
    group all(seed, 16);
    REQUIRE(all.settle_and_rest());
    for (std::size_t i = 0; i < 16; ++i) {
      if (i != 5 && i % 2 == 0) all.cut(i, 5);
    }
    all.run_for(120s);
    CHECK(all.count[event_kind::member_died] == 0);
    // A helper that reached the node once is asked again, so suspicions are rare.
    CHECK(all.count[event_kind::member_suspected] < 16 * 40);
    all.heal();
    CHECK(all.settle(5s));
  }
}

TEST_CASE("a node with a single working link does not cause false deaths among others", "[membership]") {
  for (std::uint64_t seed = 1; seed <= testing::scaled(20u); ++seed) {
    INFO("seed " << seed);
    group all(seed, 12);
    REQUIRE(all.settle_and_rest());
    const std::size_t lonely = seed % 12, friendly = (lonely + 5) % 12;
    for (std::size_t i = 0; i < 12; ++i) {
      if (i == lonely || i == friendly) continue;
      all.cut(lonely, i);
      all.cut(i, lonely);
    }
    all.run_for(120s);
    const auto who = all[lonely].self().id();
    CHECK(std::ranges::count_if(all.events, [&](const auto& each) {
            const auto& [at, event] = each;
            return event.kind == event_kind::member_died && at != lonely && event.peer != who;
          }) == 0);
  }
}

TEST_CASE("after a long partition both sides find each other again", "[membership][long]") {
  for (const std::uint64_t seed : {1u, 2u}) {
    INFO("seed " << seed);
    auto options = group::default_options();
    options.seeds = {};  // only dead members are left to contact
    group all(seed, 1, {.latency_max = 5ms}, options);
    for (std::size_t i = 1; i < 16; ++i) all.add(group::default_options());
    REQUIRE(all.settle_and_rest());
    std::set<std::size_t> half;
    for (std::size_t i = 0; i < 8; ++i) half.insert(i);
    all.cut(half);
    all.run_for(1h);
    CHECK(all.count[event_kind::member_died] == 2 * 8 * 8);
    CHECK(all[0].members().size() == 8);
    all.heal();
    CHECK(all.settle(35s));
  }
}

TEST_CASE("after a partition of one minute both halves see each other within 3 s", "[membership]") {
  for (const std::uint64_t seed : {1u, 2u, 3u, 4u, 5u}) {
    INFO("seed " << seed);
    auto options = group::default_options();
    options.seeds = {};  // only dead members are left to contact
    group all(seed, 1, {.latency_max = 5ms}, options);
    for (std::size_t i = 1; i < 12; ++i) all.add(group::default_options());
    REQUIRE(all.settle_and_rest());
    all.cut({0, 1, 2, 3, 4, 5});
    all.run_for(60s);
    CHECK(all.count[event_kind::member_died] == 2 * 6 * 6);
    all.heal();
    CHECK(all.settle(3s));
  }
}

TEST_CASE("nodes that were cut off do not make others accept the deaths they declared", "[membership]") {
  for (const std::uint64_t seed : {1u, 2u, 3u, 4u, 5u}) {
    for (const std::size_t away : {1u, 6u}) {
      INFO("seed " << seed << ", away " << away);
      group all(seed, 12);
      REQUIRE(all.settle_and_rest());
      std::set<std::size_t> cut;
      for (std::size_t i = 1; i <= away; ++i) cut.insert(i);
      all.cut(cut);
      all.run_for(3min);
      CHECK(all.count[event_kind::member_died] == 2 * away * (12 - away));
      all.events.clear();
      all.heal();
      CHECK(all.settle(2s));
      all.run_for(10s);
      CHECK(all.settle(0s));
      for (const auto& [at, event] : all.events) CHECK(event.kind != event_kind::member_died);
    }
  }
}

TEST_CASE("nodes that are paused again and again do not declare healthy ones dead", "[membership]") {
  group all(3, 24);
  REQUIRE(all.settle_and_rest());
  std::set<replica_id> healthy;
  for (std::size_t i = 3; i < 24; ++i) healthy.insert(all[i].self().id());
  for (int cycle = 0; cycle < 6; ++cycle) {
    for (std::size_t i = 0; i < 3; ++i) all.pause(i);
    all.run_for(5s);
    for (std::size_t i = 0; i < 3; ++i) all.resume(i);
    all.run_for(5s);
  }
  for (const auto& [at, event] : all.events) {
    if (event.kind == event_kind::member_died) CHECK_FALSE(healthy.contains(event.peer));
  }
}

TEST_CASE("a cluster forgets the old processes of nodes that restart again and again", "[membership][long]") {
  auto options = group::default_options();
  options.members->forget_after = 60s;
  group all(4, 6, {}, options);
  REQUIRE(all.settle_and_rest());
  std::size_t most = 0;
  for (int restart = 0; restart < 300; ++restart) {
    const std::size_t which = static_cast<std::size_t>(restart) % 6;
    all.crash(which);
    all.restart(which, options);
    all.run_for(2s);
    CHECK(all.status_of(which, all[0].self().id()) == status::alive);  // it has learned all from its seed
    for (std::size_t i = 0; i < 6; ++i) most = std::max(most, all[i].known_members().all().size());
  }
  CHECK(most < 6 + 90 / 2);
  CHECK(all.settle(5s));
  all.run_for(120s);
  CHECK(all[0].known_members().all().size() == 6);
  CHECK(all.all_see(all.running()));
}

TEST_CASE("a malformed membership frame is refused and changes nothing", "[membership]") {
  group all(5, 2);
  REQUIRE(all.settle_and_rest());
  const auto before = all[0].known_members();
  const auto from = all[1].self().id();
  for (std::uint8_t kind = 8; kind < 12; ++kind) {
    const auto frame = hearsay::wire::seal(kind, hearsay::wire::cluster_tag("hearsay"), from,
                                           std::as_bytes(std::span("\xff\xff\xff\xff\xff\xff\xff")));
    all[0].receive(frame, all.now());
  }
  CHECK(all[0].stats().refused == 4);
  CHECK(all[0].known_members() == before);
}

}  // namespace

}  // namespace faults_test
