// SPDX-License-Identifier: BSL-1.0
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/process/process.hpp"

namespace cluster_test {

using namespace hearsay;
using namespace std::chrono_literals;
using sim::cluster;

namespace {

void visit(cluster& all, std::size_t i) {
  all[i].update(
      all[i].open<g_counter>("visits"), [](auto& c, auto& me) { return c.increment(me); }, all.now());
}
std::uint64_t visits(cluster& all, std::size_t i) {
  return all[i].open<g_counter>("visits")->read([](const g_counter& c) { return c.value(); });
}
bool all_see(cluster& all, std::uint64_t count) {
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all.alive(i) && visits(all, i) != count) return false;
  }
  return true;
}

// The time until two updates, one after the other, have reached three nodes, after `others` more have
// crashed.
sim::duration spread_time(std::uint64_t seed, bool members, std::size_t others) {
  gossip::options options;
  for (std::size_t i = 0; i < (members ? 1 : 3 + others); ++i) options.seeds.push_back(cluster::name(i));
  if (members) options.members.emplace();
  cluster all(seed, {.latency_max = 5ms});
  for (std::size_t i = 0; i < 3 + others; ++i) all.add(options);
  all.run_for(10s);
  for (std::size_t i = 0; i < others; ++i) all.crash(3 + i);
  const auto start = all.now();
  for (std::uint64_t i = 0; i < 2; ++i) {
    visit(all, i);
    all.run_until(start + 60s, [&] { return all_see(all, i + 1); });
  }
  return all.now() - start;
}

// A hash of all frames that arrive, with their times, and of the size of a state in between.
std::uint64_t trace(std::uint64_t seed) {
  cluster all(seed, {.latency_max = 30ms, .loss = 0.1, .duplicate = 0.1, .straggle = 0.01});
  all.add(sim::ring(6));
  std::uint64_t hash = 0;
  all.on_frame = [&](std::size_t from, std::size_t to, const bytes& frame) {
    hash = hash * 31 + wire::hash(frame) + from * 7 + to + static_cast<std::uint64_t>(all.now().count());
  };
  // Adds and removes numbers, so that the hash table of the set grows and is cleaned up.
  const auto fill = [&](std::size_t i) {
    const auto numbers = all[i].open<or_set<std::uint64_t>>("numbers");
    for (std::uint64_t n = 0; n < 3000; ++n) {
      const auto change = [&](auto& set, auto& me) {
        return n % 3 == 2 ? set.remove(me, n / 2) : set.add(me, n);
      };
      all[i].update(numbers, change, all.now());
      hash = hash * 31 + numbers->read([](const auto& set) { return set.metrics().bytes; });
    }
  };
  for (std::size_t i = 0; i < 6; ++i) {
    all.at(i * 10ms, [&, i] { visit(all, i), fill(i); });
  }
  all.run_for(5s);
  return hash;
}

}  // namespace

TEST_CASE("the same seed gives the same run") {
  CHECK(trace(1) == trace(1));
  CHECK(trace(2) == trace(2));
  CHECK(trace(1) != trace(2));
}

TEST_CASE("prints the trace of a run for another process", "[.trace]") {
  std::cout << "trace " << trace(1) << std::endl;
}

// Each process has a random key of its own for hash tables.
TEST_CASE("a run is the same in every process") {
  testing::program other({"/proc/self/exe", "[.trace]"});
  other.wait();
  CHECK(other.text().find("trace " + std::to_string(trace(1)) + "\n") != std::string::npos);
}

TEST_CASE("clusters of every topology converge and fall silent") {
  for (const auto& nodes : {sim::full(8), sim::ring(12), sim::tree(15), sim::circulant(15, {1, 4}),
                            sim::random_links(20, 4, 5)}) {
    cluster all(nodes.size(), {.latency_max = 20ms, .loss = 0.2, .duplicate = 0.1});
    all.add(nodes);
    for (std::size_t i = 0; i < nodes.size(); ++i) visit(all, i);
    REQUIRE(all.run_until(all.now() + 120s, [&] { return all_see(all, nodes.size()) && all.equal(); }));
    all.run_for(5s);
    std::uint64_t sent = 0;
    for (std::size_t i = 0; i < all.size(); ++i) sent += all[i].stats().payload_out;
    all.run_for(20s);
    for (std::size_t i = 0; i < all.size(); ++i) sent -= all[i].stats().payload_out;
    CHECK(sent == 0);
  }
}

TEST_CASE("a node that is cut off receives nothing until the cut is healed") {
  const std::function<void(cluster&)> cuts[] = {
      [](cluster& all) {
        all.cut({0, 1, 2, 3});
      },                                   // halves
      [](cluster& all) { all.cut({0}); },  // one node
      [](cluster& all) {                   // only frames to one node
        for (std::size_t i = 1; i < 8; ++i) all.cut(i, 0);
      },
      [](cluster& all) {  // frames to one node wait
        for (std::size_t i = 1; i < 8; ++i) all.clog(i, 0);
      },
  };
  for (const auto& cut : cuts) {
    cluster all(3);
    all.add(sim::full(8));
    all.run_for(1s);
    cut(all);
    visit(all, 7);
    all.run_for(10s);
    CHECK(visits(all, 0) == 0);
    CHECK(visits(all, 6) == 1);
    all.heal();
    CHECK(all.run_until(all.now() + 60s, [&] { return all_see(all, 1); }));
  }
}

TEST_CASE("an update takes another way around a link that fails in one direction") {
  cluster all(4);
  all.add(sim::full(4));
  all.cut(0, 1);
  visit(all, 0);
  CHECK(all.run_until(30s, [&] { return all_see(all, 1); }));
}

TEST_CASE("nodes converge while each of them reaches a different majority") {
  cluster all(5);
  all.add(sim::full(9));
  all.run_for(1s);
  all.cut_to_majorities(2);
  visit(all, 0);
  CHECK(all.run_until(all.now() + 60s, [&] { return all_see(all, 1); }));
}

TEST_CASE("after the death of 95 % of the nodes, updates spread almost as fast as in a small cluster") {
  for (const bool members : {false, true}) {
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      CAPTURE(members, seed);
      const auto alone = spread_time(seed, members, 0);
      const auto left = spread_time(seed, members, 57);
      CHECK(std::chrono::duration<double>(left) <= std::chrono::duration<double>(alone) + 1s);
    }
  }
}

TEST_CASE("a paused node catches up, and so does a crashed one that restarts with a new id") {
  cluster all(6);
  const auto options = [&] {
    gossip::options one;
    for (std::size_t i = 0; i < 4; ++i) one.seeds.push_back(cluster::name(i));
    return one;
  }();
  for (int i = 0; i < 4; ++i) all.add(options);
  all.run_for(1s);
  all.pause(3);
  visit(all, 0);
  all.run_for(30s);
  CHECK(visits(all, 3) == 0);
  all.resume(3);
  CHECK(all.run_until(all.now() + 60s, [&] { return all_see(all, 1); }));
  const auto before = all[3].self().id();
  all.crash(3);
  CHECK_FALSE(all.alive(3));
  visit(all, 1);
  all.run_for(5s);
  all.restart(3, options);
  CHECK(all[3].self().id() != before);
  CHECK(all.run_until(all.now() + 60s, [&] { return all_see(all, 2); }));
}

TEST_CASE("updates arrive over a slow link with a short queue") {
  cluster all(7, {.bytes_per_second = 2'000, .queue_bytes = 4'000});
  all.add(sim::full(2));
  all.run_for(1s);
  auto set = all[0].open<or_set<std::string>>("set");
  const auto start = all.now();
  for (int i = 0; i < 200; ++i) {
    all[0].update(
        set, [&](auto& s, auto& me) { return s.add(me, "element number " + std::to_string(i)); }, all.now());
  }
  auto there = all[1].open<or_set<std::string>>("set");
  const auto size = [&] { return there->read([](auto& s) { return s.size(); }); };
  CHECK(all.run_until(all.now() + 60s, [&] { return size() == 200; }));
  CHECK(all.now() - start > 1500ms);  // about 4 kB at 2 kB/s
}

TEST_CASE("a large set crosses any link once, and nobody is suspected meanwhile") {
  constexpr sim::link slow{.latency_min = 200ms, .latency_max = 200ms, .bytes_per_second = 128 * 1024};
  constexpr sim::link far{.latency_min = 50ms, .latency_max = 50ms, .bytes_per_second = 12'500'000};
  constexpr sim::link near{.latency_min = 200us, .latency_max = 500us, .bytes_per_second = 125'000'000};
  struct expected {
    sim::link link;
    gossip::duration within;
  };
  for (const auto& [link, within] : {expected{slow, 30s}, expected{far, 2s}, expected{near, 100ms}}) {
    for (const std::size_t log_bytes :
         {std::size_t{1}, std::size_t{10'000'000}}) {  // as a whole object, and as batches
      CAPTURE(link.latency_max / 1ms, log_bytes);
      cluster net(7, link);
      gossip::options options{.seeds = {cluster::name(0)}, .log_bytes = log_bytes};
      options.members.emplace();
      net.add(options);
      const auto set = [&](std::size_t i) { return net[i].open<or_set<std::uint64_t>>("set"); };
      for (std::uint64_t i = 0; i < 100'000; ++i) {
        net[0].update(
            set(0), [i](auto& all, auto& me) { return all.add(me, i * i * i); }, net.now());
        if (i % 1000 == 0) net.run_for(5ms);
      }
      net.add(options);
      set(1);
      CHECK(net.run_until(net.now() + within, [&] { return net.equal(); }));
      CHECK(set(1)->read([](const auto& all) { return all.size(); }) == 100'000);
      CHECK(net[0].stats().payload_out < 1'000'000);
      for (const gossip::event& each : net[0].take_events())
        CHECK(each.kind != gossip::event_kind::member_suspected);
    }
  }
}

TEST_CASE("nodes with wrong or drifting clocks converge") {
  cluster all(8);
  all.add(sim::full(4));
  all.clock_of(0) = {.offset = -20'000};
  all.clock_of(1) = {.offset = 30'000, .drift = 200};
  all.clock_of(2) = {.drift = -500};
  all.run_for(65s);  // until nodes accept their wrong clocks
  using map = lww_map<std::string, std::uint64_t>;
  for (std::size_t i = 0; i < 4; ++i) all[i].open<map>("map");
  for (std::uint64_t k = 0; k < 40; ++k) {
    const std::size_t i = k % 4;
    all[i].update(
        all[i].open<map>("map"), [&](auto& m, auto& me) { return m.put(me, "key", k); }, all.now());
    REQUIRE(all.run_until(all.now() + 30s, [&] { return all.equal(); }));
    for (std::size_t j = 0; j < 4; ++j) {  // each write has seen the one before, so it wins
      REQUIRE(all[j].open<map>("map")->read([](auto& m) { return *m.get("key"); }) == k);
    }
  }
}

}  // namespace cluster_test
