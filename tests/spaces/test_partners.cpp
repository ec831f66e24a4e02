// SPDX-License-Identifier: BSL-1.0
//
// Two servers.

#include "tests/spaces/one_server.hpp"

namespace spaces_test::partners_test {

TEST_CASE_METHOD(one_server,
                 "a deletion and a revocation reach the clients of both servers within a second") {
  server_machine& second = all.add_server();
  second.follow(server);
  device &ann = all.add_device({}, {server.name}), &bob = all.add_device({"bob"}, {second.name});
  bob.fixed_token = all.token_for(bob.token);
  ann.add("milk");
  REQUIRE(shows(bob, {"milk"}));
  second.stop();
  const auto backup = second.disk.all;
  second.start();
  REQUIRE(all.run(10s, [&] { return bob.link->is_admitted(); }));
  server.core->revoke("bob", all.now), server.serve();
  CHECK(has_problem(bob, "revoked", 1s));
  bob.fixed_token.reset();
  CHECK(all.run(2min, [&] { return bob.link->is_admitted(); }));

  second.core->erase("list", all.now), second.serve();
  CHECK(
      all.run(1s, [&] { return ann.had(event_kind::space_deleted) && bob.had(event_kind::space_deleted); }));
  CHECK((ann.items().empty() && bob.items().empty()));
  CHECK_THROWS_AS(ann.add("tea"), gossip::access_error);
  second.crash(), second.disk.all = backup, second.start();
  all.run(10s);
  CHECK((!server.disk.all.contains("list") && !second.disk.all.contains("list")));
  for (const auto& [key, value] : ann.disk->records())
    CHECK(std::string(reinterpret_cast<const char*>(value.data()), value.size()).find("milk") ==
          std::string::npos);
}

TEST_CASE_METHOD(
    one_server, "a new server copies the sleeping spaces with its prefix, and later only those that differ") {
  device& ann = joined({"ann", "list/0"});
  ann.add("milk");
  REQUIRE(ann.sync());
  ann.crash();
  sleep();
  const std::size_t count = 1100;  // more than a page
  for (std::size_t i = 1; i <= count; ++i) {
    const std::string name = i == count ? "other" : fmt::format("list/{}", i);
    (server.disk.all[name] = server.disk.all.at("list/0")).about.name = name;
  }
  server_machine& second = all.add_server();
  second.follow(server, "list/");
  all.run(2min);
  CHECK(second.disk.all.size() == count);
  CHECK(second.core->stats().loaded == 1);
  CHECK(second.stored_items("list/999") == strings{"milk"});

  second.stop();
  ann.start(), ann.add("tea");
  REQUIRE(ann.sync());
  sleep();
  second.start();
  all.run(2min);
  CHECK(second.stored_items("list/0") == strings{"milk", "tea"});
  CHECK(second.core->stats().loads == 2);
}

TEST_CASE_METHOD(one_server,
                 "a partner that has missed all frames of a space learns of it when it goes to sleep") {
  raw_end partner(all, server);
  partner.send(spaces::follow{"", all.token_for({"server", "*", right::admin})});
  device& ann = joined();
  ann.add("milk");
  REQUIRE(ann.sync());
  sleep();
  CHECK(partner.all_of<spaces::rested>().at(0).with.vector == ann.engine->versions().hash());
}

TEST_CASE_METHOD(one_server,
                 "a client continues at the next server within three seconds, also after a loss of power") {
  server_machine& second = all.add_server();
  second.follow(server);
  device& ann = joined();
  server.crash(GENERATE(false, true));
  ann.add("milk");
  CHECK(ann.sync(3s));
  CHECK(second.stored_items("list") == strings{"milk"});
}

TEST_CASE_METHOD(
    one_server,
    "a partner shares no deleted space and none without its prefix, and only while its token counts") {
  const bytes update = frame_of({7}, real_update());
  server.core->erase("list/deleted", all.now), server.serve();
  raw_end partner(all, server);
  partner.send(spaces::follow{"list/", all.token_for({"server", "*", right::admin, 20s})});
  REQUIRE(all.run(1s, [&] { return stats().partners == 1; }));
  for (const char* const space : {"list/1", "list/deleted", "other"})
    partner.send(spaces::relayed{space, update});
  joined({"ann", "secret"}).add("milk");
  all.run(5s);
  CHECK(server.stored_items("list/1") == strings{"forged"});
  CHECK((!server.disk.all.contains("list/deleted") && !server.disk.all.contains("other")));
  for (const auto& each : partner.all_of<spaces::relayed>())
    CHECK((each.space == "list/1" || each.space == "hearsay.server"));

  const bool revoked = GENERATE(false, true);
  if (revoked) server.core->revoke("server", all.now), server.serve();
  CHECK(all.run(revoked ? 1s : 16s, [&] { return partner.closed; }));
}

bool is_revoked(const server_machine& at, const std::string& user, std::uint64_t issued) try {
  const std::chrono::system_clock::time_point time{std::chrono::milliseconds(issued)};
  at.core->check({user, right::write, time, time + 24h});
  return false;
} catch (const spaces::refusal&) {
  return true;
}

TEST_CASE_METHOD(one_server, "partners share all revocations, but only the deletions within their prefix") {
  server_machine& second = all.add_server();
  all.run(2s);  // an empty engine makes no round in the first seconds of its clock
  const bool follower_deletes = GENERATE(false, true);
  server_machine& from = follower_deletes ? second : server;
  server_machine& to = follower_deletes ? server : second;
  const std::uint64_t issued = all.wall();
  for (const std::string when : {"before", "meanwhile"}) {
    CAPTURE(follower_deletes, when);
    from.core->erase("other/" + when, all.now);
    from.core->erase("here/" + when, all.now);
    from.core->revoke(when, all.now);
    from.serve();
    if (when == "before") second.follow(server, "h");  // the name of the registry has this prefix, too
    REQUIRE(all.run(10s, [&] { return stats().partners == 1; }));
    CHECK(all.run(1s, [&] { return to.core->is_erased("here/" + when) && is_revoked(to, when, issued); }));
    all.run(1min);
    CHECK_FALSE(to.core->is_erased("other/" + when));
  }
}

TEST_CASE_METHOD(one_server, "a partner applies a revocation at once, whatever the two clocks say") {
  server_machine& second = all.add_server();
  second.follow(server, GENERATE("", "h"));
  REQUIRE(all.run(10s, [&] { return stats().partners == 1; }));
  (GENERATE(false, true) ? second : server).clock_error = GENERATE(-300'000, 300'000, 3'600'000);
  const std::uint64_t issued = all.wall() - 600'000;
  for (const std::string user : {"with the wrong clock", "with the right one"}) {
    server.core->revoke(user, all.now), server.serve();
    CHECK(all.run(5s, [&] { return is_revoked(second, user, issued); }));
    server.clock_error = second.clock_error = 0;
  }
}

TEST_CASE_METHOD(one_server,
                 "a partner that restarts keeps a revocation from a clock that is ahead of its own") {
  server_machine& second = all.add_server();
  second.follow(server, "");
  REQUIRE(all.run(10s, [&] { return stats().partners == 1; }));
  second.clock_error = -3'600'000;
  const std::uint64_t issued = all.wall();
  server.core->revoke("eve", all.now), server.serve();
  all.run(5s);
  server.crash();
  second.crash(), second.start();
  CHECK(all.run(1s, [&] { return is_revoked(second, "eve", issued); }));
}

TEST_CASE_METHOD(one_server, "a space that is held for a move takes no writes for 30 s") {
  device& ann = joined();
  server.core->hold("list", all.now);
  server.serve();
  ann.add("milk");
  CHECK_FALSE(ann.sync(29s));
  CHECK(ann.sync(1min));
}

TEST_CASE_METHOD(one_server, "a space that has moved survives a late client, and a later partner") {
  device& ann = joined();
  ann.add("milk");
  REQUIRE(ann.sync());
  server_machine& second = all.add_server();
  second.follow(server, "list");
  REQUIRE(
      all.run(10s, [&] { return second.disk.all.contains("list") && second.core->stats().comparing == 0; }));
  second.stop();
  second.stop_following();
  second.start();

  server.core->erase_moved("list", all.now);
  server.serve();
  ann.add("eggs");
  if (GENERATE(false, true)) all.run(1s), server.crash(), server.start();
  CHECK_FALSE(ann.sync(1min));
  CHECK(has_problem(ann, "has moved"));
  CHECK(ann.items() == strings{"eggs", "milk"});
  CHECK_FALSE(server.disk.all.contains("list"));

  second.follow(server, "h");  // the names of the marks have this prefix, too
  second.stop();
  second.start();
  all.run(10s);
  CHECK_FALSE(second.core->is_moved("list"));
  second.stop();
  second.stop_following();
  second.start();

  server_machine& third = all.add_server();
  third.follow(server);
  third.stop();
  third.start();
  REQUIRE(all.run(10s, [&] { return third.core->stats().ready; }));
  CHECK(third.core->is_moved("list"));

  second.follow(server);
  REQUIRE(all.run(1min, [&] { return !server.core->is_moved("list"); }));
  CHECK(server.stored_items("list").contains("milk"));
  CHECK(all.run(2min, [&] { return second.stored_items("list") == strings{"eggs", "milk"}; }));
  server.stop();
  server.start();
  CHECK_FALSE(server.core->is_moved("list"));
}

TEST_CASE_METHOD(one_server,
                 "a ring of partners keeps the later revocation, and a new connection writes nothing") {
  server_machine& second = all.add_server();
  server_machine& third = all.add_server();
  server.core->revoke("eve", all.now);
  server.core->erase("a/1", all.now);
  server.serve();
  all.run(10s);
  const std::uint64_t issued = all.wall();
  second.core->revoke("eve", all.now);
  second.serve();
  second.follow(server, "a/");
  third.follow(second);
  server.follow(third, "b/");
  all.run(1min);
  for (server_machine& each : all.servers) {
    CHECK(each.core->is_erased("a/1"));
    CHECK(is_revoked(each, "eve", issued));
  }
  const auto batches = [&] {
    auto records = server.disk.all.at("hearsay.server").records;
    std::erase_if(records, [](const auto& each) { return !each.first.starts_with('4'); });
    return records.size();
  };
  const std::size_t before = batches();
  for (const std::uint64_t each : all.connections_of(server)) all.cut(each);
  all.run(1min);
  CHECK(stats().partners == 2);
  CHECK(batches() == before);
}

TEST_CASE_METHOD(one_server,
                 "two servers that follow each other continue on one connection if the other ends") {
  server_machine& second = all.add_server();
  second.follow(server), server.follow(second);
  device& ann = all.add_device({}, {server.name});
  ann.add("milk"), all.run(5s);
  server.core->revoke("bob", all.now), server.serve();  // so that both registries have sent frames
  all.run(10s);
  const bool first_ends = GENERATE(false, true);
  const bool source_notices = GENERATE(false, true);
  CAPTURE(first_ends, source_notices);
  (first_ends ? second : server).stop_following();
  const std::uint64_t ended = all.connections_of(second).at(first_ends ? 0 : 1);
  all.close(ended, second, source_notices ? 0s : 1min), second.on_close(ended);
  all.run(5s);
  REQUIRE(stats().partners == (source_notices ? 1 : 2));

  const std::uint64_t issued = all.wall();
  server.core->revoke("eve", all.now), server.serve();
  ann.add("tea");
  all.run(5s);
  CHECK(is_revoked(second, "eve", issued));
  CHECK(second.stored_items("list") == strings{"milk", "tea"});
}

}  // namespace spaces_test::partners_test
