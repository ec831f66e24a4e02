// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

namespace clocks_test {

using namespace test;
using hearsay::g_counter;
using scores = hearsay::lww_map<std::string, std::uint64_t>;

TEST_CASE("a write with a timestamp far in the future waits for its time, and nothing is lost") {
  network net(9);
  for (std::size_t i = 0; i < 3; ++i) net.add(network::defaults(3));
  net.run_for(1s);
  net.clock_of(0).offset = 90'000;
  net.run_for(65s);  // until the node accepts its clock
  auto map = net[0].open<scores>("scores");
  auto counter = net[1].open<g_counter>("counter");
  auto other = net[1].open<scores>("scores");
  net[0].update(
      map, [](auto& m, auto& me) { return m.put(me, "a", 1); }, net.now());
  net[0].update(net[0].open<g_counter>("counter"), one_more, net.now());
  net.run_for(1s);
  CHECK(other->read([](const auto& m) { return m.empty(); }));
  CHECK(counter->read(value) == 1);  // no other object waits
  CHECK(net[1].stats().set_aside > 0);
  CHECK(has_event(net[1], gossip::event_kind::future_stamp));
  // The others continue meanwhile, and their clocks do not follow the timestamp that they refused.
  net[1].update(
      other, [](auto& m, auto& me) { return m.put(me, "b", 2); }, net.now());
  REQUIRE(net.run_until(net.now() + 5s,
                        [&] { return map->read([](const auto& m) { return m.contains("b"); }); }));
  net[1].self().time().witness({});
  CHECK(net[1].self().time().now().milliseconds() < net[1].self().time().wall() + 1'000);
  net[2].open<scores>("scores");
  net[2].open<g_counter>("counter");
  REQUIRE(net.run_until(net.now() + 60s, [&] { return net.equal(); }));
  CHECK(other->read([](const auto& m) { return m.size(); }) == 2);
}

TEST_CASE("a wall clock that is an hour ahead during one write delays nothing") {
  network net(15);
  for (std::size_t i = 0; i < 2; ++i) net.add(network::defaults(2));
  auto map = net[0].open<scores>("scores");
  net.run_for(1s);
  net.clock_of(0).offset = 3'600'000;
  net[0].update(
      map, [](auto& m, auto& me) { return m.put(me, "a", 1); }, net.now());
  CHECK(net[0].self().time().ignored_jump() == 3'600'000);
  net.run_for(1s);
  net.clock_of(0).offset = 0;
  net.run_for(5s);
  CHECK(net.quiet());
  CHECK(net[1].open<scores>("scores")->try_turn()->hash({}) == map->try_turn()->hash({}));
  CHECK_FALSE(has_event(net[1], gossip::event_kind::future_stamp));
  CHECK(net[0].self().time().ignored_jump() == 0);
}

TEST_CASE("a causally later write wins even if the clock has stepped back an hour") {
  network net(10);
  for (std::size_t i = 0; i < 2; ++i) net.add(network::defaults(2));
  auto a = net[0].open<scores>("scores");
  auto b = net[1].open<scores>("scores");
  net[0].update(
      a, [](auto& m, auto& me) { return m.put(me, "k", 1); }, net.now());
  net.run_for(1s);
  net.clock_of(0).offset = net.clock_of(1).offset = -3'600'000;
  net.run_for(65s);  // until the nodes accept their clocks
  REQUIRE(net[1].self().time().wall() < a->read([](const auto& m) { return m.newest(); }).milliseconds());
  net[1].update(
      b, [](auto& m, auto& me) { return m.put(me, "k", 2); }, net.now());
  net.run_for(1s);
  CHECK(*a->read([](const auto& m) { return m.get("k"); }) == 2);
}

TEST_CASE("after a clock that was a day ahead is corrected, only what was written under it has to wait") {
  network net(16);
  for (std::size_t i = 0; i < 3; ++i) net.add(network::defaults(3));
  auto here = net[0].open<scores>("scores");
  auto there = net[1].open<scores>("scores");
  const auto put = [&](const char* key, std::uint64_t value) {
    net[0].update(
        here, [&](auto& m, auto& me) { return m.put(me, key, value); }, net.now());
  };
  const auto has = [&](const char* key) {
    return there->read([&](const auto& m) { return m.contains(key); });
  };
  net.run_for(1s);
  net.clock_of(0).offset = 24 * 3'600'000;
  net.run_for(65s);  // until the node accepts its clock
  put("early", 1);
  net.run_for(5s);
  CHECK_FALSE(has("early"));
  net.clock_of(0).offset = 0;
  net.run_for(65s);
  CHECK(has_event(net[0], gossip::event_kind::clock_corrected));
  put("early", 2);  // still later than the first write
  put("now", 3);    // in the same batch
  put("then", 4);
  REQUIRE(net.run_until(net.now() + 5s, [&] { return has("now") && has("then"); }));
  CHECK_FALSE(has("early"));
  CHECK(*here->read([](const auto& m) { return m.get("early"); }) == 2);
}

TEST_CASE("a node reports that its clock is an hour behind, and the other nodes report nothing") {
  network net(17);
  for (std::size_t i = 0; i < 4; ++i) net.add(network::defaults(4));
  net.clock_of(3).offset = -3'600'000;
  net.run_for(65s);  // until the node accepts its clock
  std::vector<std::shared_ptr<gossip::replicated<scores, gossip::no_mutex>>> all;
  for (std::size_t i = 0; i < 4; ++i) all.push_back(net[i].open<scores>("scores"));
  for (std::size_t i = 0; i < 4; ++i) {
    net[i].update(
        all[i], [&](auto& m, auto& me) { return m.put(me, std::to_string(i), i); }, net.now());
  }
  net.run_for(10s);
  CHECK(has_event(net[3], gossip::event_kind::clock_behind));
  for (std::size_t i = 0; i < 3; ++i) {
    CHECK_FALSE(has_event(net[i], gossip::event_kind::clock_behind));
    CHECK_FALSE(has_event(net[i], gossip::event_kind::stamps_refused));
  }
}

}  // namespace clocks_test
