// SPDX-License-Identifier: BSL-1.0
//
// A member whose disk works, but takes many seconds for what it has received.
#include "tests/confirmations/members.hpp"

namespace confirmation_scenes::slow_disks {

/// Node 1 shows a write of node 0, and its disk is busy with that. The write has come in a batch, or in a
/// copy.
struct still_saving : members {
  explicit still_saving(bool as_copy) : members(2, {.log_bytes = as_copy ? 0U : 1U << 20}) {
    disk_of(1).stuck = true;  // without a failure, as during large writes
    cut({1});
    write(0, confirmation_scenes::map, 1);
    run_for(100ms);
    heal();
    run_for(3s);
    REQUIRE(read(1, confirmation_scenes::map) == token_set{1});
    REQUIRE(((*this)[1].log().find((*this)[0].self().id(), (*this)[0].sealed()) == nullptr) == as_copy);
  }
  void finish() {
    disk_of(1).stuck = false;
    disk_of(1).hurry();
  }
  bool survives_power_failure() {
    crash(0), crash(1);
    disk_of(1).restore(disk_of(1).records());  // without the writes that it has not confirmed
    restart_with_data(1, options);
    return read(1, confirmation_scenes::map) == token_set{1};
  }
};

bool is_safe_to_stop(members& all, std::size_t i) {
  all[i].begin_survey(all.now());
  all.run_for(250ms);
  return all[i].status(all.now()).objects_only_here == 0;
}

TEST_CASE("the status counts no member whose disk is still busy with the data") {
  still_saving all(GENERATE(false, true));
  CHECK_FALSE(is_safe_to_stop(all, 0));
  all.finish();
  all.run_for(1s);
  REQUIRE(is_safe_to_stop(all, 0));
  CHECK(all.survives_power_failure());
}

TEST_CASE("the status counts a member whose disk keeps up with a stream of updates") {
  members all(2);
  all.use_disks(20ms);
  for (int times = 0; times < 20; ++times) {
    all.churn(0, 10);
    CHECK(is_safe_to_stop(all, 0));
  }
}

TEST_CASE("leave waits while a member saves the data, unless its disk fails") {
  still_saving all(GENERATE(false, true));
  const gossip::duration patience = all.options.members->leave_timeout;
  const auto has_ended = [&] { return all[0].left(all.now()); };
  all[0].leave(all.now());
  REQUIRE_FALSE(all.run_until(all.now() + 4 * patience, has_ended));

  const bool fails = GENERATE(false, true);
  fails ? void(all.disk_of(1).filled = true) : all.finish();
  REQUIRE(all.run_until(all.now() + 2 * patience, has_ended));
  CHECK(all[0].handed_over() == !fails);
  CHECK(all.survives_power_failure() == !fails);
}

TEST_CASE("leave waits for a disk that is busy for a minute, and then does without it") {
  const std::size_t count = GENERATE(2U, 3U);
  members all(count);
  all.disk_of(1).stuck = true;
  all.write(0, set, 1);
  const gossip::instant begun = all.now();
  CHECK(all.leave(0) == (count == 3));
  CHECK((all.now() > begun + 1min && all.now() < begun + 80s));
}

}  // namespace confirmation_scenes::slow_disks
