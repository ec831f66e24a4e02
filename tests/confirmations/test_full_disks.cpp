// SPDX-License-Identifier: BSL-1.0
//
// What the peers of a node with a full disk get from it.
#include "tests/confirmations/members.hpp"

namespace confirmation_scenes::full_disks {

/// Three members without logs, which all show token 0. The disk of the last one is full.
struct one_full : members {
  one_full() : members(3, {.log_bytes = 0}) {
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

TEST_CASE("an erasure that only one peer has heard of spreads after its node is gone") {
  one_full all;
  all.write(0, map, 0);  // node 1 never opens it, so no audit finds a difference
  all[2].erase("set", all.now());
  all.write(1, set, 1);
  all.sync(1, 3);
  REQUIRE(all.read(1, set).empty());
  all.crash(2);
  all.run_for(30min);
  CHECK(all.read(0, set).empty());
}

}  // namespace confirmation_scenes::full_disks
