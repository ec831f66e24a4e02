// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

namespace unopened_test {

using namespace test;
using hearsay::g_counter;
using names = hearsay::or_set<std::string>;

TEST_CASE("objects that nobody opened are kept, relayed, and merged when they are opened") {
  network net(6);
  // Node 1 is the only seed of nodes 0 and 2, and opens no object.
  for (std::size_t i = 0; i < 3; ++i) {
    auto options = network::defaults(3);
    options.seeds = {network::name(1)};
    net.add(options);
  }
  auto set = net[0].open<names>("names");
  net[0].update(
      set, [](auto& s, auto& me) { return s.add(me, "ann"); }, net.now());
  net.run_for(2s);
  net[0].update(
      set, [](auto& s, auto& me) { return s.add(me, "bob"); }, net.now());
  net[0].update(
      set, [](auto& s, auto& me) { return s.remove(me, "ann"); }, net.now());
  net.run_for(2s);
  REQUIRE(net.quiet());
  CHECK(has_event(net[1], gossip::event_kind::unopened_object, "or_set<string>"));
  CHECK(net[2].open<names>("names")->try_turn()->hash({}) == set->try_turn()->hash({}));
  auto late = net[1].open<names>("names");
  CHECK(late->try_turn()->hash({}) == set->try_turn()->hash({}));
  net[1].update(
      late, [](auto& s, auto& me) { return s.remove(me, "bob"); }, net.now());
  net.run_for(2s);
  CHECK(set->read([](const auto& s) { return s.empty(); }));
}

TEST_CASE("an unopened object keeps each delta once, however often it arrives") {
  gossip::set_aside_deltas one;
  const hearsay::bytes first(3, std::byte{1}), second(3, std::byte{2});
  for (int times = 0; times < 3; ++times) {
    for (const auto& each : {first, second}) CHECK(one.add({{{each}}, {}}) == (times == 0));
  }
  CHECK(one.all().size() == 2);
  CHECK(one.size_bytes() == 2 * one.all().front().memory());
}

// With these two constants, XXH3 multiplies the numbers beside them by zero. So all such deltas have the same
// checksum.
TEST_CASE("an unopened object keeps different deltas with equal checksums, each of them once") {
  gossip::set_aside_deltas one;
  const auto delta = [](std::uint64_t n) {
    const std::uint64_t numbers[] = {0xbe4b'a423'396c'feb8, n, 0xdb97'9083'e96d'd4de, n};
    const auto raw = std::as_bytes(std::span(numbers));
    return hearsay::bytes(raw.begin(), raw.end());
  };
  REQUIRE(hearsay::wire::hash(delta(1)) == hearsay::wire::hash(delta(2)));
  for (int times = 0; times < 3; ++times) {
    for (const std::uint64_t n : {1u, 2u, 3u}) {
      CHECK(one.add({{{delta(n)}}, {}}) == (times == 0));
    }
  }
  CHECK(one.all().size() == 3);
}

TEST_CASE("an unopened object survives a comparison") {
  network net(7);
  auto options = network::defaults(2);
  options.log_bytes = 1'000;
  options.flush_bytes = 200;
  net.add(options);
  auto set = net[0].open<names>("names");
  for (int i = 0; i < 500; ++i) {
    net[0].update(
        set, [&](auto& s, auto& me) { return s.add(me, std::to_string(i)); }, net.now());
    net.run_for(10ms);
  }
  net.add(options);
  net.run_for(5s);
  REQUIRE(net.quiet());
  REQUIRE(net[1].stats().transfers == 1);
  net.crash(0);
  CHECK(net[1].open<names>("names")->try_turn()->hash({}) == set->try_turn()->hash({}));
}

TEST_CASE("one name with two types makes two objects, and an event names both types") {
  network net(8);
  for (std::size_t i = 0; i < 2; ++i) net.add(network::defaults(2));
  auto counter = net[0].open<g_counter>("thing");
  auto set = net[1].open<names>("thing");
  net[0].update(counter, one_more, net.now());
  net[1].update(
      set, [](auto& s, auto& me) { return s.add(me, "ann"); }, net.now());
  net.run_for(3s);
  CHECK(net.quiet());
  CHECK(has_event(net[0], gossip::event_kind::type_conflict,
                  "'thing' is a g_counter here and a or_set<string>"));
  CHECK(has_event(net[1], gossip::event_kind::type_conflict,
                  "'thing' is a or_set<string> here and a g_counter"));
  CHECK(net[1].open<g_counter>("thing")->read(value) == 1);
  CHECK(net[0].open<names>("thing")->try_turn()->hash({}) == set->try_turn()->hash({}));
}

}  // namespace unopened_test
