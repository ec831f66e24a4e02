// SPDX-License-Identifier: BSL-1.0
//
// What the peers of a node with a full disk get from it.
#include "tests/confirmations/members.hpp"

namespace confirmation_scenes::full_disks {

/// Three members that all show token 0. The disk of the last one is full.
struct one_full : members {
  explicit one_full(std::size_t log_bytes = 0) : members(3, {.log_bytes = log_bytes}) {
    write(0, confirmation_scenes::set, 0);
    REQUIRE(sync(0, 3));
    for (std::size_t i = 0; i < size(); ++i) read(i, confirmation_scenes::set);
    fill(true);
  }
  void fill(bool full) {
    disk_of(2).filled = disk_of(2).stuck = full;
    disk_of(2).hurry();
  }
};

TEST_CASE("peers copy no update that waits for a full disk") {
  one_full all;
  all.write(2, set, 1);
  all.run_for(5min);
  CHECK(all.read(0, set) == token_set{0});
  all.fill(false);
  REQUIRE(all.sync(2, 3));
  CHECK(all.read(0, set) == token_set{0, 1});
}

// The export of a shared folder copies its keeper in this way.
TEST_CASE("a new node can copy one whose full disk holds up only news of the members") {
  one_full all;
  all.crash(0);
  all.crash(1);
  all.run_for(1min);
  REQUIRE_FALSE(all[2].published());
  all.options.seeds = {members::name(2)};
  all.add(all.options);
  REQUIRE(all.run_until(all.now() + 5s, [&] { return all[3].caught_up(); }));
  CHECK(all.read(3, set) == token_set{0});
}

TEST_CASE("unsaved updates keep only their own object from a new node") {
  one_full all;
  all.write(2, map, 1);
  const bool alone = GENERATE(false, true);
  if (alone) all.cut({0, 1});
  all.options.seeds = {members::name(2)};
  all.add(all.options);
  all.read(3, map);
  all.run_for(3min);
  CHECK(all.read(3, set) == token_set{0});
  CHECK(all.read(3, map).empty());
  CHECK(all[3].caught_up() != alone);
  CHECK(all[3].objects().incomplete().empty());  // a gap would stay if that disk were lost
}

// A node makes no checkpoint while it compares, so its exports would not end.
TEST_CASE("a node with a full disk leaves its peers time between the copies that they cannot finish") {
  one_full all;
  all.fill(false), all.cut({2});
  all.write(2, map, 1), all.run_for(1s);
  all.fill(true);
  all.write(2, set, 2), all.run_for(10s);
  all.heal();
  all[2].leave(all.now());
  all.run_for(10s);
  const auto before = all[2].stats().offers;
  all.run_for(1min);
  CHECK(all[2].stats().offers - before < 20);
}

TEST_CASE("an erasure that only one peer has heard of spreads after its node is gone") {
  one_full all(1 << 20);
  all.write(0, map, 0);  // node 1 never opens it, so no audit finds a difference
  all.write(1, set, 1);
  all.run_for(1s);
  if (GENERATE(false, true)) all.restart_with_data(0, all.options);  // it then has no open object to check
  all.run_for(5s);
  all[2].erase("set", all.now());
  const auto asking = all[1].sync(3, all.now());
  REQUIRE(all.run_until(all.now() + 1s, [&] { return all.read(1, set).empty(); }));
  all.crash(2);
  all.run_for(30min);
  CHECK(all[0].objects().era("set") == all[1].objects().era("set"));
  CHECK(all.read(0, set).empty());
}

TEST_CASE("the status counts no copy at a member that has just ended, even if an empty one takes its place") {
  members all(2);
  all.write(0, set, 0);
  all.run_for(10s);
  REQUIRE(all[0].status(all.now()).objects_only_here == 0);
  if (GENERATE(false, true)) {
    all.restart(1, all.options);
    all.disk_of(1).filled = all.disk_of(1).stuck = true;  // so it cannot announce itself
    all.run_until(all.now() + 1s, [&] { return all[0].peers().all().at("n1").id == all[1].self().id(); });
  } else {
    all.crash(1);
    for (int times = 0; times < 2; ++times) {
      all[0].begin_survey(all.now());
      all.run_for(150ms);
    }
  }
  CHECK(all[0].status(all.now()).objects_only_here == 1);
}

TEST_CASE("the status counts a restored object once among those that are only here") {
  members all(2);
  all.write(0, set, 0), all.write(0, map, 0);
  REQUIRE(all.sync(0, 2));
  all.crash(1);
  tokens::import(all[0], all.disk_of(0).records(), all.now(), /*restores=*/true);
  all[0].erase("map", all.now());
  all.run_for(1min);
  CHECK_THAT(all[0].status(all.now()).names_only_here, Catch::UnorderedEquals<std::string>({"map", "set"}));
}

TEST_CASE("the status counts the copy at a distant member whose answer is on its way") {
  members all(2, gossip::options::wan());
  all.set({.latency_min = 140ms, .latency_max = 140ms});
  all.write(0, set, 0);
  all[0].begin_survey(all.now());
  all.run_for(1min);
  all[0].begin_survey(all.now());
  all.run_for(250ms);
  CHECK(all[0].status(all.now()).objects_only_here == 0);
}

}  // namespace confirmation_scenes::full_disks
