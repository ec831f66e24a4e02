// SPDX-License-Identifier: BSL-1.0
#include <set>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

namespace readers_test {

using namespace test;
using namespace hearsay;
using gossip::kind;
using gossip::role;

TEST_CASE("a server takes from a reader only requests, and nothing that it takes from a writer") {
  const bool writes = GENERATE(false, true);
  constexpr std::uint64_t wall = 1'700'000'000'000;
  const replica_id client{2};
  gossip::options options;
  options.role = role::server;
  gossip::engine server(options, replica(replica_id{1}, hearsay::clock([] { return wall; })), 1, 0s);
  server.attach("client", client, writes ? role::reader : role::writer, 0s);
  server.attach("client", client, writes ? role::writer : role::reader, 0s);  // the last role counts
  const auto send = [&](kind which, const bytes& body) {
    server.receive(
        wire::seal(static_cast<std::uint8_t>(which), wire::cluster_tag(options.cluster), client, body), 0s);
  };
  const auto has_sent = [&](kind which) {
    return server.stats().frames_out.at(static_cast<std::size_t>(which)) != 0;
  };
  CHECK((server.peers().latest() != nullptr) == writes);

  send(kind::digest,
       wire::encode(gossip::digest{.hash = server.versions().hash(), .states = 1, .time = wall}));
  CHECK(server.peers().agreed_time(wall, 0s) == 0);  // a client may have its time from this server
  CHECK(has_sent(kind::fetch) == writes);

  send(kind::vector, wire::encode(gossip::full_vector{3, {{client, 1}}}));
  CHECK(has_sent(kind::exchange) == writes);

  gossip::exchange first;
  first.runs = {{client, 1, {gossip::encode_batch({}, {client, 1})}}};
  send(kind::exchange, wire::encode(first));
  CHECK((server.versions().at(client) == 1) == writes);

  const std::uint64_t next = writes ? 2 : 1;
  send(kind::update, wire::encode(gossip::update{next, {gossip::encode_batch({}, {client, next})}, 7}));
  CHECK(server.versions().at(client) == (writes ? 2 : 0));
  CHECK(has_sent(kind::confirmation));

  if (writes) return;
  // All other kinds are dropped before they are decoded, so their content does not matter.
  std::set<kind> decoded;
  for (std::size_t number = 1; number < gossip::kinds; ++number) {
    const std::uint64_t dropped = server.stats().unknown_sender;
    send(static_cast<kind>(number), {});
    if (server.stats().unknown_sender == dropped) decoded.insert(static_cast<kind>(number));
  }
  CHECK(decoded == std::set{kind::hello, kind::digest, kind::vector, kind::exchange, kind::fetch, kind::next,
                            kind::inquiry, kind::update, kind::presence});
}

}  // namespace readers_test
