// SPDX-License-Identifier: BSL-1.0
//
// What the status of a server says about troubles that last.

#include "tests/spaces/one_server.hpp"

namespace spaces_test::outages_test {

using Catch::Contains;

std::string outages_of(const server_machine& server) {
  return fmt::format("{}", fmt::join(server.core->stats().outages, "\n"));
}

TEST_CASE_METHOD(one_server, "a server that refuses all tokens says so, until it accepts one or none come") {
  device& ann = all.add_device();
  ann.fixed_token = "nonsense";
  all.run(9s);
  CHECK(outages_of(server).empty());
  for (int look = 0; look < 20; ++look) {
    all.run(30s);
    CHECK_THAT(outages_of(server), Contains("it is no token"));
  }
  ann.crash();
  GENERATE(false, true) ? void(joined({"bob"})) : void(all.run(71s));
  CHECK(outages_of(server).empty());
}

TEST_CASE("a server names the limit at which it keeps sending clients away") {
  const auto [limits, text] = GENERATE(table<spaces::server_limits, std::string>(
      {{{.connections = 1}, "1 connections"}, {{.space_channels = 1}, "1 clients"}}));
  one_server with(limits);
  device& ann = with.joined();
  with.all.add_device({"bob"});
  with.all.run(30s);
  CHECK_THAT(outages_of(with.server), Contains(text));
  ann.crash();
  with.all.run(71s);
  CHECK(outages_of(with.server).empty());
}

TEST_CASE_METHOD(one_server, "a server misses its follower, until that returns or is revoked") {
  server_machine& second = all.add_server();
  second.follow(server);
  all.run(1s);
  second.crash();
  all.run(9s);
  CHECK(outages_of(server).empty());
  all.run(1h);
  CHECK_THAT(outages_of(server), Contains("the follower \"server\" is gone"));
  GENERATE(false, true) ? second.start() : void(server.core->revoke("server", all.now));
  all.run(1s);
  CHECK(outages_of(server).empty());
}

TEST_CASE_METHOD(one_server, "a server misses neither an old connection nor the follower of a move") {
  const bool moves = GENERATE(false, true);
  server_machine& second = all.add_server();
  second.follow(server, moves ? "list" : "");
  all.run(1s);
  second.crash(true);
  if (!moves) second.start();
  all.run(2min);
  CHECK(outages_of(server).empty());
}

TEST_CASE_METHOD(one_server, "over a dead link, the status does not allow a switch of servers") {
  server_machine& second = all.add_server();
  second.follow(server, GENERATE("", "list"));
  REQUIRE(all.run(10s,
                  [&] { return second.core->stats().partners == 1 && second.core->stats().comparing == 0; }));
  CHECK_FALSE(all.run(10min, [&] { return second.core->stats().comparing != 0; }));
  all.pause(all.connections_of(second).front(), second, all.now + 20s);
  all.run(5s);
  CHECK(second.core->stats().comparing != 0);
  all.run(6s);
  CHECK_THAT(outages_of(second), Contains("does not answer"));
  all.run(10s);
  CHECK((second.core->stats().comparing == 0 && outages_of(second).empty()));
}

}  // namespace spaces_test::outages_test
