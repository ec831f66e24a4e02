// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "tests/seeds.hpp"
#include "tests/unit/crdt/crdt_test.hpp"

namespace deadline_test {

using namespace hearsay;
using namespace std::chrono_literals;
using crdt_test::replica_with_id;

namespace {

using sessions = or_map<std::string, lww_field<std::string>>;

sessions set(sessions& all, replica& me, const std::string& key, const std::string& value, deadline until) {
  return all.update(me, key, [&](auto& one) { one.set(me, value, until); });
}
constexpr deadline at(std::uint64_t ms) { return deadline::from_milliseconds(ms); }

}  // namespace

TEST_CASE("a later write replaces the deadline that it has seen; of concurrent ones the longest counts") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  sessions here;
  set(here, alice, "s", "old", at(100));
  set(here, alice, "s", "short", at(10));
  CHECK(next_deadline(here) == at(10));
  sessions there = here;
  const auto longer = set(there, bob, "s", "long", at(50));
  set(here, alice, "s", "shorter", at(20));
  here.merge(longer);
  CHECK(*here.get("s")->get() == "long");
  CHECK(here.get("s")->until() == at(50));
  expire(here, 20);
  CHECK(*here.get("s")->get() == "long");
  expire(here, 50);
  CHECK(here.empty());
  CHECK(next_deadline(here) == deadline());
  set(here, alice, "s", "for ever", {});
  CHECK(expire(here, std::uint64_t{1} << 60).is_bottom());
  CHECK(deadline(std::chrono::system_clock::time_point(5s)) == at(5'000));
}

TEST_CASE("whatever the clocks, an extended entry stays, and all replicas remove the same entries") {
  struct node {
    std::shared_ptr<std::uint64_t> time;
    replica me;
    std::int64_t skew;
    sessions state{};
    counter_map<std::string> counts{};
  };
  constexpr std::uint64_t unit = 1'000, start = 1'000'000;
  for (const std::uint64_t seed : testing::scaled_seeds(3'000)) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const auto below = [&](std::uint64_t n) { return random() % n; };
    std::vector<node> nodes;
    for (std::uint64_t i = 0; i < 3; ++i) {
      auto time = std::make_shared<std::uint64_t>(start);
      nodes.push_back(
          {time, replica_with_id(i + 1, time), static_cast<std::int64_t>(below(3) * unit) - 1'000});
    }
    std::uint64_t promised = start + 8 * unit, heard = 0;
    set(nodes[0].state, nodes[0].me, "s", "x", at(promised));
    const auto join = [&] {
      for (int i = 0; i < 2; ++i) {
        for (node& a : nodes) {
          for (node& b : nodes) a.state.merge(b.state), a.counts.merge(b.counts);
        }
      }
    };
    join();
    for (std::uint64_t now = 1; now < 60; ++now) {
      for (node& each : nodes) {
        const auto wall = start + now * unit + static_cast<std::uint64_t>(each.skew);
        *each.time = wall;
        expire(each.state, wall);
        expire(each.counts, wall);
        if (below(12) == 0) each.counts.increment(each.me, "w", 1, each.me.time().after(5s));
        if (each.state.get("s") == nullptr || below(12) != 0) continue;
        const auto later =
            std::max(each.state.get("s")->until().milliseconds(), wall + (4 + below(13)) * unit);
        set(each.state, each.me, "s", "x", at(later));
        promised = std::max(promised, later);
      }
      if (now - heard < 40 && below(10) != 0) continue;  // all are cut off from each other
      heard = now;
      join();
      for (node& each : nodes) {
        expire(each.state, start + now * unit);
        expire(each.counts, start + now * unit);
        if (start + (now + 1) * unit < promised) REQUIRE(each.state.contains("s"));
        REQUIRE(each.state == nodes[0].state);
        REQUIRE(each.counts == nodes[0].counts);
      }
    }
    for (node& each : nodes) {
      expire(each.state, start + 200 * unit);
      expire(each.counts, start + 200 * unit);
      REQUIRE(each.state.empty());
      REQUIRE(each.counts.metrics().items == 0);
    }
  }
}

}  // namespace deadline_test
