// SPDX-License-Identifier: BSL-1.0
//
// What an export fetches, and when it warns.
#include "tests/confirmations/members.hpp"

namespace confirmation_scenes::exports {

struct exporters : members {
  using members::members;

  std::string warning_of_export(std::size_t i) {
    gossip::export_wait wait = (*this)[i].prepare_export(now());
    REQUIRE(run_until(now() + 10s, [&] { return wait.ready(now()); }));
    return wait.warning();
  }
};

TEST_CASE("the only member that has started again can export") {
  members all(3);
  all.crash(1), all.crash(2);
  all.restart_with_data(0, all.options);
  gossip::export_wait wait = all[0].prepare_export(all.now());
  REQUIRE(all.run_until(all.now() + 10s, [&] { return wait.ready(all.now()); }));
  CHECK(wait.flaw().empty());
}

TEST_CASE("an export has the writes that a majority has confirmed while its node was cut off") {
  members all(3);
  all.read(2, set);
  all.cut({2});
  all.write(0, set, 1);
  REQUIRE(all.sync(0, gossip::copy_count::majority));
  all.heal();
  gossip::export_wait wait = all[2].prepare_export(all.now());
  REQUIRE(all.run_until(all.now() + 500ms, [&] { return wait.ready(all.now()); }));
  CHECK((wait.flaw().empty() && wait.warning().empty()));
  members fresh(1);
  tokens::import(fresh[0], all.disk_of(2).records(), fresh.now());
  CHECK(fresh.read(0, set) == token_set{1});
}

TEST_CASE("an export names a silent member, although a majority answers") {
  members all(3);
  all.cut({2});
  all.write(0, set, 1);
  REQUIRE(all.sync(0, gossip::copy_count::majority));
  all.crash(0);
  all.restart(1, all.options);  // with a new disk
  all.heal();
  all.run_for(GENERATE(0s, 60s));
  gossip::export_wait wait = all[2].prepare_export(all.now());
  REQUIRE(all.run_until(all.now() + 10s, [&] { return wait.ready(all.now()); }));
  CHECK(all.read(2, set).empty());
  CHECK_THAT(wait.warning(), Catch::Contains(members::name(0)));
}

TEST_CASE("an export names a silent leaf only if that has a disk") {
  exporters all(3);
  const bool has_disk = GENERATE(true, false);
  all.add(all.options);
  all.set_behind_nat(3);
  has_disk ? all.restart(3, all.options) : all.restart_without_disk(3, all.options);
  REQUIRE(all.run_until(all.now() + 10s, [&] {
    const auto listed = all[0].known_members().find(all[3].self().id());
    return listed != nullptr && listed->is_leaf() && all[3].caught_up();
  }));
  all.run_for(20s);
  CHECK(all.warning_of_export(0).empty());
  all.cut({3});
  all.run_for(GENERATE(0s, 60s));
  CHECK((all.warning_of_export(0).find(members::name(3)) != std::string::npos) == has_disk);
}

TEST_CASE("an export of a shared folder has the confirmed writes that are still on their way to its keeper") {
  members all(7);
  std::vector<std::size_t> others{1, 2, 3, 4, 5, 6};
  std::ranges::sort(others, {},
                    [&](std::size_t i) { return all[i].self().id(); });  // the order of the questions
  const std::size_t writer = others.back();
  for (const std::size_t behind : {std::size_t{0}, others[0], others[1]}) {
    for (std::size_t from = 1; from < 7; ++from) all.set(from, behind, {.bytes_per_second = 10'000});
  }
  constexpr tokens::token count = 2'000;
  for (tokens::token each = 0; each < count; ++each) all.write(writer, set, each);
  REQUIRE(all.sync(writer, gossip::copy_count::majority));
  gossip::options of_copy = all.options;
  of_copy.seeds = {members::name(0)};
  of_copy.mirror = true;
  all.add(of_copy);
  all.set_behind_nat(7);
  all.restart(7, of_copy);
  REQUIRE(all.run_until(all.now() + 1s, [&] { return all[7].caught_up(); }));
  gossip::export_wait wait = all[7].prepare_export(all.now());
  REQUIRE(all.run_until(all.now() + 1min, [&] { return wait.ready(all.now()); }));
  CHECK(wait.flaw().empty());
  members fresh(1);
  tokens::import(fresh[0], all.disk_of(7).records(), fresh.now());
  CHECK(tokens::read(fresh[0], set, count, fresh.now()).size() == count);
}

TEST_CASE("an export of a shared folder gives another machine the time to connect") {
  exporters all(2);
  gossip::options of_copy = all.options;
  of_copy.seeds = {members::name(0)};
  of_copy.mirror = true;
  all.add(of_copy);
  all.set_behind_nat(2);
  all.restart(2, of_copy);
  all.clog(2, 1);
  REQUIRE(all.run_until(all.now() + 1s, [&] { return all[2].caught_up(); }));
  all.at(all.now() + 2s, [&] { all.heal(); });
  CHECK(all.warning_of_export(2).empty());
}

TEST_CASE("an export at a busy node gives up on the writes of a peer that has died after its answer") {
  members all(3);
  all.read(2, set);
  all.set({.bytes_per_second = 1 << 20});
  const auto large = all[0].open<tokens::map>("large", all.now());
  for (std::uint64_t key = 0; key != 100; ++key) {
    all[0].update(
        large, [&](auto& map, auto& me) { map.put(me, key, std::string(20'000, 'x')); }, all.now());
  }
  all[0].flush(all.now());
  all.run_for(5ms);
  const bool has_caught_up = GENERATE(true, false);
  if (!has_caught_up) all.restart_with_data(2, all.options);
  gossip::export_wait wait = all[2].prepare_export(all.now());
  REQUIRE_FALSE(all.run_until(all.now() + 1s, [&] { return wait.ready(all.now()); }));
  all.crash(0);
  if (!has_caught_up) all.crash(1);
  for (tokens::token each = 0; each != 60 && !wait.ready(all.now()); ++each)
    all.write(2, set, each), all.run_for(1s);
  CHECK(wait.flaw().starts_with("this node has not got all data"));
}

TEST_CASE("an export names a member that has left for now, and may have run since") {
  exporters all(3);
  all.terminate(0);
  if (GENERATE(false, true)) all.terminate(2), all.restart_with_data(2, all.options);
  all.run_for(5s);
  CHECK_THAT(all.warning_of_export(2), Catch::EndsWith(": " + exporters::name(0)));
}

TEST_CASE("an export names a silent member whose clock is far ahead") {
  exporters all(3);
  const std::size_t fast = GENERATE(as<std::size_t>(), 2, 3);
  if (fast == 3) all.add(all.options);
  all.clock_of(fast).offset = day;
  all.restart_with_data(fast, all.options);
  all.run_for(30s);
  CHECK(all.warning_of_export(0).empty());
  all.crash(fast);
  CHECK_THAT(all.warning_of_export(0), Catch::EndsWith(": " + exporters::name(fast)));
}

TEST_CASE("an export names a dead member that the list has forgotten, until the operator forgets it") {
  exporters all(3);
  all.cut({2});
  all.write(2, set, 1);
  REQUIRE(all.sync(2, 1));
  all.run_for(1h);
  REQUIRE_FALSE(all[0].known_members().by_name().contains(members::name(2)));
  if (GENERATE(false, true)) all.restart_with_data(0, all.options), all.run_for(5s);
  CHECK_THAT(all.warning_of_export(0), Catch::EndsWith(": " + members::name(2)));
  all.add(all.options);
  all.run_for(5s);
  CHECK_THAT(all.warning_of_export(3), Catch::EndsWith(": " + members::name(2)));
  all[0].forget(members::name(2), all.now());
  all.run_for(5s);
  CHECK(all.warning_of_export(3).empty());
  CHECK(all.warning_of_export(0).empty());
}

TEST_CASE("an export names a seed that its node has never met") {
  exporters all(3);
  all.write(0, set, 1);
  REQUIRE(all.sync(0, 3));
  for (std::size_t i = 0; i < 3; ++i) all.crash(i);
  all.run_for(1s);
  all.restart(1, all.options), all.restart(2, all.options);  // with new disks
  all.run_for(1min);
  all.write(1, set, 2);
  if (GENERATE(false, true)) all.restart_with_data(1, all.options);
  CHECK_THAT(all.warning_of_export(1), Catch::EndsWith(": " + members::name(0)));
  all.restart_with_data(0, all.options);
  all.run_for(1min);
  CHECK(all.warning_of_export(1).empty());
}

TEST_CASE("a node without a list of members waits for its seeds if it exports at its start") {
  exporters all(2);
  gossip::options plain = all.options;
  plain.members.reset();
  all.add(plain);
  all.run_for(5s);
  all.crash(2);
  all.write(0, set, 1);
  all.run_for(1min);
  all.restart_with_data(2, plain);
  CHECK(all.warning_of_export(2).empty());
  members fresh(1);
  tokens::import(fresh[0], all.disk_of(2).records(), fresh.now());
  CHECK(fresh.read(0, set) == token_set{1});
  all.cut({0});
  CHECK_THAT(all.warning_of_export(2), Catch::EndsWith(": " + members::name(0)));
}

TEST_CASE("an export at a new node asks the voters that it learns of meanwhile") {
  exporters all(3);
  all.cut({2});
  all.add(all.options);
  CHECK_THAT(all.warning_of_export(3), Catch::EndsWith(": " + members::name(2)));
}

TEST_CASE("an export does not take a member for silent because frames are lost or reordered") {
  exporters all(3);
  all.set({.latency_min = 1ms, .latency_max = 30ms, .loss = 0.05});
  for (int times = 0; times < 20; ++times, all.run_for(1s)) CHECK(all.warning_of_export(0).empty());
}

TEST_CASE("an export does not name a seed that has left for good") {
  exporters all(3);
  if (GENERATE(false, true)) {  // it announces another endpoint than the one that is dialled
    all[1].add_peer("dialled", all.now());
    all[1].reached("dialled", all[0].self().id(), all.now());
  }
  REQUIRE(all.leave(0));
  all.run_for(1min);
  CHECK(all.warning_of_export(1).empty());
}

TEST_CASE("an export asks the voters before any number of jobs") {
  exporters all(3);
  constexpr std::size_t voter = 9;  // its endpoint is the last one in the table of peers
  while (all.size() < 43) {
    all.add(all.size() == voter ? all.options : gossip::options());
    if (all.size() - 1 != voter) all.restart_without_disk(all.size() - 1, all.options);
  }
  all.run_for(30s);
  all.cut({voter});
  CHECK_THAT(all.warning_of_export(0), Catch::EndsWith(": " + members::name(voter)));
}

TEST_CASE("the warning of an export has a limited number of names") {
  exporters all(40);
  all.run_for(30s);
  CHECK(all.warning_of_export(0).empty());
  all.cut({0});
  CHECK_THAT(all.warning_of_export(0), Catch::EndsWith(", and 12 more"));  // of the 32 that it has asked
  all.run_for(10min);
  CHECK_THAT(all.warning_of_export(0), Catch::EndsWith(", and 19 more"));
}

}  // namespace confirmation_scenes::exports
