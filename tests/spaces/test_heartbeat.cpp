// SPDX-License-Identifier: BSL-1.0
//
// Servers that are only half dead.

#include "tests/spaces/one_server.hpp"

namespace spaces_test::heartbeat_test {

struct two_servers : one_server {
  two_servers() { second.follow(server); }
  void freeze(const device& of, const server_machine& at) {
    all.pause(of.connection, at, all.now + 24h);
    all.pause(of.connection, of, all.now + 24h);
  }
  bool is_at(const device& client, const server_machine& at) const {
    return client.link->is_admitted() && std::ranges::count(all.connections_of(at), client.connection) != 0;
  }

  server_machine& second = all.add_server();
};

TEST_CASE_METHOD(two_servers, "clients go on to the next server if theirs is frozen or cannot save") {
  device &ann = joined(), &reader = joined({"bob", "list", right::read});
  const bool frozen = GENERATE(false, true);
  all.run(GENERATE(1s, 120s));
  // The time does not grow with each change of servers.
  for (server_machine *from = &server, *to = &second; const char *const each : {"milk", "tea", "salt"}) {
    CAPTURE(frozen, each);
    from->disk.filled = !frozen;
    if (frozen) freeze(ann, *from), freeze(reader, *from);
    ann.add(each);
    all.run(5s);
    CHECK(is_at(ann, *to));
    CHECK(to->stored_items("list").contains(each));
    CHECK(all.run(25s, [&] { return is_at(reader, *to) && reader.items().contains(each); }));
    from->disk.filled = false;
    all.run(1min);
    std::swap(from, to);
  }
}

TEST_CASE_METHOD(two_servers, "a client prefers a server whose clock is not ahead of its own") {
  const bool is_connected = GENERATE(false, true);
  if (!is_connected) server.clock_error = 3 * 3'600'000;
  device& ann = joined({.valid = 96h});
  server.clock_error = 3 * 3'600'000;
  if (is_connected) all.run(2min);
  CHECK(is_at(ann, second));
  second.crash();
  ann.add("milk");
  CHECK(all.run(1min, [&] { return server.stored_items("list").contains("milk"); }));
}

TEST_CASE_METHOD(two_servers, "a client with a slow clock stays with the server that is least ahead") {
  const std::string old_token = all.token_for({.valid = 96h});
  all.run(20min);
  server_machine* const fast = GENERATE_REF(as<server_machine*>(), nullptr, &server, &second);
  if (fast != nullptr) fast->clock_error = 3 * 3'600'000;
  device& ann = all.add_device({});
  ann.crash();
  ann.fixed_token = old_token;
  ann.clock_error = -90'000;
  ann.start();
  all.run(10s);
  CHECK(is_at(ann, fast == &second ? server : second));
  const auto connection = ann.connection;
  all.run(10min);
  CHECK(ann.connection == connection);
}

TEST_CASE_METHOD(two_servers, "an earlier outage of all servers keeps no client at a fast one") {
  device& ann = joined({.valid = 96h});
  for (server_machine* const each : {&server, &second}) each->crash();
  all.run(5min);
  for (server_machine* const each : {&server, &second}) each->start();
  REQUIRE(all.run(2min, [&] { return is_at(ann, server) || is_at(ann, second); }));
  const bool is_at_first = is_at(ann, server);
  (is_at_first ? server : second).clock_error = 3 * 3'600'000;
  CHECK(all.run(1min, [&] { return is_at(ann, is_at_first ? second : server); }));
}

TEST_CASE_METHOD(two_servers, "a client stays with a fast server while the other one is down or full") {
  server.clock_error = 3 * 3'600'000;
  const bool is_down = GENERATE(false, true);
  if (is_down) second.crash();
  second.disk.filled = !is_down;
  device& ann = joined({.valid = 96h});
  all.run(2h);
  const auto connection = ann.connection;
  all.run(10min);
  CHECK(ann.connection == connection);
  CHECK(is_at(ann, server));
  if (is_down) second.start();
  second.disk.filled = false;
  CHECK(all.run(61min, [&] { return is_at(ann, second); }));
}

TEST_CASE_METHOD(two_servers, "a client returns from a fast server when its own has restarted") {
  second.clock_error = 3 * 3'600'000;
  device& ann = joined({.valid = 96h});
  all.run(1min);
  server.crash();
  REQUIRE(all.run(5s, [&] { return is_at(ann, second); }));
  server.start();
  CHECK(all.run(1min, [&] { return is_at(ann, server); }));
}

TEST_CASE_METHOD(two_servers, "if no server can save, a new client reads, and reports that") {
  device& ann = joined();
  ann.add("milk");
  all.run(5s);
  server.disk.filled = second.disk.filled = true;
  device& bob = GENERATE(false, true) ? all.add_device({"bob"}) : all.add_device({"bob"}, {server.name});
  std::size_t connections = 0;
  bob.on_connected = [&](const server_machine&) { ++connections; };
  CHECK(shows(bob, {"milk"}));
  CHECK(has_problem(bob, "cannot save", 1s));
  all.run(1min);
  CHECK(connections < 10);
  server.disk.filled = second.disk.filled = false;
  CHECK(all.run(6s, [&] { return bob.problem().empty(); }));
}

TEST_CASE_METHOD(two_servers, "an idle client keeps a live connection, and notices a dead one") {
  device& screen = all.add_device({"bob"}, {server.name});
  screen.has_old_server = GENERATE(false, true);
  device& ann = joined();
  all.run(2min);
  const std::uint64_t loads = stats().loads;
  all.run(10min);
  CHECK(!screen.had(event_kind::server_lost));
  CHECK(!screen.had(event_kind::server_refuses));
  CHECK(stats().loads == loads);
  all.run(GENERATE(1s, 13s));
  freeze(screen, server);
  ann.add("milk");
  const bool reconnects = GENERATE(false, true);
  if (reconnects) screen.link->set_online(true, all.now), screen.serve();
  CHECK(shows(screen, {"milk"}, reconnects ? 21s : 45s));
}

TEST_CASE_METHOD(one_server, "a presence returns with the connection") {
  device &ann = joined(), &bob = joined({.user = "bob"});
  ann.engine->presences().publish(1, bytes(1), all.now), ann.serve();
  for (const bool online : {true, false, true}) {
    ann.link->set_online(online, all.now), ann.serve();
    all.run(300ms);
    CHECK(bob.engine->presences().all(1).empty() != online);
  }
}

}  // namespace spaces_test::heartbeat_test
