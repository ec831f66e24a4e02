// SPDX-License-Identifier: BSL-1.0
//
// Which members count in a majority, and for `leave`.
#include <hearsay/crdt/lww_map.hpp>

#include "tests/confirmations/members.hpp"
#include "transport/membership/votes.hpp"

namespace confirmation_scenes::votes {

struct with_jobs : members {
  using members::members;

  std::size_t add_job() {
    add(gossip::options());
    restart_without_disk(size() - 1, options);
    run_for(1s);
    return size() - 1;
  }
  std::size_t add_worker(std::size_t job) {
    gossip::options of_worker = options;
    of_worker.seeds = {name(job)};
    add(gossip::options());
    set_behind_nat(size() - 1);
    restart_without_disk(size() - 1, of_worker);
    run_for(1s);
    return size() - 1;
  }
  std::size_t missed_by(std::size_t i) {
    return (*this)[i].status(now()).problem_counts.at(
        static_cast<std::size_t>(gossip::problem_kind::member_dead));
  }
  bool has_majority(std::size_t i) { return sync(i, gossip::copy_count::majority); }
  std::size_t voters(std::size_t i) { return (*this)[i].sync(gossip::copy_count::majority, now())->voters; }
};

// After a power failure, the disk of the keeper may have only the first announcement.
TEST_CASE("a process of a shared folder abstains before its keeper has answered") {
  with_jobs all(2);
  gossip::options of_mirror = all.options;
  of_mirror.seeds = {members::name(0)};
  of_mirror.mirror = true;
  all.add(gossip::options());
  all.restart_without_disk(2, of_mirror);
  CHECK_FALSE(hearsay::membership::has_vote(*all[2].known_members().find(all[2].self().id())));
}

TEST_CASE("a restore needs a majority that includes the members which have left for now") {
  with_jobs all(3);
  const auto reaches_majority = [&] {
    const auto count = all[0].count_all_voters(all.now());
    return all.run_until(all.now() + 5s, [&] { return count->enough; });
  };
  all.terminate(2);
  CHECK(reaches_majority());
  all.terminate(1);
  CHECK_FALSE(reaches_majority());
  all[0].forget(members::name(1), all.now()), all[0].forget(members::name(2), all.now());
  CHECK(reaches_majority());
}

TEST_CASE("a member whose disk has failed since its confirmation is no heir") {
  const bool has_third = GENERATE(false, true);
  with_jobs all(has_third ? 3 : 2);
  all.write(0, set, 1);
  REQUIRE(all.sync(0, all.size()));
  all.disk_of(1).stuck = all.disk_of(1).filled = true;
  all.run_for(5s);
  const auto count = all[0].count_all_voters(all.now());
  CHECK(all.run_until(all.now() + 5s, [&] { return count->enough; }) == has_third);
  const bool recovers = GENERATE(false, true);
  if (recovers) all.disk_of(1).stuck = all.disk_of(1).filled = false;
  CHECK(all.leave(0) == (has_third || recovers));
}

TEST_CASE("jobs are no heirs of each other while all disks are down") {
  with_jobs all(2);
  const std::size_t first = all.add_job(), second = all.add_job();
  all.terminate(0);
  all.terminate(1);
  all.write(first, set, 0);
  CHECK(all.sync(first, 2));
  CHECK_FALSE(all.has_majority(first));
  CHECK_FALSE(all.leave(first));
  all.write(second, set, 1);
  all.run_for(1min);
  CHECK_FALSE(all.leave(second));
}

TEST_CASE("a restarted member counts the disks that have left, although their last frames still reach it") {
  with_jobs all(3);
  std::vector<hearsay::bytes> late;
  all.on_frame = [&](std::size_t, std::size_t to, const hearsay::bytes& frame) {
    if (to == 0) late.push_back(frame);
  };
  all.terminate(2);
  all.terminate(1);
  all.on_frame = nullptr;
  all.restart_with_data(0, all.options);
  for (const hearsay::bytes& each : late) all[0].receive(each, all.now());
  CHECK(all.voters(0) == 3);
}

TEST_CASE("a job that meets only an earlier job is no majority") {
  with_jobs all(2);
  const std::size_t early = all.add_job();
  all.terminate(0);
  all.terminate(1);
  const std::size_t late = all.add_job();
  all[late].set_seed("sibling:early", {members::name(early)}, all.now());
  all.write(late, set, 0);
  CHECK_FALSE(all.has_majority(late));
  CHECK_FALSE(all.leave(late));
}

TEST_CASE("members vote again when their seed has given up its disk") {
  with_jobs all(1);
  all.options.seeds.push_back(members::name(2));
  all.add_job();
  all.add_job();
  REQUIRE(all.voters(1) == 1);
  all.restart_without_disk(0, all.options);
  all.run_for(5s);
  for (std::size_t i = 0; i < 3; ++i) {
    all.restart_without_disk(i, all.options);
    all.run_for(5s);
  }
  CHECK(all.voters(1) == 3);
}

TEST_CASE("a node whose slow clock hides all members relies on its seeds") {
  with_jobs all(3);
  all.add(gossip::options());
  all.clock_of(3).offset = -3'600'000;
  GENERATE(false, true) ? all.restart(3, all.options) : all.restart_without_disk(3, all.options);
  all.run_for(1s);
  REQUIRE(all[3].members().size() == 1);
  const bool reaches = GENERATE(false, true);
  if (!reaches) all.cut({3});
  all.write(3, set, 0);
  CHECK(all.has_majority(3) == reaches);
  CHECK(all.leave(3) == reaches);
}

TEST_CASE("the status takes a job neither for a copy nor, when it has died, for a problem") {
  with_jobs all(1);
  const std::size_t job = all.add_job();
  all.write(0, set, 0);
  all.run_for(5s);
  all[0].begin_survey(all.now());
  all.run_for(250ms);
  CHECK(all[0].status(all.now()).objects_only_here == 1);
  all.crash(job);
  all.run_for(1min);
  CHECK(all.missed_by(0) == 0);
}

TEST_CASE("the only voter waits a while for the copy of a job") {
  with_jobs all(0);
  all.options.seeds.pop_back();
  all.add(all.options);
  const std::size_t job = all.add_job();
  const bool answers = GENERATE(false, true);
  if (!answers) all.pause(job);
  all.write(0, set, 0);
  const auto count = all[0].sync(gossip::copy_count::majority, all.now());
  REQUIRE(all.run_until(all.now() + 2100ms, [&] { return count->enough; }));
  CHECK(count->others.size() == (answers ? 1 : 0));
}

TEST_CASE("a seed whose full disk holds its announcement back still keeps a node from a majority alone") {
  with_jobs all(1);
  all.add(gossip::options());
  all.disk_of(1).filled = all.disk_of(1).stuck = true;
  all.restart_with_data(1, all.options);
  REQUIRE(all.run_until(all.now() + 5s, [&] { return all[0].caught_up(); }));
  REQUIRE(all[0].members().size() == 1);
  CHECK(all.voters(0) == 2);
}

TEST_CASE("programs see neither a tag nor an event when a job abstains") {
  with_jobs all(2);
  all.add_job();
  CHECK(all.voters(0) == 2);
  for (const auto& [id, each] : all[0].members()) CHECK(each.profile.tags.empty());
  CHECK(std::ranges::count(all[0].take_events(), gossip::event_kind::member_changed, &gossip::event::kind) ==
        0);
}

TEST_CASE("the worker of a job is a copy only beside a member that outlives the job") {
  with_jobs all(2);
  const std::size_t job = all.add_job(), worker = all.add_worker(job);
  all.write(job, set, 0);
  CHECK(all.sync(job, 4));
  all.crash(0), all.crash(1);
  all.write(job, set, 1);
  CHECK_FALSE(all.sync(job, 2));
  CHECK(all.read(worker, set) == token_set{0, 1});
  all.restart_with_data(0, all.options);
  CHECK(all.sync(job, 3));
}

TEST_CASE("the worker of a job that has never reached a seed is no copy") {
  with_jobs all(2);
  all.crash(0), all.crash(1);
  const std::size_t job = all.add_job(), worker = all.add_worker(job);
  all.write(job, set, 0);
  CHECK_FALSE(all.sync(job, 2));
  CHECK(all.read(worker, set) == token_set{0});
  all.restart_with_data(0, all.options);
  all.run_for(1min);
  CHECK(all.sync(job, 3));
}

TEST_CASE("one laptop with a folder is not the only voter among nodes without disks") {
  with_jobs all(0);
  const bool searches = GENERATE(false, true);
  for (int i = 0; i < 3; ++i) all.add_job();
  all.add(all.options);
  for (std::size_t i = 0; searches && i < 3; ++i) all[i].set_seed("lan", {members::name(3)}, all.now());
  all.run_for(5s);
  CHECK(all.voters(0) == 4);
  all.crash(3);
  CHECK(all.has_majority(0));
}

TEST_CASE("a member that has left for now counts only after a restart") {
  with_jobs all(3);
  all.terminate(2);
  all.terminate(1);
  CHECK(all.has_majority(0));
  all.restart_with_data(0, all.options);
  CHECK_FALSE(all.has_majority(0));
  CHECK(all.missed_by(0) == 2);
  SECTION("so the restarted one is not the last member") {
    all.add_job();
    all.write(0, set, 0);
    all.run_for(10s);
    CHECK_FALSE(all.leave(0));
  }
  SECTION("until it returns") {
    all.restart_with_data(1, all.options);
    CHECK(all.has_majority(0));
  }
  SECTION("until it is forgotten") {
    for (std::size_t i = 1; i < 3; ++i) all[0].forget(members::name(i), all.now());
    CHECK(all.has_majority(0));
  }
  SECTION("until the time ends") {
    all.add_job();
    all.run_for(20min);
    CHECK(all.voters(0) == 1);
  }
  SECTION("however many jobs come and go") {
    for (int i = 0; i < 100; ++i) REQUIRE(all.leave(all.add_job()));
    REQUIRE(all[0].known_members().all().size() < 100);
    CHECK(all.voters(0) == 3);
  }
}

TEST_CASE("a member that has left for good counts nowhere") {
  with_jobs all(3);
  REQUIRE(all.leave(2));
  REQUIRE(all.leave(1));
  all.restart_with_data(0, all.options);
  CHECK(all.has_majority(0));
}

TEST_CASE("a job gets the larger majority of members that have restarted") {
  with_jobs all(5);
  all.terminate(4);
  all.terminate(3);
  for (std::size_t i = 0; i < 3; ++i) all.restart_with_data(i, all.options);
  const std::size_t job = all.add_job();
  all.write(job, set, 0);
  CHECK(all.has_majority(job));
  all.crash(2);
  all.write(job, set, 1);
  CHECK_FALSE(all.has_majority(job));
}

// Nodes 0 and 1 have confirmed an erasure that node 2 has missed. Then node 0 gets an empty disk.
TEST_CASE("a member that is getting its first copy makes no majority with one that has missed an erasure") {
  const std::size_t source = GENERATE(1U, 2U);
  CAPTURE(source);
  members all(3, {.log_bytes = 20'000});
  all.options.seeds = {members::name(source)};
  all.write(1, map, 1);
  const auto ballast = all[1].open<hearsay::lww_map<int, std::string>>("ballast", all.now());
  for (int key = 0; key < 200; ++key, all.run_for(5ms))
    all[1].update(
        ballast, [&](auto& each, auto& me) { each.put(me, key, std::string(1'000, '.')); }, all.now());
  REQUIRE(all.sync(1, 3));
  all.read(2, map);
  all.cut({2});
  all[1].erase(tokens::names.at(map), all.now());
  REQUIRE(all.sync(1, gossip::copy_count::majority));

  all.crash(0), all.heal();
  all.cut(1, 2), all.cut(2, 1);
  for (const std::size_t from : {1U, 2U}) all.set(from, 0, {.bytes_per_second = 8'000});
  if (source == 2) all.cut(1, 0);
  all.restart(0, all.options), all.run_for(5s);
  all.write(2, map, 2);
  const auto count = all[2].sync(gossip::copy_count::majority, all.now());
  all.run_for(10s);
  REQUIRE_FALSE(all[0].caught_up());
  CHECK_FALSE(count->enough);
  all.heal(), all.run_for(2min);
  CHECK_FALSE(count->enough);
  CHECK_FALSE(count->discarded.empty());
}

}  // namespace confirmation_scenes::votes
