// SPDX-License-Identifier: BSL-1.0
//
// What new nodes do when their first copy is slow, or its source ends.
#include "tests/confirmations/seeded.hpp"
#include "transport/gossip/ledger/records.hpp"
#include "transport/gossip/peers/standing.hpp"

namespace confirmation_scenes::sources {

/// Node 0 has the only copy.
struct first_copy : seeded {
  static constexpr tokens::token count = 2'000;

  first_copy() {
    start_all();
    for (tokens::token each = 1; each < count; ++each) write(0, confirmation_scenes::set, each);
    REQUIRE(sync(0, 3));
    for (const std::size_t i : {1U, 2U}) {
      crash(i);
      set(0, i, {.bytes_per_second = 1'000});
    }
  }
  /// Ends node 0 while node 1 copies from it.
  void interrupt() {
    REQUIRE_FALSE(catches_up(1, 4s));
    crash(0);
    cut({0});
    run_for(1min);  // the frames that are on their way are lost
    heal();
    for (const std::size_t i : {1U, 2U}) set(0, i, {});
  }
};

TEST_CASE("a node whose first copy is interrupted does not take its cluster for a new one") {
  first_copy all;
  if (GENERATE(false, true)) {  // the source has not caught up since its start either
    all.restart_with_data(0, all.options);
    all.restart(2, all.options);
  }
  all.restart(1, all.options);
  all.interrupt();
  if (GENERATE(false, true)) all.restart_with_data(1, all.options);
  all.restart(2, all.options);
  const std::size_t only_seed = GENERATE(0U, 1U, 2U);
  all.start_job(only_seed == 0 ? all.options.seeds : std::vector{seeded::name(only_seed)});
  if (GENERATE(false, true)) all.refuse_connections();
  CHECK_FALSE(all.catches_up(seeded::job, 5min));
  for (const std::size_t i : {1U, 2U}) {
    CHECK_FALSE(all[i].caught_up());
    CHECK(all[i].status(all.now()).ready);
  }
  all.restart_with_data(0, all.options);
  REQUIRE(all.catches_up(seeded::job, 1min));
  CHECK(tokens::read(all[seeded::job], set, first_copy::count, all.now()).size() == first_copy::count);
  all.run_for(1min);
  CHECK_FALSE(all.disk_of(1).records().contains("l"));
}

TEST_CASE("an interrupted copy waits for a first node that has never had a peer") {
  seeded all;
  gossip::options first = all.options;
  if (GENERATE(false, true)) first.seeds.clear();
  all.restart(0, first);
  for (tokens::token each = 0; each < first_copy::count; ++each) all.write(0, set, each);
  all.run_for(1min);
  all.set(0, 1, {.bytes_per_second = 1'000});
  all.options.seeds = {seeded::name(0)};
  all.restart(1, all.options);
  REQUIRE_FALSE(all.catches_up(1, 4s));
  all.crash(0), all.cut({0}), all.run_for(1min), all.heal(), all.set(0, 1, {});
  if (GENERATE(false, true)) all.restart_with_data(1, all.options);
  all.options.seeds.push_back(seeded::name(1));
  all.restart(2, all.options);
  all.refuse_connections();
  CHECK_FALSE(all.catches_up(2, 5min));
  CHECK_FALSE(all[1].caught_up());
  const bool keeps_disk = GENERATE(false, true);
  keeps_disk ? all.restart_with_data(0, first) : all.restart(0, first);
  REQUIRE((all.catches_up(1, 2min) && all.catches_up(2, 2min)));
  if (keeps_disk) CHECK(tokens::read(all[2], set, first_copy::count, all.now()).size() == first_copy::count);
  all.run_for(1min);
  CHECK_FALSE(all.disk_of(1).records().contains("l"));
}

TEST_CASE("the slow copy of a first node keeps no other node from catching up with it") {
  seeded all;
  all.options.seeds.clear();
  all.restart(0, all.options);
  for (tokens::token each = 0; each < first_copy::count; ++each) all.write(0, set, each);
  all.run_for(2min);
  all.set(0, 1, {.bytes_per_second = 200});
  all.options.seeds = {seeded::name(0)};
  all.restart(1, all.options);
  REQUIRE_FALSE(all.catches_up(1, 10s));
  all.restart(2, all.options);
  CHECK(all.catches_up(2, 5s));
  CHECK_FALSE(all[1].caught_up());
}

TEST_CASE("a new cluster does not wait for a seed that has ended before it has written anything") {
  seeded all;
  all.cluster::set({.latency_min = 20ms, .latency_max = 20ms});
  for (std::size_t i = 0; i < seeded::job; ++i) all.restart(i, all.options);
  all.run_for(GENERATE(range(0, 30)) * 10ms);
  all.crash(2);
  all.run_for(5s);
  all.refuse_connections();
  CHECK((all.catches_up(0, 3min) && all.catches_up(1, 3min)));
}

TEST_CASE("a worker with old data does not complete an interrupted copy") {
  first_copy all;
  all.restart(1, all.options);
  all.interrupt();
  all.restart_with_data(1, all.options);
  const auto send = [&](const auto& body) {
    namespace wire = hearsay::wire;
    all[1].receive(wire::seal(static_cast<std::uint8_t>(body.id), wire::cluster_tag("hearsay"),
                              hearsay::replica_id{77}, wire::encode(body)),
                   all.now());
  };
  gossip::hello greeting{"out:worker"};
  greeting.abilities |= gossip::standing{.told = true, .caught_up = true}.bits();
  send(greeting);
  send(gossip::full_vector{static_cast<std::uint8_t>(gossip::wish::request), {}});
  all.run_for(2min);
  all.restart(2, all.options);
  CHECK_FALSE(all.catches_up(2, 5min));
}

TEST_CASE("an interrupted copy waits for its source although one host name stands for all seeds") {
  first_copy all;
  const std::vector<std::string> addresses = std::exchange(all.options.seeds, {});
  const auto start = [&](std::size_t i) { all.restart(i, all.options).set_seed("db", addresses, all.now()); };
  start(1);
  all.interrupt();
  start(2);
  for (int seconds = 0; seconds < 120; ++seconds) {
    all.refuse_connections();
    REQUIRE_FALSE(all.catches_up(2, 1s));
  }
  for (const std::size_t i : {1U, 2U}) all[i].set_seed("db", {addresses[1], addresses[2]}, all.now());
  CHECK(all.catches_up(2, 1min));
}

TEST_CASE("a cluster goes on if the source of an interrupted copy is replaced, or is no seed any more") {
  first_copy all;
  all.restart(1, all.options);
  all.interrupt();
  if (GENERATE(false, true)) {
    all.restart(0, all.options);  // with a new disk, and node 2 never starts
  } else {
    std::erase(all.options.seeds, seeded::name(0));
    all.restart_with_data(1, all.options);
    all.restart(2, all.options);
  }
  CHECK(all.catches_up(1, 2min));
}

TEST_CASE("an interrupted copy waits for its source under another name, too") {
  first_copy all;
  all.restart(1, all.options);
  all.interrupt();
  all.restart(2, all.options);
  std::erase(all.options.seeds, seeded::name(0));
  all.restart_with_data(1, all.options).set_seed("db", {seeded::name(0)}, all.now());
  CHECK_FALSE(all.catches_up(1, 5min));
  CHECK_FALSE(all[2].caught_up());
}

TEST_CASE("a seed with a damaged folder does not take its cluster for a new one") {
  seeded all;
  all.options.checkpoint_bytes = 1'000;
  all.start_all();
  for (tokens::token each = 1; each < first_copy::count; ++each) all.write(0, set, each);
  all.run_for(1min);
  for (std::size_t i = 0; i < seeded::job; ++i) all.crash(i);
  for (const auto& [key, value] : all.disk_of(1).records()) {
    if (key.front() == static_cast<char>(gossip::records::kind::object)) all.disk_of(1).damage(key);
  }
  all.restart_with_data(1, all.options);
  all.restart(2, all.options);
  CHECK_FALSE(all.catches_up(2, 5min));
  all.restart_with_data(0, all.options);
  CHECK(all.catches_up(2, 1min));
}

TEST_CASE("nobody waits for a source that has handed everything over") {
  first_copy all;
  all.set(0, 1, {});
  all.restart_with_data(0, all.options);
  all.restart(1, all.options);
  all.run_for(GENERATE(0ms, 2000ms));
  REQUIRE(all.leave(0));
  all.run_for(1min);
  if (GENERATE(false, true)) all.restart_with_data(1, all.options);
  all.restart(2, all.options);
  REQUIRE(all.catches_up(2, 2min));
  CHECK(tokens::read(all[2], set, first_copy::count, all.now()).size() == first_copy::count);
}

TEST_CASE("a new node remembers at most eight seeds with data") {
  members all(10);
  for (std::size_t i = 2; i < all.size(); ++i) all.options.seeds.push_back(members::name(i));
  for (tokens::token each = 0; each < first_copy::count; ++each) all.write(0, set, each);
  REQUIRE(all.sync(0, 10));
  for (std::size_t i = 0; i < 10; ++i) all.set(i, 10, {.bytes_per_second = 500});
  all.add(all.options);
  REQUIRE_FALSE(all.run_until(all.now() + 4s, [&] { return all[10].caught_up(); }));
  all.crash(10);
  CHECK(gossip::records::read(all.disk_of(10)).sources.size() == 8);
}

}  // namespace confirmation_scenes::sources
