// SPDX-License-Identifier: BSL-1.0
//
// What objects forget with time, on nodes with and without members.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"

namespace expiry_test {

using namespace hearsay;
using namespace std::chrono_literals;
using sim::cluster;

namespace {

using map = lww_map<int, int>;
using names = or_set<std::string>;

constexpr auto keep = 10min;

/// Four nodes. The first ones have members.
struct nodes : cluster {
  explicit nodes(std::size_t with_members, std::size_t log_bytes = std::size_t{1} << 20) : cluster(1, {}) {
    for (std::size_t i = 0; i < 4; ++i) {
      gossip::options options;
      options.seeds = {name(0), name(1), name(2), name(3)};
      options.log_bytes = log_bytes;
      if (i < with_members) {
        options.members.emplace().keep_removals = keep;
      } else {
        options.keep_removals = keep;
      }
      add(options);
      run_for(17s);  // so that each node removes at another time
    }
    for (std::size_t i = 0; i < 4; ++i) map_of(i), text_of(i), names_of(i);
  }

  std::shared_ptr<gossip::replicated<map>> map_of(std::size_t i) {
    return (*this)[i].open<map>("map", now());
  }
  std::shared_ptr<gossip::replicated<text>> text_of(std::size_t i) {
    return (*this)[i].open<text>("text", now());
  }
  std::shared_ptr<gossip::replicated<names>> names_of(std::size_t i) {
    return (*this)[i].open<names>("names", now());
  }
  template <class Object, class Change>
  void change(std::size_t i, const Object& object, Change how) {
    (*this)[i].update(object, how, now());
  }
  void put(std::size_t i, int key) {
    change(i, map_of(i), [key](map& all, replica& me) { return all.put(me, key, 1); });
  }
  void erase(std::size_t i, int key) {
    change(i, map_of(i), [key](map& all, replica& me) { return all.erase(me, key); });
  }
  bool has(std::size_t i, int key) {
    return map_of(i)->read([key](const map& all) { return all.contains(key); });
  }
  /// Whether node i has the same keys, text and names as node 0.
  bool agrees(std::size_t i) {
    const auto content = [this](std::size_t of) {
      return std::tuple(
          map_of(of)->read([](const map& all) { return std::map<int, int>(all.begin(), all.end()); }),
          text_of(of)->read([](const text& all) { return all.str(); }),
          names_of(of)->read([](const names& all) { return std::set<std::string>(all.begin(), all.end()); }));
    };
    return content(i) == content(0);
  }
};

}  // namespace

TEST_CASE("erased keys and characters expire, with and without members") {
  for (const std::size_t with_members : {0u, 2u, 4u}) {
    CAPTURE(with_members);
    nodes all(with_members);
    std::size_t most = 0;
    for (int minute = 0; minute < 120; ++minute) {
      const auto who = static_cast<std::size_t>(minute) % 4;
      for (int key = minute * 10; key < minute * 10 + 10; ++key) {
        all.put(who, key);
        all.erase(who, key);
      }
      all.change(who, all.text_of(who), [](text& one, replica& me) { return one.insert(me, 0, "word "); });
      all.run_for(1min);
      all.change(who, all.text_of(who), [](text& one, replica& me) { return one.erase(me, 0, 5); });
      for (std::size_t i = 0; i < 4; ++i) most = std::max(most, all.map_of(i)->read(metrics_of<map>).dots);
    }
    CHECK(most <= 10 * (10 + 3 + 1));  // a quarter of `keep` later, at the next minute
    const auto before = all.totals();
    all.run_for(2h);
    for (std::size_t i = 0; i < 4; ++i) {
      CAPTURE(i);
      CHECK(all.map_of(i)->read(metrics_of<map>).dots == 0);
      CHECK(all.text_of(i)->read(metrics_of<text>).dots == 0);
      CHECK(all.agrees(i));
    }
    // Nodes that remove at different times send nothing because of it.
    const auto after = all.totals();
    CHECK(after.unequal_states <= 2);
    CHECK(after.offers - before.offers <= 2);
    CHECK(after.payload_out - before.payload_out < 10'000);
    if (with_members != 2) CHECK(all.equal());
  }
}

TEST_CASE("an idle cluster compares no objects for a day, and few when it forgets a member", "[long]") {
  nodes all(4);
  for (std::size_t i = 0; i < 4; ++i) {
    all.put(i, static_cast<int>(i));
    all.erase(i, static_cast<int>(i));
    all.change(i, all.names_of(i), [](names& set, replica& me) { set.add(me, "x"), set.remove(me, "x"); });
    all.run_for(1min);
  }
  all.crash(3);
  all.run_for(1min);
  const auto questions = [&] {
    return all.totals().frames_out[static_cast<std::size_t>(gossip::kind::fetch)];
  };
  const auto before = questions();
  all.run_for(24h);
  CHECK(questions() == before);
  all.run_for(2h);  // the members forget the dead one at different times, and compare hashes for that
  CHECK(questions() - before <= 12);
  CHECK(all.map_of(0)->read(metrics_of<map>).dots == 0);
  CHECK(all.names_of(0)->read(metrics_of<names>).replicas == 4);
}

TEST_CASE("a node that was cut off brings back no erased key, even if it was away for longer than agreed") {
  for (const std::size_t with_members : {0u, 2u, 4u}) {
    for (const auto away : {9min, 60min}) {
      CAPTURE(with_members, away.count());
      nodes all(with_members, 2'000);  // too small for what the node misses, so it gets whole objects
      for (int key = 0; key < 5; ++key) all.put(0, key);
      all.run_for(1min);
      REQUIRE(all.has(3, 4));
      all.cut({3});
      for (int key = 0; key < 5; ++key) all.erase(1, key);
      for (int key = 100; key < 400; ++key) all.put(1, key), all.run_for(100ms);
      all.put(3, 1'000);
      all.run_for(away - 30s);
      all.heal();
      all.run_for(1min);
      CHECK(all.has(0, 1'000));
      all.run_for(1h);  // by now the nodes have forgotten the erased keys
      for (std::size_t i = 0; i < 4; ++i) {
        CAPTURE(i);
        CHECK(all.agrees(i));
        CHECK(all.has(i, 399));
        CHECK_FALSE(all.has(i, 0));
      }
    }
  }
}

TEST_CASE("erased keys can be kept for ever") {
  for (const bool members : {false, true}) {
    CAPTURE(members);
    gossip::options options;
    options.seeds = {cluster::name(0)};
    options.keep_removals = gossip::duration::max();
    if (members) options.members.emplace().keep_removals = gossip::duration::max();
    cluster all(1, {});
    for (std::size_t i = 0; i < 2; ++i) all.add(options).open<map>("map");
    const auto here = all[0].open<map>("map");
    all[0].update(
        here, [](map& one, replica& me) { return one.erase(me, 1); }, all.now());
    all.run_for(100h);
    for (std::size_t i = 0; i < 2; ++i) CHECK(all[i].open<map>("map")->read(metrics_of<map>).dots == 1);
    CHECK(all.equal());
  }
}

TEST_CASE("without members, nobody forgets a writer, and no removed element ever returns") {
  nodes all(0);
  all.change(0, all.names_of(0), [](names& one, replica& me) { return one.add(me, "x"); });
  all.run_for(1min);
  all.cut({3});
  all.change(1, all.names_of(1), [](names& one, replica& me) { return one.remove(me, "x"); });
  all.run_for(1min);
  all.crash(0);
  all.run_for(10h);
  CHECK(all.names_of(1)->read(metrics_of<names>).replicas == 1);
  all.heal();
  all.run_for(1min);
  for (std::size_t i = 1; i < 4; ++i)
    CHECK(all.names_of(i)->read([](const names& one) { return one.empty(); }));
}

}  // namespace expiry_test
