// SPDX-License-Identifier: BSL-1.0
//
// Wrong clocks of clients and servers.

#include <set>

#include <hearsay/crdt/lww_map.hpp>

#include "tests/spaces/one_server.hpp"

namespace spaces_test::time_test {

constexpr std::int64_t minute = 60'000, day = 1440 * minute;

struct clocks : one_server {
  void connect() {
    REQUIRE(all.run(1min, [&] { return ann.link->is_admitted(); }));
  }
  void restart() { ann.crash(), ann.start(), connect(); }
  /// Revokes Ann at a server whose clock is wrong for that moment. Only a new token may get her in again.
  void check_revocation(std::int64_t error) {
    server.clock_error = error;
    server.core->revoke("ann", all.now), server.serve();
    CHECK(stats().channels == 0);
    server.clock_error = 0;
    all.run(5min);
    CHECK(stats().channels == 0);
    ann.fixed_token = all.token_for(ann.token);
    restart();
  }
  bool is_right() const {
    return std::abs(static_cast<std::int64_t>(ann.engine->self().time().wall() - all.wall())) < 100;
  }

  device& ann = all.add_device({.valid = 96h});
};

TEST_CASE_METHOD(clocks, "a client takes the time of its server, and keeps it when its own clock is set") {
  ann.clock_error = GENERATE(-day, -minute, 10 * minute, day);
  restart();
  CHECK((is_right() && ann.had(event_kind::clock_corrected)));
  SECTION("to the right time, while it is offline") {
    ann.link->set_online(false, all.now);
    ann.clock_error = 0;
    for (int second = 0; second < 120; ++second) {
      all.run(1s);
      REQUIRE(is_right());
    }
  }
  SECTION("to another wrong time") {
    ann.clock_error = 2 * day;
    all.run(70s);
    CHECK(is_right());
  }
}

TEST_CASE_METHOD(clocks, "an old token corrects a client by whose clock it would not be valid") {
  ann.fixed_token = all.token_for({.valid = 2h});
  all.run(1h);
  ann.clock_error = GENERATE(-day, day);
  restart();
  CHECK(is_right());
}

TEST_CASE_METHOD(clocks, "a client with an old token keeps the time of its server when its own clock jumps") {
  ann.fixed_token = all.token_for(ann.token);
  all.run(48h);
  restart();
  ann.clock_error = GENERATE(-day, day);
  all.run(70s);
  CHECK(is_right());
  ann.clock_error = 0;
  all.run(70s);
  CHECK(is_right());
}

TEST_CASE_METHOD(clocks, "a client does not take the time of a wrong server") {
  if (GENERATE(false, true))
    ann.fixed_token = all.token_for(ann.token), ann.crash(), all.run(48h), ann.start();
  server.clock_error = GENERATE(-day, -minute / 2, minute / 2, day);
  restart();
  CHECK(is_right());
}

TEST_CASE_METHOD(clocks, "a client that has followed a wrong server and backend follows their correction") {
  server.clock_error = GENERATE(-day, day);
  ann.clock_error = GENERATE(0, -5'000);
  ann.fixed_token =
      fmt::format("ann list {} {} {} 0", static_cast<int>(right::write),
                  all.wall() + static_cast<std::uint64_t>(server.clock_error), all.wall() + 2 * day);
  restart();
  REQUIRE_FALSE(is_right());
  server.clock_error = 0;
  all.run(25s);
  CHECK(is_right());
}

/// Bob has set a price while all clocks were right.
struct priced : clocks {
  priced() {
    ann.crash();
    put(bob, "old");
    bob.crash();
  }
  auto prices(device& at) { return at.engine->open<hearsay::lww_map<int, std::string>>("prices", all.now); }
  std::string price(device& at) {
    return prices(at)->read([](const auto& map) { return map.contains(0) ? *map.get(0) : std::string(); });
  }
  void put(device& at, const std::string& value) {
    at.engine->update(
        prices(at), [&](auto& map, auto& me) { map.put(me, 0, value); }, all.now);
    REQUIRE(at.sync(1min));
  }
  /// Starts a device whose clock and token have this error. Returns its price when it has caught up.
  std::string start(device& at, std::int64_t error) {
    at.clock_error = error;
    const std::uint64_t time = all.wall() + static_cast<std::uint64_t>(error);
    at.fixed_token = fmt::format("{} list {} {} {} 0", at.token.user, static_cast<int>(right::write), time,
                                 time + 2 * day);
    at.crash(), at.start(), prices(at);
    REQUIRE(all.run(1min, [&] { return at.engine->caught_up(); }));
    return price(at);
  }
  void set_server(std::int64_t error, bool restarts) {
    server.clock_error = error;
    if (restarts) server.crash(), server.start();
    all.run(restarts ? 1s : 70s);
  }

  device& bob = joined({"bob"});
};

TEST_CASE_METHOD(priced,
                 "a client shows the writes of a server whose clock is set back, and overwrites them") {
  set_server(GENERATE(-day, -5 * minute), GENERATE(false, true));
  if (GENERATE(false, true)) {  // as a server does whose connection is full
    ann.loses = [left = 1](const spaces::message& each) mutable {
      return std::holds_alternative<spaces::carried>(each) && left-- > 0;
    };
  }
  CHECK(start(ann, server.clock_error) == "old");
  put(ann, "new");
  ann.crash();
  set_server(0, true);
  CHECK(start(bob, 0) == "new");
}

TEST_CASE_METHOD(priced, "clients and partners show the writes of a server whose clock was ahead") {
  REQUIRE(start(ann, 0) == "old");
  set_server(day, true);
  start(bob, day), put(bob, "new"), bob.crash();
  // With her right clock, Ann sets that write aside.
  ann.fixed_token = all.token_for({.valid = 96h});
  ann.crash(), ann.start(), prices(ann), all.run(5s);
  REQUIRE((ann.had(event_kind::future_stamp) && price(ann) == "old"));
  ann.crash();
  set_server(0, GENERATE(false, true));
  if (GENERATE(false, true)) sleep();
  CHECK(start(ann, 0) == "new");

  server_machine& second = all.add_server();
  second.follow(server);
  all.run(1min);
  server.crash(), second.crash(), second.start();
  device& carol = all.add_device({"carol"});
  carol.servers = {second.name};
  CHECK(start(carol, 0) == "new");
}

TEST_CASE_METHOD(priced,
                 "one client with a fast clock takes neither its server nor other clients to the future") {
  if (GENERATE(false, true)) set_server(-5 * minute, true);
  bob.start();
  bob.link->set_online(false, all.now);
  bob.engine->self().time().correct(day);
  bob.engine->update(
      prices(bob), [](auto& map, auto& me) { map.put(me, 0, "early"); }, all.now);
  bob.serve(), all.run(1s);
  start(bob, server.clock_error);
  REQUIRE(bob.sync());
  CHECK(start(ann, server.clock_error) == "old");
}

TEST_CASE_METHOD(priced,
                 "a client that takes a later time catches up with the updates that it had set aside") {
  ann.clock_error = -day;
  // By her clock, this token is a minute old. So she keeps her time.
  ann.fixed_token = fmt::format("ann list {} {} {} 0", static_cast<int>(right::write),
                                all.wall() - day - minute, all.wall() + day);
  ann.start(), prices(ann), all.run(5s);
  REQUIRE((ann.had(event_kind::future_stamp) && price(ann).empty()));
  ann.fixed_token.reset();
  ann.crash(), ann.start(), prices(ann);
  REQUIRE(all.run(1min, [&] { return ann.engine->caught_up(); }));
  CHECK(price(ann) == "old");
}

TEST_CASE_METHOD(priced, "a client that stays connected learns what its corrected server has accepted") {
  ann.fixed_token = all.token_for({.valid = 96h});
  all.run(1h);
  ann.start(), prices(ann), all.run(5s);
  set_server(day, false);
  start(bob, day), put(bob, "new"), bob.crash();
  sleep();
  REQUIRE(price(ann) == "old");
  set_server(0, false);
  CHECK(all.run(2min, [&] { return price(ann) == "new"; }));
}

TEST_CASE_METHOD(priced, "a client with a fast clock that keeps writing takes no other one to its time") {
  REQUIRE(start(ann, 0) == "old");
  bob.fixed_token = all.token_for({"bob"});
  all.run(20min);  // so the token does not correct him
  bob.clock_error = 5 * minute;
  bob.start();
  constexpr int count = 720, per_minute = 120;
  for (int i = 0; i < count; ++i, all.run(500ms)) {
    bob.engine->update(
        prices(bob), [&](auto& map, auto& me) { map.put(me, 0, std::to_string(i)); }, all.now);
    bob.serve();
  }
  CHECK(std::stoi(price(ann)) < count - 3 * per_minute);
}

TEST_CASE_METHOD(priced, "a space that nobody has written to keeps no trace of a fast clock of its server") {
  ann.fixed_token = all.token_for({.valid = 96h});
  ann.start();
  set_server(day, false);
  ann.crash(), ann.start(), all.run(5s);
  set_server(0, false);
  ann.crash(), ann.start(), all.run(5s);
  CHECK(frames_in(ann, gossip::kind::hello) == 0);
  CHECK(server.logged == std::vector<std::string>());
}

TEST_CASE_METHOD(clocks, "a jump of the server's clock neither moves nor disconnects a client") {
  ann.clock_error = GENERATE(0, -minute, 10 * minute);
  restart();
  server.clock_error = GENERATE(-day, -minute, 5 * day);  // a late pulse looks like the second one
  all.run(5min);
  CHECK((is_right() && ann.link->is_admitted()));
}

TEST_CASE_METHOD(clocks, "a pulse confirms no jump of a clock that a client shares with its server") {
  connect();
  ann.clock_error = server.clock_error = day;
  CHECK_FALSE(all.run(50s, [&] { return !is_right(); }));
}

TEST_CASE_METHOD(clocks, "a slow answer does not move the clock of a client") {
  all.latency = 3s;
  restart();
  CHECK(is_right());
}

TEST_CASE_METHOD(one_server, "a pulse that has waited long does not look like a wrong clock of a partner") {
  server_machine& second = all.add_server();
  second.follow(server);
  all.run(1s);
  all.latency = 70s;
  CHECK_FALSE(all.run(10min, [&] { return server.core->followers_of("list").empty(); }));
}

TEST_CASE_METHOD(clocks, "after a revocation by a clock that was ahead, only new tokens get in") {
  ann.token.valid = 1h;
  ann.fixed_token = all.token_for(ann.token);
  connect();
  for (const std::int64_t error : {day, std::int64_t{0}}) check_revocation(error);
}

TEST_CASE_METHOD(one_server, "a clock that goes back admits no token that was valid at the revocation") {
  const std::chrono::system_clock::time_point now{std::chrono::milliseconds(all.wall())};
  server.core->revoke("eve", all.now);
  server.clock_error = -5 * minute;
  for (const auto age : {900s, 270s})
    CHECK_THROWS_AS(server.core->check({"eve", right::write, now - age, now - age + 12min}), spaces::refusal);
}

TEST_CASE_METHOD(clocks, "a revocation by a clock that was set back shuts its user out") {
  ann.fixed_token = all.token_for(ann.token);
  restart();
  check_revocation(GENERATE(-minute / 2, -day));
}

TEST_CASE_METHOD(one_server, "a revocation covers a known token when the largest lead is an hour old") {
  const auto token = [&](std::chrono::seconds ahead) {
    const std::chrono::system_clock::time_point now{std::chrono::milliseconds(all.wall())};
    return spaces::grant{"eve", right::write, now + ahead, now + 1h};
  };
  server.core->check(token(30s));
  all.run(1h - 10s);
  const spaces::grant known = token(29s);
  server.core->check(known);
  all.run(11s);
  server.core->revoke("eve", all.now);
  CHECK_THROWS_AS(server.core->check(known), spaces::refusal);
}

TEST_CASE_METHOD(one_server, "a new token of an administrator dates a revocation at a slow server") {
  const std::chrono::system_clock::time_point now{std::chrono::milliseconds(all.wall())};
  server.clock_error = -minute / 2;
  server.core->check({"backend", right::admin, now, now + 1h});
  server.core->revoke("eve", all.now);
  CHECK_THROWS_AS(server.core->check({"eve", right::write, now, now + 1h}), spaces::refusal);
  CHECK_NOTHROW(server.core->check({"eve", right::write, now + 1s, now + 1h}));
}

TEST_CASE_METHOD(one_server, "the tokens of one user do not move the revocation of another one") {
  const auto token = [&](const std::string& user, duration ahead) {
    const std::chrono::system_clock::time_point now{std::chrono::milliseconds(all.wall())};
    return spaces::grant{user, right::write, now + std::chrono::floor<std::chrono::seconds>(ahead), now + 1h};
  };
  server.core->check(token("eve", 50s));
  server.core->revoke("ann", all.now);
  CHECK_NOTHROW(server.core->check(token("ann", 1s)));
  server.core->check(token("bob", 40s));
  server.core->revoke("cleo", all.now);
  CHECK_THROWS_AS(server.core->check(token("cleo", 39s)), spaces::refusal);
}

// A server that knows counters, and a client that counts with a TTL before its clock jumps.
struct fast_counter {
  using counts = hearsay::common::counters;

  explicit fast_counter(gossip::duration sleep_after = spaces::server_limits().sleep_after) {
    all.make_object = [](const std::string& name, std::uint32_t, const hearsay::wire::limits& most) {
      return std::make_shared<gossip::replicated<counts>>(name, most);
    };
    server = &all.add_server();
    server->crash();
    server->options.limits.sleep_after = sleep_after;
    server->start();
  }
  void count_and_restart(device& at) {
    at.engine->update(
        at.engine->open<counts>("views", all.now),
        [](counts& views, hearsay::replica& me) { views.increment(me, "a", 1, me.time().after(1h)); },
        all.now);
    at.serve(), all.run(5s);
    at.crash();
    at.clock_error = day;
    at.start();
  }

  world all;
  server_machine* server = nullptr;
};

TEST_CASE_METHOD(fast_counter,
                 "entries that a fast clock has ended hold up neither that client nor its server") {
  device& ann = all.add_device({.access = GENERATE(right::write, right::read)});
  ann.link->set_online(false, all.now);
  count_and_restart(ann);
  // The server has to compare the objects.
  ann.on_received = [&](const spaces::message&) { ann.engine->hide_log(server->name); };
  all.run(10s);
  CHECK(ann.engine->caught_up());
  CHECK(ann.engine->objects().incomplete().empty());
  CHECK(server->core->copy_of("list", all.now)()->objects().incomplete().empty());
}

TEST_CASE_METHOD(fast_counter, "no space moves to a server whose clock is ahead, until it has all entries") {
  device& ann = all.add_device();
  count_and_restart(ann);
  ann.crash();
  server_machine& second = all.add_server();
  second.clock_error = day;
  second.follow(*server, "list");
  REQUIRE(all.run(1min,
                  [&] { return second.core->stats().partners == 1 && second.core->stats().comparing == 0; }));
  CHECK_THAT(second.core->stats().outages.at(0), Catch::Contains("s behind this server's"));
  all.run(GENERATE(1s, 600s));
  CHECK_THAT(server->core->stats().outages.at(0), Catch::Contains("s ahead of this server's"));
  CHECK(server->core->followers_of("list").empty());

  second.clock_error = 0;
  const auto checksum = [&](server_machine& at) {
    const auto copy = at.core->copy_of("list", all.now)();
    return copy->versions().hash() + copy->objects().incomplete().size();
  };
  REQUIRE(all.run(3min, [&] {
    return !server->core->followers_of("list").empty() && checksum(*server) == checksum(second);
  }));
  CHECK(second.core->stats().outages.empty());
  const auto copy = second.core->copy_of("list", all.now)();
  CHECK(copy->open<counts>("views", all.now)->read([](const counts& state) { return state.contains("a"); }));
}

TEST_CASE("a client completes an object, although each of its requests has to wake the space") {
  fast_counter scene(2s);
  world& all = scene.all;
  using counts = fast_counter::counts;
  device& ann = all.add_device();
  scene.count_and_restart(ann);
  const auto views = ann.engine->open<counts>("views", all.now);
  std::set lost{gossip::kind::offer, gossip::kind::chunk};  // without offers, no audit helps
  ann.loses = [&](const spaces::message& got) {
    const auto* const frame = std::get_if<spaces::carried>(&got);
    return frame != nullptr && lost.contains(gossip::kind{spaces::open_frame(frame->frame).value().kind});
  };
  ann.serve(), all.run(3min);  // the pauses between the requests grow longer than the space stays awake
  REQUIRE_FALSE(ann.engine->objects().incomplete().empty());
  lost.erase(gossip::kind::chunk);
  all.run(70s);
  CHECK(ann.engine->objects().incomplete().empty());
  CHECK(views->read([](const counts& state) { return state.contains("a"); }));
}

}  // namespace spaces_test::time_test
