// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cstdint>
#include <string>

#include "tests/catch.hpp"
#include "tests/seeds.hpp"
#include "tests/unit/membership/group.hpp"

namespace leaves_test {

using namespace test;
using hearsay::g_counter;

namespace {

const hearsay::sim::link far{.latency_min = 5ms, .latency_max = 15ms};

/// Ordinary members, and after them members behind NATs.
struct fleet : group {
  fleet(std::uint64_t seed, std::size_t ordinary, std::size_t leaves) : group(seed, ordinary, far) {
    run_for(2s);
    for (std::size_t i = 0; i < leaves; ++i) add_leaf();
  }
  void add_leaf() {
    add(default_options());
    set_behind_nat(size() - 1);
  }
  replica_id id(std::size_t i) const { return (*this)[i].self().id(); }
  const membership::member& member(std::size_t at, std::size_t i) const {
    const membership::member* const found = (*this)[at].known_members().find(id(i));
    REQUIRE(found != nullptr);
    return *found;
  }
  /// Whether a node names another one as its hub.
  bool has_hub(std::size_t leaf, std::size_t hub) const {
    const auto& own = member(leaf, leaf);
    return own.is_leaf() &&
           own.profile.tags.at(membership::hubs_tag).find(fmt::to_string(id(hub))) != std::string::npos;
  }
  /// Makes an update, and returns the time until all running nodes have it.
  duration spread(std::size_t from) {
    const auto counter = [this](std::size_t i) { return (*this)[i].open<g_counter>("n", now()); };
    const auto value = [&](std::size_t i) {
      return counter(i)->read([](const g_counter& n) { return n.value(); });
    };
    (*this)[from].update(
        counter(from), [](auto& n, auto& me) { n.increment(me); }, now());
    const instant begin = now();
    run_until(begin + 1min, [&] {
      for (std::size_t i = 0; i < size(); ++i) {
        if (alive(i) && value(i) != value(from)) return false;
      }
      return true;
    });
    return now() - begin;
  }
};

std::uint64_t draw_seed() {
  const std::uint64_t seed = GENERATE(from_range(testing::seeds(3, 200)));
  UNSCOPED_INFO(hearsay::sim::replay(seed));
  return seed;
}

}  // namespace

TEST_CASE("members that only dial out are suspected by nobody, and hear of updates at once", "[leaves]") {
  const auto [ordinary, leaves] =
      GENERATE(std::pair<std::size_t, std::size_t>(1, 1), std::pair<std::size_t, std::size_t>(1, 40),
               std::pair<std::size_t, std::size_t>(12, 10));
  CAPTURE(ordinary, leaves);
  fleet all(draw_seed(), ordinary, leaves);
  REQUIRE(all.settle_and_rest());
  CHECK(all.count[event_kind::member_died] == 0);
  if (ordinary == 1) CHECK(all.frames().cut == 0);  // no leaf has dialled another one
  all.count.clear();
  for (std::size_t i = 0; i < all.size(); ++i) CHECK(all.member(0, i).is_leaf() == (i >= ordinary));
  for (const std::size_t from : {std::size_t{0}, all.size() - 1}) {
    all.run_for(1min);
    CHECK(all.spread(from) < (ordinary == 1 ? 100ms : 1500ms));
  }
  CHECK(all.count[event_kind::member_suspected] == 0);
  CHECK(all.count[event_kind::member_died] == 0);
}

TEST_CASE("a node that can be dialled never shows itself as a leaf", "[leaves]") {
  fleet all(draw_seed(), 5, 5);
  REQUIRE(all.settle_and_rest());
  for (const auto& [at, event] : all.events) {
    for (std::size_t i = 0; i < 5; ++i)
      CHECK_FALSE((event.kind == event_kind::member_changed && event.peer == all.id(i)));
  }
}

TEST_CASE("a hub gets what only its leaf has, although their version vectors are equal", "[leaves]") {
  fleet all(draw_seed(), 2, 1);  // a hub without another ordinary member would audit its leaves
  REQUIRE(all.settle_and_rest());
  const auto at_hub = all[0].open<g_counter>("n", all.now()),
             at_leaf = all[2].open<g_counter>("n", all.now());
  // No batch has these 40, as if the leaf had got them in a comparison with a node that has died since.
  at_leaf->read([](const g_counter& n) {
    hearsay::replica gone(replica_id{7});
    const_cast<g_counter&>(n).increment(gone, 40);
  });
  CHECK(all.spread(2) < 1min);
  CHECK(at_hub->read([](const g_counter& n) { return n.value(); }) == 41);
}

TEST_CASE("a leaf has three hubs at most, and sends nothing to other members", "[leaves]") {
  fleet all(draw_seed(), 6, 6);
  REQUIRE(all.settle_and_rest());
  const std::size_t leaf = all.size() - 1;
  CHECK(all[leaf].unacknowledged().size() == membership::max_hubs);
  CHECK(all.has_hub(leaf, 0));  // the seed
  const auto cut_before = all.frames().cut;
  all.spread(leaf);
  all.run_for(1min);
  CHECK(all.frames().cut == cut_before);  // nobody has tried a way that does not exist
}

TEST_CASE("all members learn of the crash of a leaf within eight seconds", "[leaves]") {
  fleet all(draw_seed(), GENERATE(std::size_t{1}, std::size_t{4}), 10);
  REQUIRE(all.settle_and_rest());
  all.count.clear();
  all.crash(all.size() - 1);
  CHECK(all.settle(8s));
  CHECK(all.count[event_kind::member_died] == all.size() - 1);
}

TEST_CASE("a leaf that is cut off for four seconds is not declared dead", "[leaves]") {
  fleet all(draw_seed(), 1, 3);
  REQUIRE(all.settle_and_rest());
  all.cut({3});
  all.run_for(4s);  // as long as it takes to replace a connection that a NAT has forgotten
  all.heal();
  all.run_for(1min);
  CHECK(all.count[event_kind::member_died] == 0);
}

TEST_CASE("leaves outlive the restart of their only hub", "[leaves]") {
  fleet all(draw_seed(), 1, 10);
  REQUIRE(all.settle_and_rest());
  const replica_id hub = all.id(0);
  all.crash(0);
  all.run_for(2min);
  // A leaf cannot know whether the other leaves are alive, and does not accuse them.
  for (const auto& [who, member] : all[1].members())
    CHECK((member.status == status::alive) == (who == all.id(1)));
  all.restart(0, group::default_options());
  CHECK(all.settle(10s));
  all.run_for(1min);
  CHECK(all.has_hub(1, 0));
  for (const auto& [at, event] : all.events)
    CHECK((event.kind != event_kind::member_died || event.peer == hub));
}

TEST_CASE("a leaf that dies with its hub is declared dead, too", "[leaves]") {
  fleet all(draw_seed(), 3, 0);
  all.add_leaf();
  for (const std::size_t other : {1U, 2U}) all.cut(3, other), all.cut(other, 3);
  REQUIRE(all.settle_and_rest());
  all.crash(0);
  all.crash(3);
  CHECK(all.settle(45s));
}

TEST_CASE("a leaf whose hubs are gone finds another one", "[leaves]") {
  fleet all(draw_seed(), 6, 1);
  REQUIRE(all.settle_and_rest());
  const replica_id leaf = all.id(6);
  std::vector<std::size_t> hubs;
  for (std::size_t i = 0; i < 6; ++i) {
    if (all.has_hub(6, i)) hubs.push_back(i);
  }
  for (const std::size_t each : hubs) all.crash(each);
  all.run_for(2min);
  CHECK(all.all_see(all.running()));
  CHECK(all[6].unacknowledged().size() == 3);
  for (const auto& [at, event] : all.events)
    CHECK_FALSE((event.kind == event_kind::member_died && event.peer == leaf));
}

TEST_CASE("a member is a leaf only while nobody can dial it", "[leaves]") {
  fleet all(draw_seed(), 3, 1);
  all[3].set_tags({{"zone", "home"}}, all.now());
  REQUIRE(all.settle_and_rest());
  all[3].set_tags({{"zone", "train"}}, all.now());
  all.run_for(5s);
  CHECK(all.member(0, 3).is_leaf());
  CHECK(all.member(0, 3).profile.tags.at("zone") == "train");
  all.set_behind_nat(3, false);
  all.run_for(5s);
  CHECK(all.member(0, 3).profile.tags == membership::tag_map{{"zone", "train"}});
  all.set_behind_nat(3);
  all.move(3);
  all.run_for(5s);
  CHECK(all.member(0, 3).is_leaf());
  CHECK(all.count[event_kind::member_died] == 0);
}

TEST_CASE("a leaf and a hub hand their last updates to each other when they leave", "[leaves]") {
  fleet all(draw_seed(), 1, 1);
  REQUIRE(all.settle_and_rest());
  const std::size_t leaving = GENERATE(0U, 1U);
  all.spread(leaving);
  all[leaving].leave(all.now());
  REQUIRE(all.run_until(all.now() + 2s, [&] { return all[leaving].left(all.now()); }));
  CHECK(all[leaving].handed_over());
  CHECK(all.status_of(1 - leaving, all.id(leaving)) == status::left);
}

TEST_CASE("a leaf that is cut off does not take itself for the last member", "[leaves]") {
  const std::size_t leaves = GENERATE(1U, 3U);
  const bool hub_leaves = GENERATE(false, true);
  fleet all(draw_seed(), 1, leaves);
  REQUIRE(all.settle_and_rest());
  if (hub_leaves) {
    all[0].leave(all.now());
    all.run_for(2s);
  }
  all.crash(0);
  all.run_for(5min);
  all[1].leave(all.now());
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[1].left(all.now()); }));
  CHECK(all[1].handed_over() == (hub_leaves && leaves == 1));
}

TEST_CASE("without members, all nodes that only dial out get an update and a presence at once", "[leaves]") {
  gossip::options options;
  options.seeds = {group::name(0)};
  fleet all(draw_seed(), 0, 0);
  for (std::size_t i = 0; i < 40; ++i) all.add(options), all.set_behind_nat(i, i != 0);
  all.run_for(1min);
  CHECK(all.spread(7) < 150ms);
  all[7].presences().publish(1, hearsay::bytes(3), all.now());
  all.run_for(100ms);
  for (std::size_t i = 0; i < all.size(); ++i) CHECK(all[i].presences().all(1).size() == (i == 7 ? 0 : 1));
}

TEST_CASE("a member that moves stays the same member", "[moves]") {
  const std::size_t nodes = GENERATE(2U, 8U);
  fleet all(draw_seed(), nodes, 0);
  REQUIRE(all.settle_and_rest());
  all.count.clear();
  const replica_id before = all.id(1);
  all.move(1);
  all.run_for(1s);
  CHECK(all.id(1) == before);
  for (std::size_t i = 0; i < nodes; ++i)
    CHECK(all.member(i, 1).profile.endpoint == all[1].options().endpoint);
  CHECK(all.spread(0) < 1500ms);
  all.run_for(1min);
  CHECK(all.count[event_kind::member_changed] == nodes - 1);
  CHECK(all.count[event_kind::member_died] + all.count[event_kind::member_joined] == 0);
  CHECK_THROWS_AS(all[1].set_endpoint("", all.now()), std::invalid_argument);
}

}  // namespace leaves_test
