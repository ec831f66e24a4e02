// SPDX-License-Identifier: BSL-1.0
//
// Objects that lack updates, and how peers repair them.
#include <set>
#include <utility>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"
#include "transport/gossip/ledger/loader.hpp"

namespace repair_test {

using namespace test;
using namespace hearsay;
using gossip::event_kind;

namespace {

/// A set of numbers whose updates can be made unreadable for single nodes.
struct fragile {
  static constexpr std::string_view crdt_name = "fragile";
  inline static std::size_t reader = 0;                                  // the node that decodes now
  inline static std::set<std::pair<std::size_t, std::uint64_t>> broken;  // node and number of the update

  or_set<std::uint64_t> numbers;
  max_register<std::uint64_t> update;

  bool operator==(const fragile&) const = default;
  void merge(const fragile& other) {
    numbers.merge(other.numbers);
    update.merge(other.update);
  }
  template <class F>
  void for_each_writer(F&& f) const {
    numbers.for_each_writer(f);
  }
  template <class Gone>
  void forget_writers(const Gone& gone) {
    numbers.forget_writers(gone);
  }
  template <class Archive>
  void save(Archive& archive) const {
    archive(numbers, update);
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(numbers, update);
    if (const auto* const last = update.get(); last && broken.contains({reader, *last}))
      throw decode_error("broken");
  }
};

/// Nodes that drop every delta that they cannot apply.
struct dropping_network : network {
  explicit dropping_network(std::size_t nodes, bool members = false) : network(nodes) {
    fragile::broken.clear();
    on_frame = [](std::size_t, std::size_t to, const bytes&) { fragile::reader = to; };
    options = defaults(nodes);
    options.set_aside_bytes = 0;
    if (members) {
      options.members.emplace();
      options.members->forget_after = 20min;
    }
    for (std::size_t i = 0; i < nodes; ++i) {
      add(options);
      state(i);
    }
    run_for(2s);
  }

  std::shared_ptr<gossip::replicated<fragile>> state(std::size_t i) {
    return (*this)[i].open<fragile>("f", now());
  }
  void change(std::size_t i, std::uint64_t update, bool there, std::uint64_t number) {
    (*this)[i].update(
        state(i),
        [&](fragile& all, replica& me) {
          return fragile{there ? all.numbers.add(me, number) : all.numbers.remove(me, number),
                         all.update.raise(me, update)};
        },
        now());
  }
  bool has(std::size_t i, std::uint64_t number) {
    return state(i)->read([&](const fragile& all) { return all.numbers.contains(number); });
  }
  bool complete(std::size_t i) const { return (*this)[i].objects().incomplete().empty(); }
  bool has_event(std::size_t i, event_kind kind) {
    for (const auto& each : (*this)[i].take_events()) {
      if (each.kind == kind) return true;
    }
    return false;
  }

  gossip::options options;
};

}  // namespace

TEST_CASE("an object that lacks an update stays usable, and a peer repairs it") {
  dropping_network net(3);
  fragile::broken = {{1, 1}};
  net.change(0, 1, true, 10);
  net.run_for(2s);
  net.change(0, 2, true, 20);
  net.run_for(500ms);
  CHECK_FALSE(net.has(1, 10));
  CHECK(net.has(1, 20));
  CHECK(net[1].versions() == net[0].versions());  // the vector advances all the same
  CHECK(net.has_event(1, event_kind::incomplete));
  CHECK(net[1].health(net.now()).size() == 1);
  CHECK(net[1].objects().gaps().complete_up_to(net[0].self().id(), 2) ==
        0);  // so that others do not rely on this node
  fragile::broken.clear();
  REQUIRE(net.run_until(net.now() + 90s, [&] { return net.equal(); }));
  CHECK(net.has(1, 10));
  CHECK(net.has_event(1, event_kind::repaired));
  CHECK(net[1].health(net.now()).empty());
  CHECK(net[1].objects().gaps().complete_up_to(net[0].self().id(), 2) == 2);
}

TEST_CASE("two nodes that each lack something repair each other") {
  dropping_network net(3);
  fragile::broken = {{0, 1}, {0, 2}, {1, 2}};  // copies of the writer's object are unreadable, too
  net.change(2, 1, true, 10);
  net.run_for(2s);
  net.change(2, 2, true, 20);
  net.run_for(2s);
  fragile::broken = {{0, 1}};
  net.crash(2);
  REQUIRE_FALSE(net.complete(0));
  REQUIRE_FALSE(net.complete(1));
  fragile::broken.clear();
  net.run_for(90s);
  for (const std::size_t i : {0u, 1u}) CHECK(net.has(i, 10));
}

TEST_CASE("a new node that copies an incomplete object marks it as incomplete, too") {
  dropping_network net(4);
  net.crash(3);
  fragile::broken = {{0, 1}};
  net.change(1, 1, true, 10);
  net.run_for(2s);
  REQUIRE_FALSE(net.complete(0));
  net.cut({0, 3});
  net.options.log_bytes = 0;
  net.options.seeds = {network::name(0)};
  net.restart(3, net.options);
  net.state(3);
  net.change(0, 0, true, 30);
  REQUIRE(net.run_until(net.now() + 30s, [&] { return net.has(3, 30); }));
  net.run_for(5s);
  if (net[3].versions().at(net[1].self().id()) != 0) CHECK((net.has(3, 10) || !net.complete(3)));
  fragile::broken.clear();
  net.heal();
  REQUIRE(net.run_until(net.now() + 120s, [&] { return net.equal(); }));
  for (std::size_t i = 0; i < 4; ++i) CHECK(net.has(i, 10));
}

TEST_CASE("an update that was lost with its last holder is reported, and the object counts as complete") {
  dropping_network net(3, true);
  fragile::broken = {{0, 1}, {1, 1}};
  net.change(2, 1, true, 10);
  net.run_for(2s);
  REQUIRE_FALSE(net.complete(0));
  net.crash(2);
  net.run_for(5min);
  CHECK_FALSE(net.has_event(0, event_kind::updates_lost));
  net.run_for(30min);
  CHECK(net.has_event(0, event_kind::updates_lost));
  for (const std::size_t i : {0u, 1u}) CHECK(net.complete(i));
}

TEST_CASE("an object that was incomplete for long brings no removed element back") {
  dropping_network net(4, true);
  net.change(3, 1, true, 10);
  net.run_for(2s);
  for (std::size_t i = 0; i < 4; ++i) REQUIRE(net.has(i, 10));
  net.crash(3);
  // Node 0 misses the removal of an element whose writer is gone.
  for (std::uint64_t update = 1; update < 10; ++update) fragile::broken.insert({0, update});
  net.change(1, 2, false, 10);
  net.run_for(2s);
  net.change(0, 0, true, 30);
  REQUIRE(net.has(0, 10));
  REQUIRE_FALSE(net.complete(0));
  net.run_for(60min);  // by now the others have forgotten the member that added the element
  fragile::broken.clear();
  REQUIRE(net.run_until(net.now() + 10min, [&] { return net.complete(0); }));
  net.run_for(1min);
  for (std::size_t i = 0; i < 3; ++i) {
    CAPTURE(i);
    CHECK_FALSE(net.has(i, 10));
    CHECK(net.has(i, 30));
  }
}

TEST_CASE("a batch in the log that cannot be decoded stays missing") {
  gossip::options options;
  options.storage = std::make_shared<hearsay::sim::disk>([](auto done) { done(); }, [] { return 0; });
  gossip::options smaller = options;
  smaller.wire.string_bytes = 50;
  const std::string name(100, 's');  // the batch has it
  gossip::counters stats;
  gossip::event_list events;
  gossip::identity first(replica(replica_id{1}));
  gossip::ledger before(options, first, stats, events);
  const auto set = before.open<or_set<std::string>, gossip::no_mutex>(name, 0s);
  set->update(
      first.self(), [](auto& all, auto& me) { return all.add(me, "x"); },
      [&] { before.flushes.touched(set, 0s); });
  before.own.flush(0s);
  REQUIRE(before.versions.at(replica_id{1}) == 1);

  gossip::identity second(replica(replica_id{2}));
  gossip::ledger after(smaller, second, stats, events);
  load(after, 0s);
  after.open<or_set<std::string>, gossip::no_mutex>(name, 0s);
  causal_context lacks;
  lacks.insert(dot{replica_id{1}, 1});
  after.gaps.add(set->key(), lacks, gossip::gap_cause::no_room, 0s);
  after.copied.repair_from_log(set->key(), 0s);
  CHECK(after.objects.incomplete().contains(set->key()));
}

TEST_CASE("an unopened object takes no room from the others, and is complete soon after it is opened") {
  network net(11);
  auto options = network::defaults(3);
  options.set_aside_bytes = 10'000;
  options.log_bytes = 5'000;
  for (std::size_t i = 0; i < 3; ++i) net.add(options);
  auto big = net[0].open<or_set<std::string>>("big");
  auto small = net[0].open<g_counter>("small");
  auto there = net[2].open<g_counter>("small");
  for (std::uint64_t i = 1; i <= 300; ++i) {
    net[0].update(
        big, [&](auto& set, auto& me) { return set.add(me, std::string(100, 'x') + std::to_string(i)); },
        net.now());
    net[0].update(
        small, [](auto& counter, auto& me) { return counter.increment(me); }, net.now());
    net.run_for(20ms);
  }
  net.run_for(1s);
  CHECK(there->read([](const auto& counter) { return counter.value(); }) == 300);
  CHECK(net[2].objects().set_aside_bytes() <= options.set_aside_bytes);
  CHECK(net[2].health(net.now()).at(0).name == "big");
  auto late = net[2].open<or_set<std::string>>("big", net.now());
  REQUIRE(net.run_until(net.now() + 10s,
                        [&] { return late->read([](const auto& set) { return set.size(); }) == 300; }));
  net.run_for(2s);
  CHECK(late->try_turn()->hash({}) == big->try_turn()->hash({}));
  CHECK(net[2].health(net.now()).empty());
}

}  // namespace repair_test
