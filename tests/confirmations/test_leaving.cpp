// SPDX-License-Identifier: BSL-1.0
//
// When `leave` and `stop` wait, and when they give up.
#include "tests/confirmations/members.hpp"

namespace confirmation_scenes::leaving {

TEST_CASE("a member that is cut off for any time is not the last one") {
  members all(2);
  all.cut({0});
  all.run_for(GENERATE(as<gossip::duration>(), 40s, 1h));
  all.write(0, set, 1);
  CHECK_FALSE(all.leave(0));
}

TEST_CASE("members that have crashed, started again and left count no longer") {
  members all(3);
  for (const std::size_t i : {1U, 2U}) {
    all.restart_with_data(i, all.options);
    all.run_for(5s);
    REQUIRE(all.leave(i));
  }
  all.write(0, set, 1);
  CHECK(all.sync(0, gossip::copy_count::majority));
  CHECK(all.leave(0));
}

TEST_CASE(
    "leave fails if the program makes an update after the announcement, unless the member is the last") {
  members all(3);
  const bool is_last = GENERATE(false, true);
  if (is_last) REQUIRE((all.leave(1) && all.leave(2)));
  all.run_for(5s);
  all.write(0, set, 1);
  all[0].leave(all.now());
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[0].left(all.now()); }));
  REQUIRE(all[0].handed_over());
  all.write(0, set, 2);
  all[0].stop(std::nullopt, all.now());
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[0].stopped(); }));
  CHECK(all[0].handed_over() == is_last);
}

TEST_CASE("two members that leave together are not the last ones if one of them knows others") {
  const auto seed = GENERATE(range(1U, 21U));
  CAPTURE(seed);
  members all(2, {}, seed);
  all.miss_growth();
  all[0].leave(all.now());
  all.write(1, set, 1);
  CHECK_FALSE(all.leave(1));
}

TEST_CASE("a member leaves while it passes the large update of a dead one on over a slow link") {
  members all(3);
  all.read(2, map);
  all.cut({2});
  tokens::overwrite(all[0], 5'000, 1'000, all.now());
  REQUIRE(all.sync(0, 2));
  all.crash(0);
  all.set({.bytes_per_second = 512 * 1024});
  all.heal();
  all.run_for(2s);
  CHECK(all.leave(1));
  CHECK(all[2].open<tokens::map>("map", all.now())->read([](const auto& each) { return each.size(); }) ==
        5'000);
}

TEST_CASE("a new node can leave although the peer that it has asked for the data has ended") {
  members all(2, {.log_bytes = 0});  // a new node has to copy the objects
  all.options.log_bytes = 1 << 20;
  all.set({.latency_min = 150ms, .latency_max = 150ms});  // its retries take longer than `leave_timeout`
  gossip::engine& fresh = all.add(all.options);
  REQUIRE(all.run_until(all.now() + 5s, [&] { return fresh.transferring(); }));
  const std::size_t asked = fresh.copies_from() == all[0].self().id() ? 0 : 1;
  all.crash(asked);
  all.write(2, set, 1);
  CHECK(all.leave(2));
  CHECK(all.read(1 - asked, set) == token_set{1});
}

TEST_CASE("stop waits for a distant seed, although the updates are on a disk") {
  members all(2);
  all.set({.latency_min = 150ms, .latency_max = 150ms});
  all.restart(1, all.options);
  all.write(1, set, 1);
  REQUIRE(all.sync(1, 1));
  if (GENERATE(false, true)) all.restart_with_data(1, all.options);
  all[1].stop(std::nullopt, all.now());
  REQUIRE(all.run_until(all.now() + 10s, [&] { return all[1].stopped(); }));
  CHECK(all.read(0, set) == token_set{1});
}

}  // namespace confirmation_scenes::leaving
