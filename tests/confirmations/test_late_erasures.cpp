// SPDX-License-Identifier: BSL-1.0
//
// When a node asks its storage for a rollback file. unit/node/test_rollback_files.cpp has the files.
#include "tests/catch.hpp"
#include "tests/confirmations/tokens.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"
#include "transport/gossip/ledger/own_writes.hpp"

namespace late_erasure_scenes {

using namespace std::chrono_literals;
namespace gossip = hearsay::gossip;
namespace sim = hearsay::sim;
using tokens::token_set;
using nodes = std::multiset<std::size_t>;
constexpr std::size_t map = 1;

/// Four members with disks, and a map with the token 0, which only node 0 has opened.
struct members : sim::cluster {
  explicit members(std::uint64_t seed = 1, gossip::options with = {})
      : cluster(seed), options(std::move(with)) {
    use_disks(1ms);
    options.members->forget_after = 20min;
    options.seeds = {name(0), name(1), name(2)};
    for (std::size_t i = 0; i < 4; ++i) {
      add(options);
      disk_of(i).on_rollback = [this, i](const gossip::object_key&) {
        exporters.insert(i);
        files[i] = disk_of(i).records();
      };
    }
    run_for(5s);
    write(0, 0);
  }
  void write(std::size_t i, tokens::token which) {
    tokens::write((*this)[i], map, which, now());
    run_for(1s);
  }
  /// Lets so many processes write the token 2 that a node forgets the batches of earlier ones.
  void run_many_processes(std::size_t i) {
    options.checkpoint_bytes = 1;
    for (std::size_t left = gossip::own_writes::most_runs + 2; left > 0; --left) {
      restart_with_data(i, options);
      tokens::overwrite((*this)[i], 1, 1'000, now());
      write(i, 2);
    }
  }
  void erase(std::size_t i) {
    (*this)[i].erase("map", now());
    run_for(1s);
  }
  token_set read(std::size_t i) { return tokens::read((*this)[i], map, 10, now()); }
  void meet() {
    heal();
    REQUIRE(run_until(now() + 5min, [&] { return quiet(); }));
    run_for(5s);
  }
  token_set import_file_of(std::size_t i) {
    tokens::import((*this)[i], files.at(i), now());
    meet();
    return read(3);
  }

  gossip::options options;
  nodes exporters;
  std::map<std::size_t, std::map<std::string, hearsay::bytes>> files;
};

TEST_CASE("each node exports an object once before a late erasure") {
  const bool restarts = GENERATE(false, true);
  const std::size_t importer =
      GENERATE(0U, 1U, 2U);  // the writer, a reader, and a node that only keeps the map
  gossip::options options;
  if (GENERATE(false, true)) options.checkpoint_bytes = 1;
  members all(1, options);
  all.read(1);
  all.cut({3});
  all.erase(3);
  all.run_for(1min);
  all.write(0, 1);
  for (std::size_t i = 0; restarts && i < 3; ++i) all.restart_with_data(i, all.options);
  all.meet();
  for (std::size_t i = 0; i < 3; ++i) all.restart_with_data(i, all.options);
  all.meet();
  CHECK(all.read(0).empty());
  REQUIRE(all.exporters == nodes{0, 1, 2});
  CHECK(all.import_file_of(importer) == token_set{0, 1});
}

TEST_CASE("a drop with a fast clock undoes no later restore without an export") {
  const bool knows_restore = GENERATE(false, true);
  members all;
  const auto backup = all.disk_of(0).records();
  const auto drop = [&] {
    all.clock_of(3).offset = 40'000;
    all.restart_with_data(3, all.options), all.run_for(5s);
    all.cut({3}), all.erase(3);
  };
  if (!knows_restore) drop();
  tokens::import(all[0], backup, all.now(), /*restores=*/true);
  all.write(0, 1);
  if (knows_restore) drop();
  all.meet();
  REQUIRE(all.read(0).empty());
  REQUIRE(all.exporters == (knows_restore ? nodes{} : nodes{0, 1, 2}));
  if (!knows_restore) CHECK(all.import_file_of(1) == token_set{0, 1});
}

TEST_CASE("a job that drops an object before it has heard of its restore causes no export") {
  members all;
  tokens::import(all[0], all.disk_of(0).records(), all.now(), /*restores=*/true);
  all.run_for(1h);
  all.restart_without_disk(3, all.options);
  all.erase(3);
  all.meet();
  REQUIRE(all.read(0).empty());
  CHECK(all.exporters.empty());
}

TEST_CASE("a drop that its node repeats above a restore from a fast clock causes an export") {
  members all;
  const auto backup = all.disk_of(0).records();
  all.cut({3}), all.restart_with_data(3, all.options), all.erase(3);
  all.run_for(5min);
  all.clock_of(2).offset = 3'600'000;
  all.restart_with_data(2, all.options), all.run_for(5s);
  tokens::import(all[2], backup, all.now(), /*restores=*/true);
  all.run_for(1s), all.crash(2);
  all.write(0, 1);
  all.heal(), all.run_for(1min);
  REQUIRE(all.read(0).empty());
  CHECK(all.exporters == nodes{0, 1});
}

TEST_CASE("a confirmed write of a job counts at once") {
  const std::size_t size = GENERATE(10U, 20'000U);
  members all;
  all.cut({3});
  all.erase(3);
  all.run_for(5min);
  all.restart_without_disk(2, all.options);
  tokens::overwrite(all[2], 1, size, all.now());
  REQUIRE(all.run_until(all.now() + 20s, [count = all[2].sync(3, all.now())] { return count->enough; }));
  all.crash(2);
  all.restart_with_data(3, all.options);
  all.meet();
  CHECK(all.exporters == nodes{0, 1});
}

TEST_CASE("a late erasure causes no export without much newer writes") {
  members all;
  all.cut({3});
  all.erase(3);
  all.run_for(28s);
  all.write(0, 1);
  all.run_for(10min);
  all.restart_with_data(1, all.options);
  all.meet();
  CHECK(all.exporters.empty());
}

TEST_CASE("nodes that were away during writes and their erasure export nothing") {
  for (const std::uint64_t seed : testing::seeds(std::max(testing::scaled(200U), 24U), 2'000)) {
    CAPTURE(seed);
    gossip::options options;
    if (seed % 2 == 0) options.log_bytes = 100'000;
    members all(seed, options);
    all.read(2);
    all.cut({2, 3});
    for (std::uint64_t left = 1 + seed % 3 * 100; left > 0; --left) {
      tokens::overwrite(all[0], 1, 700, all.now());
      all.run_for(20ms);
    }
    all.run_for(1s);
    all.erase(1);
    all.run_for(2min);
    all.set({.loss = seed % 5 == 0 ? 0.2 : 0});
    if (seed / 2 % 2 == 0) all.restart_with_data(3, all.options);
    all.meet();
    CHECK(all.exporters == nodes{});
  }
}

TEST_CASE("a node that starts exports nothing for a write that was concurrent with an erasure") {
  members all(GENERATE(range(1U, 9U)));
  all.crash(3);
  tokens::write(all[0], map, 1, all.now());
  all.erase(1);
  all.run_for(2min);
  all.restart_with_data(3, all.options);
  all.meet();
  CHECK(all.exporters == nodes{});
}

TEST_CASE("offline writes cause an export unless they outlive the erasure") {
  const bool starts_before = GENERATE(false, true);
  members all;
  all.cut({3});
  all.restart_with_data(3, all.options);
  all.run_for(1s);
  all.erase(0);
  if (!starts_before) all.restart_with_data(3, all.options);
  all.run_for(5min);
  all.write(3, 1);
  all.run_many_processes(3);
  all.meet();
  CHECK(all.read(0) == (starts_before ? token_set{2} : token_set{1, 2}));
  REQUIRE(all.exporters == (starts_before ? nodes{3} : nodes{}));
  if (starts_before) CHECK(all.import_file_of(3) == token_set{0, 1, 2});
}

TEST_CASE("offline writes count after their node has met peers that have missed the erasure") {
  members all;
  all.cut({3});
  all.erase(3);
  all.run_for(5min);
  all.cut({0});
  all.crash(3);
  all.restart_with_data(0, all.options);
  all.write(0, 1);
  all.meet();
  all.cut({0});
  all.run_many_processes(0);
  all.restart_with_data(3, all.options);
  all.run_for(10s);
  all.meet();
  CHECK(all.exporters == nodes{0, 1, 2});
}

TEST_CASE("offline writes that have left the log cause an export") {
  gossip::options options;
  options.log_bytes = 10'000;
  members all(1, options);
  all.cut({3});
  all.erase(0);
  all.run_for(5min);
  all.restart_with_data(3, all.options);
  all.write(3, 1);
  for (int i = 0; i < 100; ++i) {
    tokens::overwrite(all[3], 1, 1'000, all.now());
    all.run_for(20ms);
  }
  all.meet();
  REQUIRE(all.exporters == nodes{3});
  CHECK(all.import_file_of(3) == token_set{0, 1});
}

TEST_CASE("the times of writes end with their object") {
  gossip::options options;
  options.checkpoint_bytes = 1;
  members all(1, options);
  const std::string record = gossip::records::times_key(all[0].open<tokens::map>("map", all.now())->key());
  REQUIRE(all.disk_of(1).records().contains(record));
  all.erase(0);
  tokens::overwrite(all[0], 1, 10'000, all.now());  // causes a checkpoint
  all.meet();
  CHECK_FALSE(all.disk_of(1).records().contains(record));
}

TEST_CASE("the nodes of a space export nothing") {
  const bool in_space = GENERATE(false, true);
  sim::cluster all(1);
  all.use_disks(1ms);
  gossip::options options;
  if (in_space) options.role = GENERATE(gossip::role::server, gossip::role::writer);
  gossip::engine& node = all.add(options);
  bool exports = false;
  all.disk_of(0).on_rollback = [&](const auto&) { exports = true; };
  tokens::write(node, map, 0, all.now());
  const gossip::object_key erased{"map", 0, gossip::next_era("map", 0, node.self().time().wall() + 1000)};
  all.run_for(5min);
  tokens::write(node, map, 1, all.now());
  node.take_over({{erased, {}, {}}}, all.now());
  all.run_for(1s);
  CHECK(exports == !in_space);
}

}  // namespace late_erasure_scenes
