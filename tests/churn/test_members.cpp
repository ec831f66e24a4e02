// SPDX-License-Identifier: BSL-1.0
#include <stdexcept>
#include <string>

#include "tests/churn/site.hpp"

namespace churn::members_test {

std::size_t majority(site& all, std::size_t i) {
  return all[i].sync(gossip::copy_count::majority, all.now())->wanted;
}

bool lists(site& all, std::size_t i, const std::string& name) {
  return all[i].known_members().by_name().contains(name);
}

TEST_CASE("the smaller side of a partition stays a minority, however many jobs come and go there") {
  site all(true);
  all[1].set_tags({{"rack", "7"}}, all.now());
  all.run_for(1s);
  all.cut({1, 2});  // the servers are too young to keep the list from being pruned
  all.run_for(30s);
  all[1].set_tags({{"rack", "8"}}, all.now());
  all.run_jobs(200);
  REQUIRE(all[0].known_members().all().size() < 150);
  CHECK(majority(all, 0) == 2);
  CHECK(all.start_job().sync(gossip::copy_count::majority, all.now())->wanted == 2);
  all.end(site::job);

  all[1].take_events();
  all.heal();
  REQUIRE(all.settles());
  CHECK(all.events(1, gossip::event_kind::member_died) == 0);
  CHECK(all[0].members().size() == 3);
  CHECK(all[0].known_members().find(all[1].self().id())->profile.tags ==
        hearsay::membership::tag_map{{"rack", "8"}});
}

TEST_CASE("a minority does not prune the list, since the other side may have new members") {
  site all(true);
  all.run_for(6min);
  for (int i = 0; i < 2; ++i) all.add(gossip::options());
  all.cut({0, site::job});
  all.run_for(10s);
  for (const std::size_t i : {4U, 5U}) all.restart(i, all.options_for(site::name(i)));
  all.run_for(10s);
  all.run_jobs(100);
  all.cut({0, 1, site::job});
  all.run_for(90s);
  CHECK(majority(all, 1) == 3);
  CHECK(majority(all, 2) == 3);
}

TEST_CASE("a member stays gone if it leaves while the others believe it dead, and prune the list") {
  site all(true);
  all.add(all.options_for("worker"));
  all.run_for(5s);
  all.cut({2, 4});
  all.run_for(30s);
  if (GENERATE(false, true)) {
    all[4].leave(all.now());
    REQUIRE(all.run_until(all.now() + 20s, [&] { return all[4].left(all.now()); }));
    all.crash(4);
  } else {
    all.crash(4);
    all.run_for(30s);
    all[2].forget("worker", all.now());
  }
  all.run_jobs(150);
  REQUIRE(all[0].known_members().all().size() < 100);
  all.heal();
  all.run_for(2min);
  for (std::size_t i = 0; i < site::servers; ++i) CHECK(majority(all, i) == 2);
}

TEST_CASE("jobs that have crashed do not keep the list from being pruned") {
  site all(true);
  all.run_for(6min);
  for (int i = 0; i < 5; ++i, all.run_for(50ms)) all.start_job();
  all.crash(site::job);
  all.run_for(6min);
  all.run_jobs(200);
  CHECK(all[0].known_members().all().size() < 150);
}

TEST_CASE("a dead member is forgotten after its day, although the list is pruned all the time") {
  site all(true);
  all.crash(2);
  all.run_for(30s);
  for (int times = 0; times < 2; ++times) {
    all.run_jobs(100);
    REQUIRE(lists(all, 0, "n2"));
    all.sleep_for(13h);
  }
  all.run_jobs(100);
  CHECK_FALSE(lists(all, 0, "n2"));
}

TEST_CASE("forget removes a dead member on all nodes, until it returns") {
  site all(true);
  for (const char* each : {"job 1", "job 2", "job 3"}) {
    all.restart(site::job, all.options_for(each));  // with a disk, so that it votes
    all.run_for(1s);
    all.crash(site::job);
    all.run_for(30s);
  }
  REQUIRE(majority(all, 1) == 4);
  CHECK_THROWS_WITH(all[0].forget("n1", all.now()),
                    Catch::Matchers::StartsWith("cannot forget 'n1': it is a current member"));
  CHECK_THROWS_AS(all[0].forget("nobody", all.now()), std::invalid_argument);
  for (const char* each : {"job 1", "job 2", "job 3"}) all[0].forget(each, all.now());
  all.run_for(1s);
  CHECK(majority(all, 1) == 2);

  all.cut({2});
  all.run_for(30s);
  all[0].forget("n2", all.now());
  all.heal();
  REQUIRE(all.settles());
  CHECK(all[1].members().size() == 3);
}

TEST_CASE("the last member can leave once it has forgotten the others, also after the list has") {
  site all(true);
  all.count(0);
  all.crash(1), all.crash(2);
  all.run_for(1min);
  if (GENERATE(false, true)) {
    for (int hours = 0; hours < 30; ++hours, all.sleep_for(1h)) all.run_for(5s);
    REQUIRE_FALSE(lists(all, 0, "n1"));
  }
  all[0].forget("n1", all.now());
  all[0].forget("n2", all.now());
  all[0].leave(all.now());
  all.run_for(10s);
  CHECK(all[0].handed_over());
}

TEST_CASE("a member that has left joins again, although it starts during an outage") {
  const auto outage = GENERATE(range(1, 10)) * 1s;
  CAPTURE(outage / 1s);
  site all(true);
  all.restart(site::job, all.options_for("agent"));
  all.run_for(5s);
  all.end(site::job);
  all.run_for(5s);
  all.cut({site::job});
  const gossip::engine& agent = all.restart_with_data(site::job, all.options_for("agent"));
  all.run_for(outage);
  all.heal();
  CHECK(all.run_until(all.now() + 2min, [&] { return agent.caught_up() && all[0].members().size() == 4; }));
}

}  // namespace churn::members_test
