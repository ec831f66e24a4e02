// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

using namespace test;
using gossip::event_kind;
using hearsay::g_counter;
using hearsay::or_set;

namespace {

/// Nodes that have all opened a counter with the name "room".
class rooms : public network {
 public:
  explicit rooms(std::size_t nodes, gossip::options with = {}) : network(7), options(std::move(with)) {
    for (std::size_t i = 0; i < nodes; ++i) options.seeds.push_back(name(i));
    for (std::size_t i = 0; i < nodes; ++i) {
      add(options);
      open(i);
    }
    run_for(2s);
  }

  void open(std::size_t i) {
    counters.resize(std::max(counters.size(), i + 1));
    counters[i] = (*this)[i].open<g_counter>("room", now());
  }
  void count(std::size_t i, std::uint64_t by) {
    (*this)[i].update(
        counters[i], [by](auto& all, auto& me) { return all.increment(me, by); }, now());
  }
  std::uint64_t value(std::size_t i) const {
    return counters[i]->read([](const g_counter& all) { return all.value(); });
  }

  gossip::options options;
  std::vector<std::shared_ptr<gossip::replicated<g_counter>>> counters;
};

}  // namespace

TEST_CASE("an object that is erased is empty everywhere, and its name can be used again") {
  rooms net(3);
  net.count(0, 5);
  net.run_for(2s);
  REQUIRE(net.value(2) == 5);
  net[1].take_events();
  net[0].erase("room", net.now());
  CHECK(net.value(0) == 0);
  net.count(0, 1);
  net.run_for(2s);
  for (const std::size_t i : {0u, 1u, 2u}) CHECK(net.value(i) == 1);
  const auto events = net[1].take_events();
  CHECK(std::ranges::count(events, event_kind::erased, &gossip::event::kind) == 1);
  net[2].erase("room", net.now());
  net.run_for(2s);
  for (const std::size_t i : {0u, 1u, 2u}) CHECK(net.value(i) == 0);
  CHECK(net.equal());
}

TEST_CASE("updates by nodes that do not know of an erasure yet are erased, too") {
  rooms net(4);
  net.count(0, 5);
  net.run_for(2s);
  net.cut({2, 3});
  net[0].erase("room", net.now());
  net.count(0, 1);
  net.count(2, 100);
  net.run_for(5s);
  REQUIRE(net.value(1) == 1);
  REQUIRE(net.value(3) == 105);
  net.heal();
  net.run_for(60s);
  for (const std::size_t i : {0u, 1u, 2u, 3u}) CHECK(net.value(i) == 1);
  CHECK(net.equal());
}

TEST_CASE("of two concurrent erasures the later one wins") {
  rooms net(2);
  net.count(0, 5);
  net.run_for(2s);
  net.cut({0});
  net[0].erase("room", net.now());
  net.count(0, 1);
  net.run_for(10ms);
  net[1].erase("room", net.now());
  net.count(1, 10);
  net.heal();
  net.run_for(60s);
  for (const std::size_t i : {0u, 1u}) CHECK(net.value(i) == 10);
  CHECK(net.equal());
}

TEST_CASE("a new process keeps its updates when it learns that the object was erased before them") {
  rooms net(3);
  net.count(0, 5);
  net.run_for(2s);
  net[0].erase("room", net.now());
  net.run_for(2s);
  net.restart(1, net.options);
  net.open(1);
  net.count(1, 2);
  net.run_for(10s);
  for (const std::size_t i : {0u, 1u, 2u}) CHECK(net.value(i) == 2);
  CHECK(net.equal());
}

TEST_CASE("a node that was away for longer than the log reaches learns what was erased") {
  gossip::options options;
  options.log_bytes = 0;
  rooms net(3, options);
  net.count(0, 5);
  net.run_for(2s);
  net.cut({2});
  net[0].erase("room", net.now());
  net.run_for(5s);
  REQUIRE(net.value(2) == 5);
  net.heal();
  net.run_for(60s);
  CHECK(net.value(2) == 0);
  net.options.log_bytes = 1'000;  // for its own updates
  net.restart(1, net.options);
  net.open(1);
  net.count(1, 2);
  net.run_for(10s);
  for (const std::size_t i : {0u, 1u, 2u}) CHECK(net.value(i) == 2);
}

TEST_CASE("an erased object that the program holds takes the place of its name if there is no other room") {
  gossip::options options;
  options.max_erased_names = 0;
  rooms net(1, options);
  const auto second = net[0].open<g_counter>("second"), third = net[0].open<g_counter>("third");
  net[0].erase("second", net.now());
  net[0].erase("third", net.now());
  CHECK(net[0].objects().erased_names() == 0);
  net[0].update(third, test::one_more, net.now());
  CHECK(third->read(test::value) == 1);
}

TEST_CASE("names that are erased again and again take no room from others") {
  gossip::options options;
  options.max_objects = 10;
  rooms net(2, options);
  for (int i = 0; i < 100; ++i) {
    const std::string name = "meeting " + std::to_string(i);
    {
      const auto meeting = net[0].open<or_set<std::string>>(name, net.now());
      net[0].update(
          meeting, [](auto& all, auto& me) { return all.add(me, "somebody"); }, net.now());
      net.run_for(1s);
      CHECK(net[1].objects().find(meeting->key()));
      net[0].erase(name, net.now());
    }
    net.run_for(1s);
  }
  for (const std::size_t i : {0u, 1u}) {
    CHECK(net[i].objects().erased_names() == 100);
    CHECK(net[i].objects().size() <= 3);
    CHECK(net[i].objects().incomplete().empty());
    CHECK(net[i].health(net.now()).empty());
  }
}

TEST_CASE("arbitrary era numbers are invalid, and objects of the library cannot be erased") {
  const std::uint64_t second = gossip::next_era("room", gossip::next_era("room", 0, 1'000), 1'000);
  CHECK(gossip::era_start(second) == 1'001);
  CHECK(gossip::valid_era("room", second));
  CHECK_FALSE(gossip::valid_era("room", second + 1));
  CHECK_FALSE(gossip::valid_era("hall", second));
  CHECK_FALSE(gossip::valid_era("hearsay.members", gossip::next_era("hearsay.members", 0, 1'000)));
  rooms net(1);
  for (const char* name : {"", "hearsay.members"})
    CHECK_THROWS_AS(net[0].erase(name, net.now()), std::invalid_argument);
}
