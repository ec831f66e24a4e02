// SPDX-License-Identifier: BSL-1.0
//
// A server that is new, or has lost records.

#include "tests/spaces/one_server.hpp"

namespace spaces_test::missing_data_test {

struct with_list : one_server {
  with_list() {
    ann.add("milk");
    REQUIRE(ann.sync());
    all.run(1s);
    ann.crash();
    sleep();
  }
  server_machine& add_follower(const std::string& prefix = "") {
    server_machine& made = all.add_server();
    made.follow(server, prefix);
    made.crash();
    made.start();
    return made;
  }
  bool catches_up(device& at, duration most = 30s) {
    return all.run(most, [&] { return at.engine->caught_up(); });
  }
  void damage() {
    server.stop();
    for (auto& [key, value] : server.disk.all.at("list").records) {
      if (key.front() != '1') value.clear();  // all but the version vector
    }
    server.start();
  }

  device& ann = joined();
};

TEST_CASE_METHOD(with_list, "a new follower admits no client before it has the space and the revocations") {
  const std::string revoked = all.token_for({"eve"});
  server.core->revoke("eve", all.now);
  server.stop();
  server_machine& second = add_follower(GENERATE("", "li"));
  const bool mutual = GENERATE(false, true);
  device &bob = all.add_device({"bob"}, {second.name}), &eve = all.add_device({"eve"}, {second.name});
  eve.fixed_token = revoked;
  CHECK_FALSE(catches_up(bob));
  CHECK_FALSE(second.core->stats().ready);
  server.start();
  if (mutual) server.follow(second);
  REQUIRE(all.run(10s, [&] { return second.core->stats().ready; }));
  CHECK_THROWS_AS(second.core->check(second.options.authorize(revoked, "list")), spaces::refusal);
  REQUIRE(catches_up(bob));
  CHECK(bob.items() == strings{"milk"});

  server.crash();
  second.stop();
  second.start();
  CHECK(catches_up(all.add_device({"cat"}, {second.name})));
}

TEST_CASE_METHOD(with_list, "a follower that restarts during its first copy is still new") {
  for (int i = 0; i < 1100; ++i) {  // more than a page
    const std::string name = fmt::format("a/{}", i);
    (server.disk.all[name] = server.disk.all.at("list")).about.name = name;
  }
  all.latency = 200ms;
  server_machine& second = add_follower();
  REQUIRE(all.run(10s, [&] { return second.disk.all.size() > 5; }));
  server.crash();
  second.crash();
  second.start();
  CHECK_THROWS_AS(second.core->require_copied("list"), spaces::refusal);
  server.start();
  REQUIRE(all.run(2min,
                  [&] { return second.core->stats().partners == 1 && second.core->stats().comparing == 0; }));
  CHECK(second.stored_items("list") == strings{"milk"});
  CHECK(second.core->stats().loads <= 1102);
}

TEST_CASE_METHOD(with_list, "a space may differ until the disk has it") {
  server_machine& second = add_follower();
  second.disk_hangs = true;
  all.run(1min);
  CHECK(second.core->stats().comparing != 0);
}

TEST_CASE_METHOD(one_server, "a space may differ until the disk has an update that a partner has pushed") {
  server_machine& second = all.add_server();
  second.follow(server);
  all.run(5s);
  second.disk_hangs = GENERATE(false, true);  // before the space exists
  device& ann = joined();
  ann.add("milk");
  all.run(GENERATE(1ms, 500ms, 5000ms));
  second.disk_hangs = true;
  ann.add("eggs");
  all.run(5s);
  CHECK(second.core->stats().comparing != 0);
  second.disk_hangs = false;
  REQUIRE(all.run(5s, [&] { return second.core->stats().comparing == 0; }));
  CHECK(second.stored_items("list") == strings{"eggs", "milk"});
}

TEST_CASE_METHOD(with_list, "a new follower admits nobody to a moved space whose mark is in a later page") {
  for (int i = 0; i < 1100; ++i) {
    const std::string name = fmt::format("b/{}", i);
    (server.disk.all[name] = server.disk.all.at("list")).about.name = name;
  }
  server.core->erase_moved("a", all.now);
  server.serve();
  all.latency = 200ms;
  server_machine& second = add_follower();
  REQUIRE(all.run(10s, [&] { return second.disk.all.size() > 5; }));
  REQUIRE_FALSE(second.core->is_moved("a"));
  CHECK_THROWS_AS(second.core->require_copied("a"), spaces::refusal);
  REQUIRE(all.run(5min, [&] { return second.core->stats().ready; }));
  CHECK(second.core->is_moved("a"));
}

TEST_CASE_METHOD(with_list, "a new follower is ready only when its disk has the spaces") {
  all.disk_time = GENERATE(2ms, 500ms);
  server_machine& second = add_follower();
  REQUIRE(all.run(1min, [&] { return second.core->stats().ready; }));
  CHECK(second.stored_items("list") == strings{"milk"});
}

TEST_CASE_METHOD(with_list, "a new follower whose status is clean needs no partner after a power failure") {
  all.disk_time = GENERATE(2ms, 500ms);
  server_machine& second = add_follower();
  REQUIRE(all.run(1min,
                  [&] { return second.core->stats().partners == 1 && second.core->stats().comparing == 0; }));
  server.crash(), second.crash(), second.start();
  CHECK(second.core->stats().ready);
  CHECK(catches_up(all.add_device({.user = "bob"}, {second.name})));
}

TEST_CASE_METHOD(with_list, "nobody catches up with a damaged space") {
  damage();
  device& bob = all.add_device({"bob"});
  CHECK_FALSE(catches_up(bob, 2min));
  server.crash();
  server.start();
  CHECK_FALSE(catches_up(bob));
  CHECK(has_problem(bob, "is damaged"));
  CHECK(stats().damaged == std::vector<std::string>{"list"});
  SECTION("until a client with a copy connects") {
    ann.start();
    REQUIRE(catches_up(bob));
    CHECK(bob.items() == strings{"milk"});
    all.run(1s);
    CHECK_FALSE(server.core->copy_of("list", all.now)()->is_damaged());
  }
  SECTION("until the operator accepts it, whatever a new follower says") {
    server_machine& second = add_follower();
    CHECK_FALSE(catches_up(bob));
    CHECK((second.core->stats().ready && second.core->stats().damaged.size() == 1));
    server.core->accept_damage("list", all.now);
    server.serve();
    CHECK(catches_up(bob));
    CHECK(all.run(2min, [&] { return second.core->stats().damaged.empty(); }));
  }
  CHECK(stats().damaged.empty());
  CHECK(bob.problem().empty());
}

TEST_CASE_METHOD(with_list, "an old copy does not end the damage") {
  device& bob = joined({"bob"});
  bob.add("tea");
  REQUIRE(bob.sync());
  bob.crash();
  damage();
  ann.start();
  CHECK_FALSE(catches_up(ann));
  bob.start();
  REQUIRE(catches_up(ann));
  CHECK(ann.items() == strings{"milk", "tea"});
}

TEST_CASE_METHOD(with_list, "the follower of a new follower waits, unless the two follow each other") {
  server.stop();
  server_machine &second = add_follower(), &third = add_follower();
  third.follow(second);
  CHECK_FALSE(all.run(1min, [&] { return third.core->stats().ready; }));
  const bool mutual = GENERATE(false, true);
  mutual ? second.follow(third) : server.start();
  REQUIRE(all.run(20s, [&] { return second.core->stats().ready && third.core->stats().ready; }));
  all.run(1s);
  CHECK(third.disk.all.contains("list") != mutual);
}

TEST_CASE_METHOD(with_list, "a partner repairs a damaged space, or else takes its clients") {
  server_machine& second = add_follower();
  all.run(2min);
  const bool apart = GENERATE(false, true);
  if (apart) second.stop_following();
  damage();
  device& bob = apart ? all.add_device({"bob"}) : all.add_device({"bob"}, {server.name});
  REQUIRE(catches_up(bob));
  CHECK(bob.items() == strings{"milk"});
}

TEST_CASE_METHOD(with_list, "a partner that was away does not end the damage") {
  server_machine& second = add_follower();
  REQUIRE(all.run(10s, [&] { return second.core->stats().ready; }));
  second.stop();
  ann.start(), ann.add("tea");
  REQUIRE(ann.sync());
  all.run(1s), ann.crash(), sleep();
  damage();
  if (GENERATE(false, true)) {  // a second damage, before the first one is repaired
    server.core->repair("list", all.now), server.serve(), all.run(1s);
    server.stop();
    server.disk.all.at("list").records["8"].clear();
    server.start();
  }
  second.start();
  device& bob = all.add_device({"bob"}, {server.name});
  CHECK_FALSE(catches_up(bob, 1min));
  CHECK(server.core->stats().damaged.size() == 1);
}

TEST_CASE_METHOD(with_list, "a client waits until a restored server has what it has got from others") {
  const auto backup = server.disk.all;
  ann.start();
  for (std::size_t i = 0; i < 60; ++i) ann.add(item(i, 10'000));
  REQUIRE(ann.sync(1min));
  ann.crash();
  device& bob = joined({"bob"});
  all.run(1s), bob.crash();
  server.stop(), server.disk.all = backup, server.start();
  all.latency = 50ms;
  bob.start();
  SECTION("at once") { REQUIRE_FALSE(bob.engine->caught_up()); }
  SECTION("after it has caught up") { REQUIRE(catches_up(bob)); }
  SECTION("only while it may write") {
    const auto give = [&](right access) { bob.token.access = access, bob.link->renew_token(all.now); };
    REQUIRE(catches_up(bob));
    give(right::read);
    REQUIRE(all.run(10s, [&] { return bob.engine->ban() != gossip::write_ban::none; }));
    CHECK(bob.sync(1min));
    give(right::write);
    REQUIRE(all.run(10s, [&] { return bob.engine->ban() == gossip::write_ban::none; }));
  }
  bob.add("tea");
  REQUIRE(bob.sync(1min));
  bob.crash(), server.crash(), server.start();
  CHECK(server.stored_items("list").size() == 62);
}

TEST_CASE_METHOD(with_list, "the status names a limited number of damaged spaces") {
  damage();
  for (int i = 0; i < 110; ++i) {
    const std::string name = fmt::format("a/{}", i);
    (server.disk.all[name] = server.disk.all.at("list")).about.name = name;
    server.core->repair(name, all.now);
  }
  all.run(1s);
  CHECK(stats().damaged.size() == 100);
}

TEST_CASE_METHOD(one_server, "a client that is gone between a write and its erasure leaves no gap") {
  device &ann = joined(), &bob = joined({"bob"});
  bob.add("milk");
  REQUIRE(shows(ann, {"milk"}));
  ann.link->set_online(false, all.now);
  ann.engine->erase("items", all.now), ann.serve(), all.run(1s);
  ann.crash(), ann.start();
  ann.link->set_online(false, all.now);
  ann.add("tea"), all.run(1s);
  const replica_id origin = ann.engine->self().id();
  forge(bob, bob.engine->self().id(),
        gossip::exchange{
            .runs = {{origin, 1, {*ann.engine->log().find(origin, 1)}}}, .request = {}, .missing = {}});
  all.run(10s);
  CHECK(bob.engine->health(all.now).empty());
  sleep();
  CHECK(stats().loaded == 1);
  ann.link->set_online(true, all.now), ann.serve();
  CHECK(shows(bob, {"tea"}));
}

}  // namespace spaces_test::missing_data_test
