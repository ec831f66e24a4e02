// SPDX-License-Identifier: BSL-1.0
//
// The status of a server is not clean while its disk lacks data that a partner has shown.

#include "tests/spaces/one_server.hpp"

namespace spaces_test::follower_status_test {

bool is_clean(const server_machine& at) {
  const spaces::server_stats status = at.core->stats();
  return status.partners != 0 && status.comparing == 0 && status.outages.empty();
}

/// A server at which the space "list" is awake, and a partner that sends only what the test tells it to.
struct scripted_partner : one_server {
  scripted_partner() {
    ann.add("milk");
    REQUIRE(ann.sync());
    partner.send(spaces::follow{"", all.token_for({"server", "*", right::admin})});
    all.run(1s);
    partner.send(spaces::listed{});
    send(gossip::digest{.hash = ann.engine->versions().hash()});
    all.run(1s);
    REQUIRE(is_clean(server));
  }
  void send(const auto& body) { partner.send(spaces::relayed{"list", frame_of({7}, body)}); }
  /// The partner is never silent meanwhile, which would show in the status, too.
  bool becomes_clean(duration most) {
    for (const instant end = all.now + most; all.now < end;) {
      partner.send(spaces::probe());
      if (all.run(1s, [&] { return is_clean(server); })) return true;
    }
    return false;
  }

  const gossip::exchange update = real_update();
  device& ann = joined();
  raw_end partner{all, server};
};

TEST_CASE_METHOD(one_server, "a follower that cannot read a space says so, and copies it later") {
  joined().add("milk");
  all.run(1s), sleep();
  server_machine& second = all.add_server();
  second.disk.unreadable = "list";
  second.follow(server);
  CHECK_FALSE(all.run(5min, [&] { return is_clean(second); }));
  CHECK(second.logged.size() < 10);

  second.disk.unreadable = "*";
  REQUIRE(all.run(2min, [&] { return is_clean(second); }));
  CHECK(second.stored_items("list") == strings{"milk"});
  CHECK(second.core->stats().ready);
}

TEST_CASE_METHOD(one_server, "a follower without memory for a space that its partner has in use says so") {
  server_machine& second = all.add_server({.memory_bytes = 1});  // one space always fits
  second.follow(server);
  device& bob = all.add_device({"bob", "other"}, {second.name});
  REQUIRE(all.run(10s, [&] { return bob.engine->caught_up(); }));
  all.add_device({}, {server.name}).add("milk");
  for (int i = 0; i < 20; ++i) bob.count(1), all.run(500ms);
  REQUIRE(second.stored_items("list").empty());

  REQUIRE(all.run(1min, [&] { return is_clean(second); }));
  CHECK(second.stored_items("list") == strings{"milk"});
}

TEST_CASE_METHOD(scripted_partner,
                 "an earlier copy from a partner does not end a difference that it reports") {
  gossip::version_vector theirs = ann.engine->versions();
  theirs.raise(update.runs.at(0).origin, 1);
  partner.send(spaces::rested{"list", {theirs.hash()}});
  all.run(2 * all.latency);
  CHECK_FALSE(becomes_clean(2min));

  send(update);
  REQUIRE(becomes_clean(5s));
  CHECK(server.stored_items("list") == strings{"forged", "milk"});
}

TEST_CASE_METHOD(scripted_partner, "a space does not sleep while it lacks updates that a partner has shown") {
  send(gossip::full_vector{.wishes = static_cast<std::uint8_t>(gossip::wish::request),
                           .entries = {{update.runs.at(0).origin, 1}}});
  all.run(2 * all.latency);
  CHECK_FALSE(becomes_clean(2min));

  send(update);
  REQUIRE(becomes_clean(5s));
  CHECK(server.stored_items("list") == strings{"forged", "milk"});
  sleep();
}

TEST_CASE_METHOD(one_server,
                 "a follower finishes with the spaces that go to sleep while their list is read") {
  constexpr int count = 60;
  server_machine& second = all.add_server();
  second.follow(server);
  for (int i = 0; i < count; ++i)
    all.add_device({"ann", fmt::format("list/{}", i)}, {server.name}).add("milk"), all.run(200ms);
  second.stop();
  REQUIRE(all.run(1min, [&] { return stats().loaded <= count; }));
  all.work_time = 2s;  // so several spaces go to sleep between the reading of a page and its sending
  second.start();
  CHECK(all.run(5min, [&] { return is_clean(second) && second.core->stats().loaded == 1; }));
}

TEST_CASE_METHOD(one_server,
                 "a follower is catching up until its disk has what it has missed, and no longer") {
  server_machine& second = all.add_server();
  const auto has_caught_up = [&] { return second.core->stats().catching_up == 0; };
  second.follow(server);
  device& ann = joined();
  ann.add("milk");
  REQUIRE(all.run(10s, [&] { return has_caught_up() && second.stored_items("list") == strings{"milk"}; }));
  second.stop();
  ann.add("eggs");
  REQUIRE(ann.sync());
  if (GENERATE(false, true)) sleep();
  second.start();
  second.disk_hangs = true;
  CHECK_FALSE(has_caught_up());
  CHECK_FALSE(all.run(5s, has_caught_up));
  second.disk_hangs = false;
  REQUIRE(all.run(10s, has_caught_up));
  CHECK(second.stored_items("list") == strings{"eggs", "milk"});

  for (int i = 0; i < 20; ++i) {
    ann.count(1);
    CHECK_FALSE(all.run(100ms, [&] { return !has_caught_up(); }));
  }
}

TEST_CASE_METHOD(one_server,
                 "a follower is also catching up after an outage that its connection has survived") {
  server_machine& second = all.add_server();
  const auto has_caught_up = [&] { return second.core->stats().catching_up == 0; };
  second.follow(server);
  device& ann = joined();
  REQUIRE(all.run(10s, has_caught_up));
  all.pause(all.connections_of(second).front(), second, all.now + 20s);
  second.byte_time = duration(1s) / 20'000;
  all.run(5s);
  for (std::size_t i = 0; i < 100; ++i) ann.add(item(i, 2000)), all.run(100ms);
  REQUIRE(ann.sync());
  REQUIRE(all.run(2min, has_caught_up));
  CHECK(second.stored_items("list").size() == 100);
}

}  // namespace spaces_test::follower_status_test
