// SPDX-License-Identifier: BSL-1.0
//
// The fixture for those rules of docs/internals/spaces.md that the storm cannot see.
#pragma once

#include <fmt/format.h>

#include "tests/catch.hpp"
#include "tests/spaces/world.hpp"

namespace spaces_test {

using gossip::event_kind;
using hearsay::replica_id;
using spaces::right;

/// The end of a connection that follows no protocol.
struct raw_end final : machine {
  raw_end(world& in, server_machine& to) : all(in), connection(in.connect(*this, to)) {
    to.core->on_open(connection, all.now), to.serve();
  }
  void send(const spaces::message& what) { all.send(connection, *this, spaces::encode(what)); }
  void on_message(std::uint64_t, const bytes& data) override { got.push_back(spaces::decode(data).value()); }
  void on_close(std::uint64_t) override { closed = true; }
  /// The messages of one kind that have arrived.
  template <class Kind>
  std::vector<Kind> all_of() const {
    std::vector<Kind> found;
    for (const spaces::message& each : got) {
      if (const auto* const body = std::get_if<Kind>(&each)) found.push_back(*body);
    }
    return found;
  }

  world& all;
  const std::uint64_t connection;
  std::vector<spaces::message> got;
  bool closed = false;
};

struct one_server {
  explicit one_server(const spaces::server_limits& limits = {}) : server(all.add_server(limits)) {}

  device& joined(claims token = {}) {
    device& made = all.add_device(std::move(token));
    REQUIRE(all.run(10s, [&] { return made.engine->caught_up(); }));
    return made;
  }
  bool shows(device& at, const strings& items, duration most = 10s) {
    return all.run(most, [&] { return at.items() == items; });
  }
  bool has_problem(device& at, const std::string& part, duration most = 10s) {
    return all.run(most, [&] { return at.problem().find(part) != std::string::npos; });
  }
  spaces::server_stats stats() const { return server.core->stats(); }
  void sleep() {
    REQUIRE(all.run(2min, [&] { return stats().loaded == 1; }));
    all.run(1s);
  }
  /// A batch that a server would merge if a writer sent it.
  gossip::exchange real_update() {
    device& other = joined({"eve", "own"});
    other.add("forged"), all.run(1s);
    const replica_id origin = other.engine->self().id();
    return {.runs = {{origin, 1, {*other.engine->log().find(origin, 1)}}}, .request = {}, .missing = {}};
  }
  template <class Body>
  static bytes frame_of(replica_id sender, const Body& body) {
    return hearsay::wire::seal(static_cast<std::uint8_t>(Body::id), hearsay::wire::cluster_tag("hearsay"),
                               sender, hearsay::wire::encode(body));
  }
  static void forge(device& from, replica_id sender, const auto& body) {
    from.send(spaces::encode(spaces::carried{1, frame_of(sender, body)}));
  }

  world all;
  server_machine& server;
};

inline std::uint64_t frames_in(const device& at, gossip::kind kind) {
  return at.engine->stats().frames_in.at(static_cast<std::size_t>(kind));
}

inline std::string item(std::size_t number, std::size_t size) { return fmt::format("{:.<{}}", number, size); }

}  // namespace spaces_test
