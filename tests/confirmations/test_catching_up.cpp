// SPDX-License-Identifier: BSL-1.0
//
// With which peers a node catches up.
#include "tests/confirmations/seeded.hpp"
#include "transport/gossip/peers/standing.hpp"

namespace confirmation_scenes::sources {

TEST_CASE("a node that has caught up with its own worker catches up again with its first seed") {
  seeded all;
  all.options.seeds.clear();
  all.restart(1, all.options);
  all.write(1, set, 1);
  all.restart(0, all.options);
  all.start_worker(seeded::job, 0);
  SECTION("at an address") { CHECK(all.read(0, set).empty()); }
  SECTION("after its own address") {
    all[0].add_peer(members::name(0), all.now());
    REQUIRE(all.catches_up(0, 1s));
  }
  SECTION("after another new machine") {
    all.add(gossip::options());
    all.restart(2, all.options);
    all.start_worker(4, 2);
    all[0].add_peer(members::name(2), all.now());
    REQUIRE(all.catches_up(0, 1s));
  }
  SECTION("whose name takes time to resolve") {
    all[0].resolving_seeds(true);
    CHECK_FALSE(all.catches_up(0, 5s));
  }
  all[0].add_peer(members::name(1), all.now());
  all[0].resolving_seeds(false);
  REQUIRE(all.catches_up(0, 1s));
  CHECK(all.read(0, set) == token_set{1});
}

TEST_CASE("a node needs all its seeds if these have caught up only with their own workers") {
  seeded all;
  all.options.seeds.clear();
  all.add(gossip::options());
  for (std::size_t i = 0; i < 2; ++i) all.restart(i, all.options), all.start_worker(3 + i, i);
  all.write(0, set, 1);
  all.run_for(1s);
  all.set(0, 2, {.latency_min = 300ms, .latency_max = 300ms});
  all.options.seeds = {members::name(0), members::name(1)};
  all.restart(2, all.options);
  REQUIRE(all.catches_up(2, 10s));
  CHECK(all.read(2, set) == token_set{1});
}

TEST_CASE("beside a seed that is alone, a job still waits for one that is copying") {
  seeded all;
  all.options.seeds.clear();
  all.add(gossip::options());
  all.restart(0, all.options), all.start_worker(4, 0);
  all.crash(4);  // in the simulator, other machines could dial it
  all.restart(2, all.options);
  all.write(2, set, 1);
  all.set(2, 1, {.latency_min = 500ms, .latency_max = 500ms});
  all.options.seeds = {members::name(2)};
  all.restart(1, all.options);
  all.start_job({members::name(0), members::name(1)});
  REQUIRE(all.catches_up(seeded::job, 20s));
  CHECK(all.read(seeded::job, set) == token_set{1});
}

TEST_CASE("an empty node that misses most seeds gets ready, but nobody catches up with it") {
  seeded all;
  all.start_all();
  all.crash(0);
  all.crash(1);
  all.restart(2, all.options);
  all.run_for(1s);
  if (GENERATE(false, true)) all.restart_with_data(2, all.options);
  all.start_job(all.options.seeds);
  if (GENERATE(false, true)) all.refuse_connections();
  CHECK_FALSE(all.catches_up(seeded::job, 5min));
  CHECK_FALSE(all[2].caught_up());
  CHECK(all[2].status(all.now()).ready);
  all.restart_with_data(0, all.options);  // the other one stays away
  REQUIRE(all.catches_up(seeded::job, 1min));
  CHECK(all.read(seeded::job, set) == token_set{0});
}

TEST_CASE("a late vector is no goal if its seed was empty then, or has meant an earlier process") {
  namespace wire = hearsay::wire;
  seeded all;
  all.restart(0, all.options);
  all.cut({0});
  all.start_job({seeded::name(0)});
  const auto deliver = [&](std::size_t from, std::size_t to, const auto& body) {
    all[to].receive(wire::seal(static_cast<std::uint8_t>(body.id), wire::cluster_tag("hearsay"),
                               all[from].self().id(), wire::encode(body)),
                    all.now());
  };
  deliver(seeded::job, 0,
          gossip::hello{seeded::name(seeded::job), true, wire::wire_version,
                        gossip::standing{.told = true}.bits()});
  deliver(seeded::job, 0, gossip::digest{.hash = 1, .wishes = 1});
  std::optional<gossip::full_vector> early;
  while (const auto sent = all[0].poll()) {
    const auto [frame, fault] = wire::open(sent->frame, wire::cluster_tag("hearsay"), {});
    if (frame.kind == static_cast<std::uint8_t>(gossip::kind::vector))
      early = gossip::read<gossip::full_vector>(frame.body, {});
  }
  early.value().entries.clear();
  if (GENERATE(false, true)) {
    early->caveats = 0;
    all.start_job({seeded::name(0)});
  }
  for (int seconds = 0; seconds < 10; ++seconds) {
    deliver(0, seeded::job,
            gossip::hello{seeded::name(0), true, wire::wire_version,
                          gossip::standing{.told = true, .caught_up = true}.bits()});
    deliver(0, seeded::job, *early);
    deliver(0, seeded::job, gossip::digest{.hash = all[seeded::job].versions().hash()});
    REQUIRE_FALSE(all.catches_up(seeded::job, 1s));
  }
  const auto reader = static_cast<std::uint32_t>(all[seeded::job].self().id().value | 1);
  deliver(0, seeded::job, gossip::full_vector{.wishes = 2, .entries = {}, .reader = reader});
  CHECK(all.catches_up(seeded::job, 500ms));
}

TEST_CASE("a node catches up after a day although its peer does not look for its erased keys") {
  namespace wire = hearsay::wire;
  hearsay::sim::cluster all(1);
  gossip::options options;
  options.log_bytes = 0;
  options.seeds = {all.name(0), all.name(1)};
  all.add(options);
  all.use_disks(1ms);
  all.add(options);
  tokens::write(all[0], map, 0, all.now());
  all.run_for(5s);
  all.crash(1);
  for (const tokens::token each : {1U, 2U}) tokens::write(all[0], map, each, all.now()), all.run_for(1s);
  all.sleep_for(30h);
  all.cut({1});
  all.restart_with_data(1, options);
  unsigned requests = 0;
  for (auto now = all.now(); now < all.now() + 1min && !all[1].caught_up(); now += 10ms) {
    for (const std::size_t from : {0U, 1U}) {
      all[from].tick(now);
      while (const auto sent = all[from].poll()) {
        const auto [frame, fault] = wire::open(sent->frame, wire::cluster_tag("hearsay"), {});
        const bool is_offer = frame.kind == static_cast<std::uint8_t>(gossip::kind::offer);
        if (is_offer && gossip::read<gossip::offer>(frame.body, {}).number != 0) {
          ++requests;
        } else {
          all[1 - from].receive(sent->frame, now);
        }
      }
    }
  }
  CHECK(all[1].caught_up());
  CHECK(requests == 15);
}

TEST_CASE("a job that catches up shows no key whose put is still in a log, a day after its erase") {
  namespace wire = hearsay::wire;
  hearsay::sim::cluster all(1);
  gossip::options options;
  options.seeds = {all.name(0), all.name(1)};
  all.add(options);
  options.log_bytes = 0;
  all.add(options);
  all.run_for(5s);
  tokens::write(all[0], map, 0, all.now());
  std::vector<hearsay::bytes> with_put{wire::seal(static_cast<std::uint8_t>(gossip::kind::hello),
                                                  wire::cluster_tag("hearsay"), all[0].self().id(),
                                                  wire::encode(gossip::hello{all.name(0), true}))};
  for (auto now = all.now(); now < all.now() + 1s; now += 10ms) {
    for (const std::size_t from : {0U, 1U}) {
      all[from].tick(now);
      while (const auto sent = all[from].poll()) {
        const auto [frame, fault] = wire::open(sent->frame, wire::cluster_tag("hearsay"), {});
        if (from == 0 && frame.kind == static_cast<std::uint8_t>(gossip::kind::exchange))
          with_put.push_back(sent->frame);
        all[1 - from].receive(sent->frame, now);
      }
    }
  }
  all.sleep_for(1s);
  all.crash(0);
  all[1].update(
      all[1].open<tokens::map>("map", all.now()), [](auto& keys, auto& me) { keys.erase(me, 0); }, all.now());
  for (const tokens::token each : {1U, 2U}) all.run_for(1s), tokens::write(all[1], map, each, all.now());
  all.run_for(1s);
  all.sleep_for(30h);
  all.run_for(2min);
  all.add(options);
  all[2].open<tokens::map>("map", all.now());
  for (const hearsay::bytes& each : with_put) all[2].receive(each, all.now());
  REQUIRE(tokens::read(all[2], map, 3, all.now()) == tokens::token_set{0});
  REQUIRE(all.run_until(all.now() + 10s, [&] { return all[2].caught_up(); }));
  CHECK(tokens::read(all[2], map, 3, all.now()) == tokens::token_set{1, 2});
}

TEST_CASE("a copy is whole although the node drops its empty object before the last parts") {
  hearsay::sim::cluster all(1);
  gossip::options options;
  options.seeds = {all.name(0)};
  options.log_bytes = 0;
  options.chunk_bytes = 1024;
  options.make_object = [](const std::string& name, std::uint32_t, const hearsay::wire::limits& most) {
    return std::make_shared<gossip::replicated<tokens::set>>(name, most);
  };
  all.add(options);
  // The second erasure comes last in the comparison, and makes the node look for objects without a handle.
  for (const char* const name : {"set", "zone"}) all[0].erase(name, all.now());
  constexpr tokens::token count = 3000;
  const auto fill = [](tokens::set& items, hearsay::replica& me) {
    for (tokens::token each = 0; each < count; ++each) items.add(me, each);
    for (tokens::token each = 0; each < count; each += 3) items.remove(me, each);
  };
  all[0].update(all[0].open<tokens::set>("set", all.now()), fill, all.now());
  all.run_for(5s);
  all.add(options);
  all[1].open<tokens::set>("set", all.now());
  REQUIRE(all.run_until(all.now() + 10s, [&] { return all[1].caught_up(); }));
  CHECK(tokens::read(all[1], set, count, all.now()).size() == count / 3 * 2);
}

TEST_CASE("a job waits while its only seed copies the data") {
  seeded all;
  all.start_all();
  for (std::size_t i = 0; i < 2; ++i) all.set(i, 2, {.latency_min = 200ms, .latency_max = 200ms});
  if (GENERATE(false, true)) {
    for (std::size_t i = 0; i < 2; ++i) all.restart_with_data(i, all.options);
  }
  all.restart(2, all.options);
  all.start_job({seeded::name(2)});
  REQUIRE(all.catches_up(seeded::job, 10s));
  CHECK(all.read(seeded::job, set) == token_set{0});
}

TEST_CASE("a job does not catch up with its only seed while that is empty and cut off") {
  seeded all;
  all.start_all();
  all.cut({2, seeded::job});
  all.restart(2, all.options);
  all.start_job({seeded::name(2)});
  CHECK_FALSE(all.catches_up(seeded::job, 5min));
  CHECK_FALSE(all[2].caught_up());
  CHECK(all[seeded::job].cannot_catch_up());
  CHECK(all[seeded::job].status(all.now()).ready);
  all.heal();
  REQUIRE(all.catches_up(seeded::job, 1min));
  CHECK(all.read(seeded::job, set) == token_set{0});
}

TEST_CASE("nobody in a chain of up to seven seeds catches up with an empty one that is cut off") {
  seeded all;
  all.start_all();
  const std::size_t length = GENERATE(2U, 7U, 8U), last = seeded::job + length - 1;
  while (all.size() <= last) all.add(gossip::options());
  all.cut({0, 1});
  all.restart(2, all.options);
  const bool has_disks = GENERATE(false, true);
  for (std::size_t i = seeded::job; i <= last; ++i) {
    gossip::options own = all.options;
    own.seeds = {seeded::name(i - 1)};
    has_disks ? all.restart(i, own) : all.restart_without_disk(i, own);
  }
  CHECK(all.catches_up(last, 2min) == (length == 8));
  if (length == 8) return;
  CHECK_FALSE(all[2].caught_up());
  all.heal();
  REQUIRE(all.catches_up(last, 1min));
  CHECK(all.read(last, set) == token_set{0});
}

TEST_CASE("a new ring of seeds catches up when its last node starts") {
  seeded all;
  const auto start = [&](std::size_t i) {
    all.options.seeds = {seeded::name((i + 1) % 3)};
    all.restart(i, all.options);
  };
  start(0), start(1);
  CHECK_FALSE(all.catches_up(0, 10s));
  start(2);
  for (std::size_t i = 0; i < 3; ++i) CHECK(all.catches_up(i, 15s));
}

TEST_CASE("a restarted cluster catches up with what only one disk has") {
  seeded all;
  all.start_all();
  all.cut({2});
  all.write(2, set, 1);
  REQUIRE(all.sync(2, 1));
  for (std::size_t i = 0; i < 3; ++i) all.restart_with_data(i, all.options);
  all.heal();
  for (std::size_t i = 0; i < 2; ++i) all.set(2, i, {.latency_min = 200ms, .latency_max = 200ms});
  REQUIRE(all.catches_up(0, 10s));
  CHECK(all.read(0, set) == token_set{0, 1});
}

TEST_CASE("a new cluster works although one of its seeds never starts") {
  seeded all;
  for (std::size_t i = 0; i < 2; ++i) all.restart(i, all.options);
  all.write(1, set, 0);
  CHECK(all.sync(1, gossip::copy_count::majority));
  if (GENERATE(false, true)) {
    all.refuse_connections();
  } else {
    CHECK_FALSE(all.catches_up(0, 59s));  // it may be behind a partition
  }
  REQUIRE(all.catches_up(0, 3s));
  all.start_job(all.options.seeds);
  REQUIRE(all.catches_up(seeded::job, 500ms));
  CHECK(all.read(seeded::job, set) == token_set{0});
}

TEST_CASE("a node has not caught up while its slow clock hides updates") {
  seeded all;
  all.start_all();
  all.write(0, map, 1);
  REQUIRE(all.sync(0, 3));
  all.clock_of(seeded::job).offset = -300'000;
  all.start_job(all.options.seeds);
  all.read(seeded::job, map);
  REQUIRE(all.catches_up(seeded::job, 5min));
  CHECK(all.read(seeded::job, map) == token_set{1});
}

TEST_CASE("the worker of a job with a slow clock learns that it waits in vain") {
  seeded all;
  all.start_all();
  all.write(0, map, 1);
  REQUIRE(all.sync(0, 3));
  const std::size_t worker = all.size();
  all.add(gossip::options());
  all.crash(worker);
  all.clock_of(seeded::job).offset = all.clock_of(worker).offset = -day;
  all.start_job(all.options.seeds);
  all.read(seeded::job, map);
  REQUIRE_FALSE(all.catches_up(seeded::job, 5s));
  all.options.seeds = {seeded::name(seeded::job)};
  all.restart_without_disk(worker, all.options);
  CHECK(all.run_until(all.now() + 1s, [&] { return all[worker].cannot_catch_up(); }));
}

TEST_CASE("a node catches up with more possible sources than it follows") {
  members all(12);
  all.write(0, set, 0);
  REQUIRE(all.sync(0, 12));
  for (std::size_t i = 2; i < 12; ++i) all.options.seeds.push_back(members::name(i));
  all.add(all.options);
  REQUIRE(all.run_until(all.now() + 1s, [&] { return all[12].caught_up(); }));
  CHECK(all.read(12, set) == token_set{0});
}

}  // namespace confirmation_scenes::sources
