// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/seeds.hpp"
#include "tests/unit/crdt/crdt_test.hpp"
#include "tests/unit/crdt/orders.hpp"

namespace counter_map_test {

using namespace hearsay;
using namespace std::chrono_literals;
using crdt_test::in_all_orders;
using crdt_test::joined;
using crdt_test::replica_with_id;

namespace {

using counts = counter_map<std::string>;

}  // namespace

TEST_CASE("the example of counter_map") {
  replica alice, bob;
  counts here, there;
  there.merge(here.increment(alice, "apples", 5));
  const auto gone = there.erase(bob, "apples");
  here.increment(alice, "apples", 2);
  here.merge(gone);
  CHECK(here.value("apples") == 2);
  CHECK(there.value("apples") == 0);
  CHECK_FALSE(there.contains("apples"));
  CHECK(there.empty());
  CHECK(there.size() == 0);
}

TEST_CASE("the size of a counter_map does not depend on the number of increments") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  counts map;
  const auto count = [&](int times) {
    for (int i = 0; i < times; ++i) {
      const std::string key = "key " + std::to_string(i % 100);
      map.increment(i % 3 == 0 ? alice : bob, key, 7);
      map.decrement(bob, key, 2);
    }
  };
  count(300);
  const auto before = map.metrics();
  const auto bytes = wire::encode(map).size();
  count(60'000);
  CHECK(map.metrics().bytes == before.bytes);
  CHECK(wire::encode(map).size() < bytes * 3 / 2);  // the numbers are longer
  CHECK(map.value("key 7") == 603 * 5);
  CHECK(map.size() == 100);
}

TEST_CASE("a counter_map throws where a number would be wrong, and stays as it is") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  counts map;
  map.increment(alice, "a", most);
  const counts before = map;
  CHECK_THROWS_AS(map.increment(alice, "a"), std::overflow_error);
  CHECK_THROWS_AS(map.increment(bob, "a"), std::overflow_error);
  CHECK_THROWS_AS(map.increment(alice, "a", -1), std::invalid_argument);
  CHECK(map == before);
  CHECK(map.increment(alice, "b", 0).is_bottom());
  CHECK(map.erase(bob, "b").is_bottom());
  CHECK(map == before);

  counts elsewhere;
  elsewhere.increment(bob, "a", 1);
  map.merge(elsewhere);
  CHECK_THROWS_AS(map.value("a"), std::overflow_error);
  map.erase(alice, "a");
  CHECK(map.increment(alice, "a", 3).value("a") == 3);
}

TEST_CASE("an erase cancels what it has seen, in all orders of delivery") {
  auto alice = replica_with_id(1), bob = replica_with_id(2), carol = replica_with_id(3);
  counts here;
  const auto one = here.increment(alice, "k", 10);
  counts there = here;
  const auto two = there.increment(bob, "k", 100);
  const auto erased = there.erase(carol, "k");
  const auto three = here.increment(alice, "k", 5);    // not seen by the erase
  const auto four = there.increment(bob, "k", 1'000);  // after it
  in_all_orders<counts>({one, two, erased, three, four},
                        [](const counts& x) { CHECK(x.value("k") == 1'005); });
}

TEST_CASE("a large counter_map is hashed in steps, with the same result as at once") {
  hearsay::replica alice, bob;
  hearsay::counter_map<int> all;
  const auto soon = alice.time().after(std::chrono::hours(1)),
             later = alice.time().after(std::chrono::hours(2));
  for (int key = 0; key < 6000; ++key)
    all.increment(key % 2 == 0 ? alice : bob, key, key % 3 == 0 ? soon : later);
  const hearsay::summary_key secret({});
  hearsay::counter_map<int> ended = all;
  ended.expire(soon.milliseconds());
  hearsay::summary sum = 0;
  int steps = 0;
  for (hearsay::cursor at; !at.end; ++steps) sum += all.summary(at, {.endings_from = later}, secret);
  CHECK(steps == 6);
  CHECK((sum == ended.summary({}, secret)));

  hearsay::strips pieces;
  pieces.add(alice.id(), {1, 3000}, 2);
  pieces.endings_from = later;
  const auto sums = [&](const hearsay::counter_map<int>& of) {
    std::vector<hearsay::strips::tally> found(2);
    for (hearsay::cursor at; !at.end;) of.add_sums(at, pieces, found, {}, secret);
    return std::pair(found[0].sum, found[1].sum);
  };
  CHECK(sums(all) == sums(ended));  // whose steps end at other dots
  ended.increment(alice, 5998);
  CHECK(sums(all).first == sums(ended).first);
  CHECK(sums(all).second != sums(ended).second);
}

TEST_CASE("missing_from includes increments after the first one") {
  auto alice = replica_with_id(1);
  counts here;
  here.increment(alice, "k", 1);
  counts there = here;
  here.increment(alice, "k", 1);
  there.merge(here.missing_from(there.context()));
  CHECK(there == here);
}

TEST_CASE("a tombstone of a counter goes after six calls of collect, and nothing erased comes back") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  counts here;
  here.increment(alice, "k", 5);
  counts there = here;
  there.merge(here.erase(bob, "k"));
  for (int i = 0; i < 5; ++i) CHECK(here.collect().is_bottom());
  CHECK(here.metrics().items == 1);
  const auto removed = here.collect();
  CHECK(here.metrics().items == 0);
  CHECK(here.metrics().bytes == sizeof here);
  const auto later = here.increment(alice, "k", 3);
  in_all_orders<counts>({there, removed, later}, [](const counts& x) { CHECK(x.value("k") == 3); });

  // A replica that has not erased its sum yet, or long ago, does not continue it.
  counts waiting = there;
  for (int i = 0; i < 3; ++i) waiting.collect();
  waiting.increment(alice, "k", 4);
  CHECK(joined(waiting, removed).value("k") == 4);
}

TEST_CASE("random histories of counters by key lose nothing, and bring nothing back") {
  struct node {
    replica me;
    counts state{};
    std::set<std::size_t> seen{};
  };
  for (const std::uint64_t seed : testing::scaled_seeds(3'000)) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const auto below = [&](std::size_t n) { return random() % n; };
    std::vector<node> nodes;
    for (std::uint64_t i = 1; i <= 3; ++i) nodes.push_back({replica_with_id(i)});
    std::vector<std::pair<std::string, std::int64_t>> changes;
    std::set<std::size_t> erased;
    const auto join = [&](node& to, const node& from) {
      to.state.merge(from.state);
      to.seen.insert(from.seen.begin(), from.seen.end());
    };
    const auto equalize = [&] {
      for (int i = 0; i < 2; ++i)
        for (node& a : nodes)
          for (node& b : nodes) join(a, b);
    };
    for (std::size_t steps = 3 + below(25); steps != 0; --steps) {
      node& one = nodes[below(3)];
      const std::string key(1, static_cast<char>('a' + below(2)));
      const auto what = below(100);
      if (what < 45) {
        const auto amount = static_cast<std::int64_t>(below(9)) - 3;
        amount < 0 ? one.state.decrement(one.me, key, -amount) : one.state.increment(one.me, key, amount);
        one.seen.insert(changes.size());
        changes.emplace_back(key, amount);
      } else if (what < 60) {
        one.state.erase(one.me, key);
        for (const auto i : one.seen)
          if (changes[i].first == key) erased.insert(i);
      } else if (what < 85) {
        join(one, nodes[below(3)]);
      } else {  // half the time that a replica can be away has passed; some notice it later
        equalize();
        for (node& each : nodes)
          if (below(3) != 0) each.state.collect();
      }
    }
    equalize();
    std::map<std::string, std::int64_t> expected;
    for (std::size_t i = 0; i < changes.size(); ++i)
      if (!erased.contains(i)) expected[changes[i].first] += changes[i].second;
    for (const node& each : nodes) {
      REQUIRE(each.state.value("a") == expected["a"]);
      REQUIRE(each.state.value("b") == expected["b"]);
    }
  }
}

TEST_CASE("the first increment under a key decides when it ends") {
  const auto time = std::make_shared<std::uint64_t>(1'000'000);
  auto alice = replica_with_id(1, time), bob = replica_with_id(2, time);
  counts here, there;
  here.increment(alice, "w", 1, alice.time().after(10s));
  there.merge(here);
  there.merge(here.increment(alice, "w", 1, alice.time().after(1h)));
  here.merge(there.increment(bob, "w", 1));
  CHECK(next_deadline(here) == deadline::from_milliseconds(1'010'000));
  CHECK(expire(here, 1'009'999).is_bottom());
  CHECK(here.value("w") == 3);

  *time += 10'000;
  const auto fresh =
      here.increment(alice, "w", 5, alice.time().after(10s));  // though `expire` was not called
  CHECK_FALSE(expire(here, *time).is_bottom());
  CHECK(here.value("w") == 5);
  CHECK(expire(here, *time).is_bottom());
  there.merge(fresh);
  expire(there, *time);
  CHECK(here == there);
  expire(there, *time + 10'000);
  CHECK(there.empty());
  CHECK(next_deadline(there) == deadline());
  CHECK(there.metrics().items == 0);
}

}  // namespace counter_map_test

TEST_CASE("counter_map: the totals of a key with many writers follow their sums") {
  using counters = hearsay::counter_map<std::string>;
  std::mt19937_64 random(1);
  std::vector<hearsay::replica> writers(30);
  std::vector<counters> own(writers.size());  // each has one writer, and so keeps no totals
  counters all;
  const std::uint64_t later = writers[0].time().wall() + 86'400'000;
  for (int step = 0; step < 1500; ++step) {
    const auto i = static_cast<std::size_t>(random() % writers.size());
    const std::uint64_t what = random() % 100, end = later + random() % 3;
    const auto until = hearsay::deadline::from_milliseconds(end);
    if (what < 50) all.merge(own[i].increment(writers[i], "k", what, until));
    if (what >= 50 && what < 80) own[i].merge(all.decrement(writers[i], "k", 3, until));
    if (what >= 80 && what < 90) all.merge(own[i].erase(writers[i], "k"));
    const counters delta = what == 99   ? all.expire(end)
                           : what == 98 ? all.clear(writers[i])
                           : what > 90  ? all.collect()
                                        : counters();
    std::int64_t sum = 0;
    std::size_t keys = 0;
    hearsay::deadline first;
    for (std::size_t each = 0; each < own.size(); ++each) {
      own[each].merge(delta.written_by(writers[each].id()));
      sum += own[each].value("k"), keys |= own[each].size(),
          first = std::min(first, own[each].next_deadline());
    }
    if (step % 100 == 0) all = hearsay::wire::decode<counters>(hearsay::wire::encode(all));
    REQUIRE(std::tuple(all.value("k"), all.size(), all.next_deadline()) == std::tuple(sum, keys, first));
  }
}
