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
  static bytes forged(replica_id sender, const Body& body, std::uint32_t channel = 1) {
    const std::uint32_t cluster = hearsay::wire::cluster_tag("hearsay");
    return spaces::encode(
        spaces::carried{channel, hearsay::wire::seal(static_cast<std::uint8_t>(Body::id), cluster, sender,
                                                     hearsay::wire::encode(body))});
  }
  static void forge(device& from, replica_id sender, const auto& body, std::uint32_t channel = 1) {
    from.send(forged(sender, body, channel));
  }

  world all;
  server_machine& server;
};

inline std::string item(std::size_t number, std::size_t size) { return fmt::format("{:.<{}}", number, size); }

}  // namespace spaces_test
