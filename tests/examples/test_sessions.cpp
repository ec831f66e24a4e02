// SPDX-License-Identifier: BSL-1.0
#include <httplib.h>

#include <chrono>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

#include "example.hpp"
#include "examples/sessions/session.hpp"
#include "tests/catch.hpp"
#include "tests/process/process.hpp"

namespace sessions_test {

using namespace std::chrono_literals;
const std::string executable = testing::example("sessions");

TEST_CASE("web servers share the sessions of their users") {
  std::vector<std::string> ports;
  for (int i = 0; i < 4; ++i) ports.push_back(std::to_string(testing::free_port()));
  const testing::program first({executable, ports[0], ports[2], ports[3], "--idle", "3"});
  const testing::program second({executable, ports[1], ports[3], ports[2], "--idle", "3"});
  httplib::Client one("127.0.0.1", std::stoi(ports[0])), two("127.0.0.1", std::stoi(ports[1]));
  // A request would extend a session, so a third node watches it end.
  hearsay::node watcher({.seeds = {"tcp://127.0.0.1:" + ports[2], "tcp://127.0.0.1:" + ports[3]}});
  const auto sessions = watcher.open<::sessions>("sessions");
  const auto in_time = [](const auto& done) {  // each request waits for its answer
    for (const auto end = std::chrono::steady_clock::now() + 60s; std::chrono::steady_clock::now() < end;) {
      if (done()) return true;
    }
    return false;
  };
  REQUIRE(in_time([&] { return one.Get("/") && two.Get("/"); }));
  CHECK(two.Get("/")->status == 401);

  const auto sign_in = [&] {
    const auto answer = one.Post("/login?user=ada");
    REQUIRE(answer);
    const std::string set = answer->get_header_value("Set-Cookie");
    return httplib::Headers{{"Cookie", set.substr(0, set.find(';'))}};
  };
  const auto here = [](httplib::Client& server, const httplib::Headers& session) {
    const auto answer = server.Get("/", session);
    return answer && answer->status == 200 && answer->body == "Hello ada\n";
  };
  const auto session = sign_in();
  CHECK(here(one, session));
  CHECK(in_time([&] { return here(two, session); }));
  CHECK(two.Post("/logout", session, "", "text/plain"));
  CHECK(in_time([&] { return !here(one, session); }));

  // The third node extends a session as a server does, and has not heard that the user has signed out.
  const auto late = sign_in();
  const std::string late_id = late.begin()->second.substr(std::string("session=").size());
  REQUIRE(watcher.wait_for(60s, [&] {
    if (!sessions.contains(late_id)) return false;
    watcher.set_online(false);
    return true;
  }));
  auto writable = sessions;
  writable.update([&](auto& all, auto& me) {
    if (!all.contains(late_id)) return;  // a very slow machine has let it end
    all.update(me, late_id, [&](auto& extended) {
      extended.update(me, &::session::active,
                      [&](auto& active) { active.set(me, true, me.time().after(1h)); });
    });
  });
  CHECK(one.Post("/logout", late, "", "text/plain"));
  watcher.set_online(true);
  CHECK(watcher.wait_for(60s, [&] { return !sessions.contains(late_id); }));
  CHECK(!here(one, late));

  const auto forgotten = sign_in();
  CHECK(in_time([&] { return here(two, forgotten); }));
  const std::string id = forgotten.begin()->second.substr(std::string("session=").size());
  const auto ends = [&] {
    return sessions.read([&](const auto& all) {
      return all.contains(id) ? all.get(id)->get(&::session::active).until()
                              : hearsay::deadline::from_milliseconds(0);
    });
  };
  REQUIRE(watcher.wait_for(60s, [&] { return sessions.contains(id); }));
  CHECK(in_time([&, before = ends()] { return here(two, forgotten) && ends() > before; }));
  REQUIRE(watcher.wait_for(60s, [&] { return !sessions.contains(id); }));
  CHECK(!here(one, forgotten));
}

}  // namespace sessions_test
