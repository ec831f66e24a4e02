// SPDX-License-Identifier: BSL-1.0
//
// Web servers that share the sessions of their users, without a database. Start it in two terminals:
//
//     sessions 8080 7400 7401
//     sessions 8081 7401 7400
//
// The numbers are the port of the web server, the port of its node, and the ports of other nodes. Sign in at
// one server, and you are signed in at both:
//
//     curl -X POST -c cookies 'http://127.0.0.1:8080/login?user=ada'
//     curl -b cookies http://127.0.0.1:8081/
//
// A session ends 30 minutes after the last request, and after a day in any case. `--idle SECONDS` changes the
// first of these times.
#include <fmt/format.h>
#include <httplib.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <exception>
#include <optional>
#include <random>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/node.hpp>

#include "common/http_loop.hpp"
#include "session.hpp"

namespace {

using namespace std::chrono_literals;

/// Sessions by their ids, which nobody can guess. Any thread may call.
class session_store {
 public:
  session_store(hearsay::node& node, std::chrono::milliseconds idle)
      : sessions_(node.open<sessions>("sessions")), idle_(idle) {}

  /// Returns the id of a new session.
  std::string begin(const std::string& user) {
    std::random_device random;
    const std::string id = fmt::format("{:08x}{:08x}{:08x}{:08x}", random(), random(), random(), random());
    sessions_.update([&](sessions& all, hearsay::replica& me) {
      all.update(me, id, [&](auto& one) {
        one.update(me, &session::user, [&](auto& name) { name.set(me, user, me.time().after(24h)); });
        extend(one, me);
      });
    });
    return id;
  }
  /// The user of a session. Extends it, but only once in a while.
  std::optional<std::string> user(const std::string& id) {
    return sessions_.update([&](sessions& all, hearsay::replica& me) -> std::optional<std::string> {
      const auto* const one = all.get(id);
      if (one == nullptr) return std::nullopt;
      const hearsay::deadline idle_end = one->get(&session::active).until();
      const std::uint64_t now = me.time().wall();
      if (std::min(idle_end, one->get(&session::user).until()).passed(now))
        return std::nullopt;  // it goes soon
      std::string name = *one->get(&session::user).get();
      if (idle_end < me.time().after(idle_ * 9 / 10))
        all.update(me, id, [&](auto& late) { extend(late, me); });
      return name;
    });
  }
  void end(const std::string& id) {
    sessions_.update([&](sessions& all, hearsay::replica& me) { all.erase(me, id); });
  }

 private:
  void extend(hearsay::record<session>& one, hearsay::replica& me) const {
    one.update(me, &session::active, [&](auto& active) { active.set(me, true, me.time().after(idle_)); });
  }

  hearsay::shared<sessions> sessions_;
  std::chrono::milliseconds idle_;
};

std::string cookie(const httplib::Request& request) {
  const std::string all = request.get_header_value("Cookie");
  const auto at = all.find("session=");
  return at == std::string::npos ? "" : all.substr(at + 8, 32);
}

void serve(session_store& store, int port) {
  httplib::Server server;
  server.Post("/login", [&](const httplib::Request& request, httplib::Response& response) {
    const std::string id = store.begin(request.get_param_value("user"));
    response.set_header("Set-Cookie", "session=" + id + "; HttpOnly; SameSite=Strict; Path=/");
    response.set_content("signed in\n", "text/plain");
  });
  server.Get("/", [&](const httplib::Request& request, httplib::Response& response) {
    const auto user = store.user(cookie(request));
    response.status = user ? 200 : 401;
    response.set_content(user ? "Hello " + *user + "\n" : "please sign in\n", "text/plain");
  });
  server.Post("/logout", [&](const httplib::Request& request, httplib::Response& response) {
    store.end(cookie(request));
    response.set_content("signed out\n", "text/plain");
  });
  if (!server.bind_to_port("127.0.0.1", port))
    throw std::runtime_error(fmt::format("port {} is in use", port));
  web::http_loop(server, "127.0.0.1", port).run();
}

}  // namespace

int main(int argc, char** argv) {
  try {
    std::vector<std::string> words(argv + 1, argv + argc);
    std::chrono::milliseconds idle = 30min;
    if (words.size() > 2 && words[words.size() - 2] == "--idle") {
      idle = std::chrono::seconds(std::stoi(words.back()));
      words.resize(words.size() - 2);
    }
    if (words.size() < 2)
      throw std::invalid_argument("usage: sessions WEB_PORT PORT PEER_PORT... [--idle SECONDS]");
    std::vector<std::string> endpoints;
    for (std::size_t i = 1; i < words.size(); ++i) endpoints.push_back("tcp://127.0.0.1:" + words[i]);
    hearsay::node node({.listen = endpoints.front(), .seeds = endpoints});
    session_store store(node, idle);
    serve(store, std::stoi(words.front()));
    return 0;
  } catch (const std::exception& error) {
    fmt::print(stderr, "{}\n", error.what());
    return 2;
  }
}
