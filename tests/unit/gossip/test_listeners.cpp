// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

namespace gossip_listeners_test {

using namespace test;
using names = hearsay::or_set<std::string>;
using scores = hearsay::lww_map<std::string, std::uint64_t>;

TEST_CASE("a listener receives only what is new, and an exception from it has no other effect") {
  network net(12);
  for (std::size_t i = 0; i < 2; ++i) net.add(network::defaults(2));
  auto here = net[0].open<names>("names");
  auto there = net[1].open<names>("names");
  std::vector<std::size_t> news;
  there->on_change([&](const names& changes) {
    news.push_back(changes.size());
    throw std::runtime_error("no");
  });
  for (const char* name : {"ann", "bob"}) {
    net[0].update(
        here, [&](auto& s, auto& me) { return s.add(me, name); }, net.now());
    net.run_for(1s);
  }
  CHECK(news == std::vector<std::size_t>{1, 1});
  CHECK(has_event(net[1], gossip::event_kind::listener_failed, "no"));
  CHECK(there->try_turn()->hash({}) == here->try_turn()->hash({}));
}

TEST_CASE("a listener may open an object that comes later in the same batch") {
  network net(13);
  for (std::size_t i = 0; i < 2; ++i) net.add(network::defaults(2));
  net[1].open<names>("a")->on_change([&](const names&) { net[1].open<names>("b"); });
  for (const char* object : {"a", "b"}) {
    net[0].update(
        net[0].open<names>(object), [](auto& s, auto& me) { return s.add(me, "ann"); }, net.now());
  }
  net.run_for(1s);
  CHECK(net[1].objects().all().size() == 2);
  CHECK(net[1].open<names>("b")->read([](const names& all) { return all.size(); }) == 1);
}

TEST_CASE("a listener receives local updates on request, and its exceptions reach the caller") {
  network net(15);
  net.add(network::defaults(1));
  auto here = net[0].open<names>("names");
  std::vector<std::size_t> received;
  here->on_change([](const names&) { FAIL("no other node writes"); });
  const auto place = here->on_change(
      [&](const names& changes) {
        received.push_back(changes.size());
        if (received.size() == 2) throw std::runtime_error("no");
      },
      {.local = true});
  const auto add = [&](const char* name) {
    net[0].update(
        here, [&](auto& s, auto& me) { return s.add(me, name); }, net.now());
  };
  add("ann");
  CHECK_THROWS_AS(add("bob"), std::runtime_error);
  here->ignore(place);
  add("cid");
  CHECK(received == std::vector<std::size_t>{1, 1});
  CHECK(here->read([](const names& all) { return all.size(); }) == 3);
}

TEST_CASE("an update that throws before it has changed anything sends nothing") {
  gossip::engine one({}, hearsay::replica(hearsay::replica_id{1}), 1, 0s);
  auto set = one.open<names>("names");
  auto map = one.open<scores>("scores");
  auto stock = one.open<hearsay::bounded_counter>("stock");
  one.update(
      set, [](auto& s, auto& me) { return s.add(me, "ann"); }, 0s);
  one.update(
      map, [](auto& m, auto& me) { return m.put(me, "ann", 1); }, 0s);
  one.update(
      stock, [](auto& s, auto& me) { return s.increment(me); }, 0s);
  one.flush(0s);
  const auto flushed = one.stats().flushed_bytes;
  const auto nothing = [](auto& state, auto&) -> std::remove_cvref_t<decltype(state)> {
    throw std::runtime_error("no");
  };
  CHECK_THROWS_AS(one.update(set, nothing, 0s), std::runtime_error);
  CHECK_THROWS_AS(one.update(map, nothing, 0s), std::runtime_error);
  CHECK_THROWS_AS(one.update(
                      stock, [](auto& s, auto& me) { return s.decrement(me, 2); }, 0s),
                  std::domain_error);
  CHECK_FALSE(one.pending());
  one.flush(0s);
  CHECK(one.stats().flushed_bytes == flushed);
}

TEST_CASE("an exception in an update reaches the caller, and changes made before it are sent") {
  network net(13);
  for (std::size_t i = 0; i < 2; ++i) net.add(network::defaults(2));
  auto here = net[0].open<names>("names");
  const auto half = [](names& set, hearsay::replica& me) -> names {
    set.add(me, "ann");
    throw std::runtime_error("half way");
  };
  CHECK_THROWS_AS(net[0].update(here, half, net.now()), std::runtime_error);
  net.run_for(2s);
  CHECK(net[1].open<names>("names")->read([](const auto& s) { return s.contains("ann"); }));
}

}  // namespace gossip_listeners_test
