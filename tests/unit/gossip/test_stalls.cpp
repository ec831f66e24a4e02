// SPDX-License-Identifier: BSL-1.0
//
// Scenes on a network without loss, in which a node must not wait for a timeout. tests/sim/test_bursts.cpp
// searches for more.
#include <string>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

namespace stalls_test {

using namespace test;
using namespace hearsay;
using entries = lww_map<std::uint64_t, std::string>;

// Writes the node's own key again and again, in batches of a kilobyte.
void overwrite(network& net, std::size_t node, int batches, char letter) {
  const auto map = net[node].open<entries>("map", net.now());
  for (; batches > 0; --batches) {
    net[node].update(
        map, [&](auto& all, auto& me) { all.put(me, node, std::string(1000, letter)); }, net.now());
    net[node].flush(net.now());
  }
}

// The first letter of each value.
std::string letters(network& net, std::size_t node) {
  std::string found;
  net[node].open<entries>("map", net.now())->read([&](const entries& all) {
    for (const auto& [key, written] : all) found += written.front();
  });
  std::ranges::sort(found);
  return found;
}

std::uint64_t received(const gossip::engine& at, gossip::kind kind) {
  return at.stats().frames_in[static_cast<std::size_t>(kind)];
}

void await_chunk(network& net, std::size_t node) {
  const std::uint64_t before = received(net[node], gossip::kind::chunk);
  REQUIRE(net.run_until(net.now() + 1s, [&] { return received(net[node], gossip::kind::chunk) > before; }));
}

// A node with the map, which knows only this seed.
void join(network& net, std::size_t seed) {
  net.add({.seeds = {network::name(seed)}}).open<entries>("map", net.now());
}

TEST_CASE("a new node catches up at once if its peer begins to write during the copy") {
  network net(1);
  join(net, 1);
  join(net, 0);
  overwrite(net, 0, 1, 'a');
  net.run_for(1s);
  overwrite(net, 0, 50, 'a');
  net.run_for(1s);
  join(net, 1);
  await_chunk(net, 2);
  overwrite(net, 1, 50, 'b');  // more than the object, so the peer offers another copy in their place
  net.run_for(200ms);
  CHECK(letters(net, 2) == "ab");
}

TEST_CASE("a node whose copies the log overtakes begins again at once, and shows no half of them") {
  network net(2);
  net.add(gossip::options{.log_bytes = 3000});
  overwrite(net, 0, 10, 'a');
  join(net, 0);
  for (int chunks = 0; chunks < 12; ++chunks) {
    await_chunk(net, 1);
    overwrite(net, 0, 10, 'b');
  }
  net.run_for(200ms);
  CHECK(letters(net, 1) == "b");
  CHECK_FALSE(has_event(net[1], gossip::event_kind::partial_copy));
}

TEST_CASE("a node backs off if the log overtakes all its copies") {
  network net(2, {.latency_min = 10ms, .latency_max = 10ms});
  net.add(gossip::options{.log_bytes = 1500});
  overwrite(net, 0, 10, 'a');
  join(net, 0);
  for (; net.now() < 10s; net.run_for(10ms)) overwrite(net, 0, 2, 'b');
  REQUIRE(letters(net, 1).empty());
  CHECK(received(net[1], gossip::kind::chunk) < 50);
}

TEST_CASE("a node does not wait for the data that its peer is still copying") {
  network net(3);
  net.add(gossip::options());
  overwrite(net, 0, 50, 'a');
  join(net, 0);
  await_chunk(net, 1);
  net.pause(0);
  overwrite(net, 1, 50, 'b');
  join(net, 1);
  net.run_for(200ms);
  CHECK(letters(net, 2) == "b");
}

TEST_CASE("a node keeps the batches of eight peers while it asks them for erasures") {
  const std::size_t peers = GENERATE(1u, 10u);
  network net(4);
  net.use_disks(1ms);
  net.add(gossip::options());
  for (std::size_t i = 1; i <= peers; ++i) join(net, 0);
  for (std::size_t i = 1; i <= peers; ++i) overwrite(net, i, 3, 'b');
  net.set({.latency_min = 20ms, .latency_max = 20ms});
  // The node writes just before the first batches arrive, so it has had no reason to ask earlier.
  net.on_frame = [&](std::size_t, std::size_t to, const bytes& frame) {
    if (to == 0 && frame.size() > 3000 && letters(net, 0).empty()) overwrite(net, 0, 1, 'a');
  };
  REQUIRE(net.run_until(1s, [&] { return letters(net, 0) == "a"; }));
  net.run_for(60ms);
  CHECK(letters(net, 0) == "a" + std::string(std::min<std::size_t>(peers, 8), 'b'));
  CHECK(net.run_until(2s, [&] { return letters(net, 0).size() == peers + 1; }));
}

}  // namespace stalls_test
