// SPDX-License-Identifier: BSL-1.0
//
// Jobs hand their writer ids on while the network, the disks or the clocks are in a bad state.

#include <random>
#include <string>
#include <vector>

#include "tests/churn/site.hpp"
#include "tests/seeds.hpp"

namespace churn::conditions_test {

/// How many servers show this count.
std::size_t holders_of(site& all, std::int64_t count) {
  std::size_t found = 0;
  for (std::size_t i = 0; i < site::servers; ++i) found += all.value(i) == count ? 1 : 0;
  return found;
}

TEST_CASE("what sync, leave and stop confirm under a continued id outlives the job") {
  for (const std::uint64_t seed : testing::seeds(10, 300)) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    site all(true, {}, seed);
    all.set({.latency_max = 20ms, .loss = 0.1, .duplicate = 0.1});
    for (std::int64_t count = 1; count <= 12; ++count) {
      gossip::engine& job = all.start_job();
      all.count(site::job);
      const auto until = [&](auto done) { REQUIRE(all.run_until(all.now() + 1min, done)); };
      const std::uint64_t way = random() % 3;
      // The job counts as one copy.
      const auto copies = way == 0 ? job.sync(3, all.now()) : nullptr;
      if (way == 0) until([&] { return copies->enough; });
      if (way != 0) job.retire(all.now());
      if (way == 1) job.leave(all.now()), until([&] { return job.handed_over(); });
      if (way == 2) job.stop(std::nullopt, all.now(), true), until([&] { return job.stopped(); });
      if (way == 2) REQUIRE(job.close(all.now()).empty());
      // Frames that are under way do not count, and after a sync, neither does memory.
      all.crash(site::job);
      for (std::size_t i = 0; way == 0 && i < site::servers; ++i)
        all.restart_with_data(i, all.options_for(site::name(i)));
      CAPTURE(count, way);
      CHECK(holders_of(all, count) >= (way == 0 ? 2 : 1));
      until([&] { return holders_of(all, count) == site::servers; });
    }
    CHECK(all.totals().tickets_used > 0);
  }
}

TEST_CASE("jobs count exactly, and share a writer id, under bad conditions") {
  site all(GENERATE(false, true));
  all.run_jobs(2);
  std::size_t most_writers = 1;
  SECTION("a slow link, and an update that takes a minute") {
    all.set({.latency_min = 50ms, .latency_max = 80ms, .bytes_per_second = 128 << 10});
    using texts = hearsay::lww_map<int, std::string>;
    for (std::size_t i = 0; i < site::servers; ++i) all[i].open<texts>("texts");
    all.start_job();
    all.update<texts>(site::job, "texts", [](texts& map, auto& me) {
      for (int key = 0; key < 1'000; ++key) map.put(me, key, std::string(10'000, 'x'));
    });
    all.end(site::job, 10min);
    all.run_for(5min);
    CHECK(all[2].open<texts>("texts")->read([](const texts& map) { return map.size(); }) == 1'000);
    all.update<texts>(0, "texts", [](texts& map, auto& me) {
      for (int key = 0; key < 1'000; ++key) map.erase(me, key);
    });
    all.run_for(10s);
    all.run_jobs(20);
    most_writers = 2;  // the first ticket has left before its batches
  }
  SECTION("a disk that hangs") {
    all.disk_of(0).stuck = true;
    all.run_jobs(20);
  }
  SECTION("a server that is suspended, and keeps its spare ids meanwhile") {
    for (std::size_t i = 0; i < site::servers; ++i) {
      all.pause(i);
      all.run_jobs(i == 0 ? 10 : 5);
      all.resume(i);
      all.run_for(5s);
    }
    most_writers = site::servers;
  }
  SECTION("every other job has a clock that is a day off") {
    const std::int64_t error = GENERATE(-86'400'000, 86'400'000);
    for (int i = 0; i < 20; ++i) all.clock_of(site::job).offset = i % 2 * error, all.run_jobs(1);
    most_writers = 11;
  }
  all.run_for(10s);
  for (std::size_t i = 0; i < site::servers; ++i) CHECK(all.value(i) == 22);
  CHECK(all.writers(0) <= most_writers);
}

TEST_CASE("a new mirror joins although it has confirmed a batch whose origin is folded") {
  namespace wire = hearsay::wire;
  gossip::options limits;
  limits.log_bytes = 0;  // so the mirror never learns what the fold stands for
  site all(true, limits);
  const hearsay::replica_id writer = all.start_job().self().id(), keeper = all[0].self().id();
  all.count(site::job);
  all.end(site::job);
  all.run_jobs(40);
  all.run_for(5min);
  REQUIRE(all[0].versions().at(writer) == 0);
  gossip::options own = all.options_for("mirror");
  own.mirror = true;
  own.seeds = {site::name(0)};
  gossip::engine& mirror = all.restart_without_disk(site::job, own);
  REQUIRE(all.run_until(all.now() + 1s, [&] { return mirror.peers().known() != 0; }));
  const gossip::inquiry late{
      .number = 1, .asker = keeper, .holder = mirror.self().id(), .batches = {{writer, 1}}};
  mirror.receive(wire::seal(static_cast<std::uint8_t>(gossip::kind::inquiry), wire::cluster_tag("hearsay"),
                            keeper, wire::encode(late)),
                 all.now());
  CHECK(all.run_until(all.now() + 1min, [&] { return mirror.has_joined(); }));
}

TEST_CASE("a new mirror waits for its keeper, although it reaches another machine") {
  site all(true);
  gossip::options own = all.options_for("mirror");
  own.mirror = true;
  own.seeds = {site::name(0)};
  all.cut(0, site::job);
  gossip::engine& mirror = all.restart_without_disk(site::job, own);
  all[1].add_peer(site::name(site::job), all.now());
  CHECK_FALSE(all.run_until(all.now() + 1min, [&] { return mirror.has_joined(); }));
  REQUIRE(mirror.peers().known() != 0);
  all.heal();
  CHECK(all.run_until(all.now() + 1min, [&] { return mirror.has_joined(); }));
}

TEST_CASE("jobs share one writer id among 200 members", "[longest]") {
  site all(true);
  for (std::size_t i = site::job + 1; i <= 200; ++i) all.add(all.options_for(site::name(i))), all.hits(i);
  all.run_for(30s);
  all.run_jobs(80);
  all.run_for(30s);
  for (const std::size_t i : {0U, 100U, 200U}) {
    CHECK(all.value(i) == 80);
    CHECK(all.writers(i) == 1);
    CHECK(all[i].members().size() == 200);
  }
}

}  // namespace churn::conditions_test
