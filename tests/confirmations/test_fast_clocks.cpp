// SPDX-License-Identifier: BSL-1.0
//
// A node whose clock is ahead removes entries with a TTL too early, and so is no copy of them.
#include "tests/confirmations/clock_site.hpp"

namespace confirmation_scenes::clocks {

TEST_CASE("sync does not count a node that has ended the entries, until its clock is right") {
  site all(3);
  all.set_clock(2, two_hours);
  all.log_in(0, 2);
  CHECK(all.sync(0, gossip::copy_count::majority));
  CHECK_FALSE(all.sync(0, 3));
  REQUIRE(all.count_at(2) == 0);
  all.write(1, set, 1);
  CHECK(all.sync(1, 3));  // this node has written nothing with a TTL

  all.set_clock(2, 0);
  CHECK(all.sync(0, 3));
  CHECK(all.count_at(2) == 2);
}

TEST_CASE("a leaf learns the time, so that its peers get the dots of entries that ended before they came") {
  members all(3, {.log_bytes = 1});
  const std::size_t leaf = all.size();
  all.add(all.options), all.crash(leaf), all.set_behind_nat(leaf), all.restart(leaf, all.options);
  all.run_for(1min);
  for (std::size_t i = 0; i < all.size(); ++i) all[i].open<sessions>("sessions", all.now());
  all.cut({leaf});
  for (int user = 0; user < 3; ++user, all.run_for(2s)) {
    const auto change = [user](sessions& each, hearsay::replica& me) {
      each.update(me, user, [&](auto& one) { one.set(me, user, me.time().after(user == 1 ? 1s : 1h)); });
    };
    all[leaf].update(all[leaf].open<sessions>("sessions", all.now()), change, all.now());
  }
  all.heal(), all.run_for(5min);
  const std::uint64_t unequal = all.totals().unequal_states;
  all.run_for(5min);
  CHECK(all.totals().unequal_states == unequal);
  CHECK(all.equal());
}

TEST_CASE("a member hands its data only to one that has not ended entries too early") {
  const std::size_t count = GENERATE(2U, 3U);
  site all(count);
  all.set_clock(0, two_hours);
  CHECK(all.is_safe_to_stop(1) == (count == 3));
  CHECK(all.leave(1) == (count == 3));
}

TEST_CASE("an heir whose clock is right again counts only when it has the entries back") {
  site all(2);
  all.options.members->leave_timeout = 5min;
  all.restart_with_data(1, all.options);
  all.count_at(1);
  all.set_clock(0, two_hours);
  all.clock_of(0).offset = 0;  // the node follows it a minute later, while the other one waits
  CHECK(all.leave(1));
  CHECK(all.count_at(0) == 1);
}

TEST_CASE("a node that has saved an object without the entries is no copy before it opens that again") {
  site all(2);
  all.options.checkpoint_bytes = 0;
  all.set_clock(1, two_hours);
  all.restart_with_data(1, all.options);
  all.count_at(1);
  all.churn(0, 50);
  all.run_for(10s);
  if (GENERATE(false, true)) all.clock_of(1).offset = 0;
  all.restart_with_data(1, all.options);
  all.run_for(1min);
  CHECK_THAT(all.flaw_of_export(1), Catch::Contains("TTL"));
  CHECK_FALSE(all.leave(0));
}

TEST_CASE("a fast clock does not slow the confirmation of other writes down") {
  site all(2);
  const auto time_of_syncs = [&] {
    const gossip::instant begun = all.now();
    for (tokens::token each = 0; each < 20; ++each) {
      all.write(1, set, each);
      REQUIRE(all.sync(1, 2));
    }
    return all.now() - begun;
  };
  const gossip::duration before = time_of_syncs();
  all.set_clock(0, two_hours);
  CHECK(time_of_syncs() < 2 * before);
}

TEST_CASE("a machine that wakes up without its peers exports without a flaw") {
  site all(3);
  all.run_for(1min);
  all.cut({0});
  all.set_clock(0, two_hours);
  CHECK(all.flaw_of_export(0).empty());
}

TEST_CASE("an export says that a fast clock has taken entries from it") {
  site all(GENERATE(2U, 3U));
  all.set_clock(1, two_hours);
  CHECK(all.flaw_of_export(0).empty());
  CHECK_THAT(all.flaw_of_export(1), Catch::Contains("TTL"));
  CHECK_THAT(all.flaw_of_export(all.add_process(1, true)), Catch::Contains("clock"));
}

TEST_CASE("a node with a slow clock can still export and leave, and so can the others") {
  site all(3);
  all.set_clock(2, -two_hours);
  all.run_for(1h);
  REQUIRE(all.count_at(0) == 0);
  const std::size_t i = GENERATE(0U, 2U);
  CHECK(all.flaw_of_export(i).empty());
  CHECK(all.leave(i));
}

TEST_CASE("the processes of a shared folder do not confirm the time of their machine") {
  site all(2);
  for (int left = 3; left > 0; --left) all.add_process(1);
  for (std::size_t i = 1; i < all.size(); ++i) all.clock_of(i).offset = two_hours;
  all.run_for(5min);
  all.add_process(1);  // it has never had the entry
  all.run_for(15min);
  REQUIRE(all.count_at(1) == 0);
  CHECK(all.count_at(0) == 1);
}

TEST_CASE("a machine with a fast clock is no heir of sessions, however many jobs it runs") {
  site all(2);
  gossip::options of_job = all.options;
  all.clock_of(1).offset = two_hours;
  for (std::size_t each = 2; each < 6; ++each) {
    all.add(of_job);
    all.clock_of(each).offset = two_hours;
    all.restart_without_disk(each, of_job);
  }
  all.run_for(5min);
  REQUIRE(all.count_at(1) == 0);
  CHECK_THAT(all.flaw_of_export(1), Catch::Contains("TTL"));
  CHECK_FALSE(all.is_safe_to_stop(0));
  CHECK_FALSE(all.leave(0));
}

TEST_CASE("the jobs of a machine that is cut off do not confirm its time") {
  site all(3);
  const bool is_folder = GENERATE(false, true), have_left = GENERATE(false, true);
  if (GENERATE(false, true)) all.options.log_bytes = 0;  // so that the jobs copy the object
  CAPTURE(is_folder, have_left, all.options.log_bytes);
  for (const std::size_t each : {0U, 1U}) {
    if (have_left) all.terminate(each);
  }
  all.cut({0, 1});
  all.clock_of(2).offset = two_hours;
  all.restart_with_data(2, all.options);
  all.count_at(2);
  gossip::options of_job = all.options;
  of_job.seeds = {site::name(2)};
  for (const std::size_t each : {3U, 4U}) {
    if (is_folder) {
      all.add_process(2);
    } else {
      all.add(of_job);
      all.clock_of(each).offset = two_hours;
      all.restart_without_disk(each, of_job);
    }
  }
  all.cut({0, 1});
  for (const std::size_t each : {2U, 3U, 4U}) all.count_at(each);
  all.run_for(5min);
  REQUIRE(all.count_at(2) == 0);
  all.heal();
  for (const std::size_t each : {0U, 1U}) {
    if (have_left) all.restart_with_data(each, all.options), all.count_at(each);
  }
  all.run_for(15min);
  CHECK(all.count_at(0) == 1);
  all.crash(3), all.crash(4);
  all.set_clock(2, 0);
  CHECK(all.count_at(2) == 1);
}

TEST_CASE("the status of a new process does not take old updates for ones that are on their way") {
  site all(2);
  all.crash(1);
  for (int user = 2; user < 5'000; ++user) all.log_in(0, user);
  all.run_for(10min);
  all.crash(0);
  all.restart_with_data(1, all.options);
  all.run_for(10s);
  for (const std::size_t from : {0U, 2U}) all.set(from, 1, {.bytes_per_second = 20'000});
  all.restart_with_data(0, all.options);
  const std::size_t asked = GENERATE(false, true) ? all.add_process(0) : 0;
  for (int left = 3; left > 0; --left) CHECK_FALSE(all.is_safe_to_stop(asked));
  REQUIRE(all.count_at(1) < all.count_at(0));
  all.run_for(1min);
  CHECK(all.is_safe_to_stop(asked));
}

TEST_CASE("the status of a new process of a folder looks at the other machines, and not at its keeper") {
  site all(2);
  CHECK(all.is_safe_to_stop(all.add_process(0)));
  SECTION("the other one is down") {
    all.crash(1);
    all.log_in(0, 2);
    all.run_for(20s);
    CHECK_FALSE(all.is_safe_to_stop(all.add_process(0)));
  }
  SECTION("its clock is ahead") {
    all.set_clock(1, two_hours);
    const std::size_t process = all.add_process(0);
    CHECK_FALSE(all.is_safe_to_stop(process));
    const auto wrong_clock = static_cast<std::size_t>(gossip::problem_kind::member_clock);
    CHECK(all[process].status(all.now()).problem_counts.at(wrong_clock) == 1);
  }
}

TEST_CASE("a keeper knows its process, although that dials it under another endpoint") {
  site all(1);
  gossip::options its = all.options;
  its.seeds = {"dialled"};
  its.mirror = true;
  all.add(its);
  all[1].reached("dialled", all[0].self().id(), all.now());
  for (auto now = all.now(); now < all.now() + 10s; now += 10ms) {
    all[1].begin_survey(now);  // its hellos go to the endpoint that the keeper announces
    for (const std::size_t from : {0U, 1U}) {
      all[from].tick(now);
      while (const auto sent = all[from].poll()) all[1 - from].receive(sent->frame, now);
    }
  }
  REQUIRE(all[1].has_joined());
  CHECK(all[0].peers().all().at(all.name(1)).takes_pushes);  // or its clock would count as that of a machine
}

TEST_CASE("a process counts its keeper, although that has followed a jump of their clock first") {
  site all(1);
  const std::size_t process = all.add_process(0);
  all.set_clock(0, two_hours);
  all.log_in(process, 2);
  CHECK(all.sync(process, 1));
}

TEST_CASE("the first node is not alone beside a member whose clock was ahead at its start") {
  site all(1);
  all.options.members->forget_after = 3h;
  all.options.seeds.clear();
  all.restart_with_data(0, all.options);
  all[0].erase("sessions", all.now());
  all.options.seeds = {site::name(0)};
  all.add(all.options);
  all.crash(1);
  const bool is_far_ahead = GENERATE(false, true);  // by more than `forget_after`
  all.clock_of(1).offset = (is_far_ahead ? 100 : 1) * two_hours;
  all.restart(1, all.options);
  all.count_at(1);
  all.run_for(1min);
  all.write(0, set, 1);
  CHECK(all.sync(0, gossip::copy_count::majority));
  CHECK(all.read(1, set) == token_set{1});
  const auto check_alone = [&](bool has_majority, bool can_leave = false) {
    all.run_for(30s);
    all.write(0, set, 2);
    CHECK(all.sync(0, gossip::copy_count::majority) == has_majority);
    CHECK(all.leave(0) == can_leave);
  };
  SECTION("it drops an entry") {
    all.log_in(0, 2);
    check_alone(false);
  }
  SECTION("its connection has ended") {
    all.crash(1);
    all[0].lost(site::name(1), all.now());
    const bool is_forgotten = is_far_ahead && GENERATE(false, true);
    if (is_forgotten) all.run_for(4h);
    check_alone(is_forgotten);
  }
  SECTION("the first node has restarted without it") {
    all.cut({1});
    all.options.seeds.clear();
    all.restart_with_data(0, all.options);
    CHECK_FALSE(all.sync(0, gossip::copy_count::majority));  // it may be about to connect
    all.run_for(1min);
    check_alone(is_far_ahead);  // or it would have no majority after each restart, for as long as that lead
  }
  SECTION("it has met the next process of the first node") {
    all.options.seeds.clear();
    all.restart_with_data(0, all.options);
    all.run_for(5min);
    all.cut({1});
    check_alone(false);
  }
  SECTION("an earlier process of it had the right time") {
    const std::int64_t lead = std::exchange(all.clock_of(1).offset, 0);
    all.restart_with_data(1, all.options);
    all.run_for(1min);
    if (GENERATE(false, true)) REQUIRE(all.leave(1));
    all.clock_of(1).offset = lead;
    all.restart_with_data(1, all.options);
    all.run_for(is_far_ahead ? GENERATE(1h, 30h) : 10min);
    all.cut({1});
    all[0].lost(site::name(1), all.now());
    if (!is_far_ahead && GENERATE(false, true)) {
      all.options.seeds.clear();
      all.restart_with_data(0, all.options);
    }
    check_alone(false);
  }
  SECTION("it has left") {
    if (GENERATE(false, true)) {
      all.clock_of(1).offset = 0;
      all.restart_with_data(1, all.options);
      all.run_for(1min);
    }
    REQUIRE(all.leave(1));
    if (is_far_ahead) all.run_for(4h);
    check_alone(true, /*can_leave=*/true);
  }
}

TEST_CASE("a job with a fast clock that has only read leaves later nodes without problems") {
  site all(2);
  all.options.log_bytes = 0;  // so new nodes copy the objects
  for (const std::size_t each : {0U, 1U}) all.restart_with_data(each, all.options);
  all[0].erase("sessions", all.now());
  all.write(0, set, 0);
  all.add(all.options);
  all.crash(2);
  all.clock_of(2).offset = two_hours;
  all.restart_without_disk(2, all.options);
  all.run_for(5s);
  REQUIRE(all.leave(2));
  all.run_for(2min);
  const bool is_process = GENERATE(false, true);
  const std::size_t late = is_process ? all.add_process(0) : (all.add(all.options), 3);
  CAPTURE(is_process);
  all.run_for(1min);
  for (const auto& each : all[late].status(all.now()).problems) FAIL_CHECK(each.name << ": " << each.text);
  if (!is_process) {
    CHECK(all.flaw_of_export(late).empty());
    all.crash(1);
    CHECK(all.is_safe_to_stop(0));
  }
}

TEST_CASE("the only disk among processes and jobs drops its notes about ended entries") {
  site all(1);
  all.options.seeds.clear();
  all.restart_with_data(0, all.options);
  all.count_at(0);
  if (GENERATE(false, true)) {
    all.add_process(0);
  } else {
    all.options.seeds = {site::name(0)};
    all.add(all.options);
    all.restart_without_disk(1, all.options);
  }
  all.run_for(65min);
  CHECK(all[0].open<sessions>("sessions", all.now())->try_turn()->expired_until() == 0);
}

}  // namespace confirmation_scenes::clocks
