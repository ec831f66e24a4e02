// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <functional>
#include <iterator>
#include <set>
#include <string>
#include <unordered_set>

#include <hearsay/crdt/or_set.hpp>

#include "tests/seeds.hpp"
#include "tests/unit/crdt/crdt_test.hpp"

namespace or_set_test {

using namespace hearsay;
using crdt_test::choices;
using crdt_test::joined;
using crdt_test::replica_with_id;

using word_set = or_set<std::string>;
using number_set = or_set<std::uint64_t>;

static_assert(crdt<word_set> && crdt<number_set>);
static_assert(std::forward_iterator<word_set::const_iterator>);
static_assert(std::is_nothrow_move_constructible_v<word_set>);
static_assert(std::is_nothrow_swappable_v<word_set>);

TEST_CASE("the example of or_set") {
  replica alice, bob;
  word_set here, there;
  there.merge(here.add(alice, "apple"));
  const auto gone = there.remove(bob, "apple");
  here.add(alice, "apple");
  here.merge(gone);
  CHECK(here.contains("apple"));
  CHECK(there.empty());
  there.merge(here);
  CHECK(there == here);
  CHECK(fmt::to_string(here) == "{apple}");
}

TEST_CASE("an add wins over a concurrent remove") {
  replica alice, bob;
  word_set x, y;
  y.merge(x.add(alice, "k"));
  const auto removed = x.remove(alice, "k");
  const auto renewed = y.add(bob, "k");
  CHECK(joined(x, renewed).contains("k"));
  CHECK(joined(y, removed).contains("k"));
  CHECK(joined(x, y) == joined(y, x));
}

TEST_CASE("a remove deletes what it has seen, even if that arrives later") {
  replica alice, bob;
  word_set x, y, z;
  const auto added = x.add(alice, "k");
  y.merge(added);
  const auto removed = y.remove(bob, "k");
  z.merge(removed);
  z.merge(added);
  CHECK(z.empty());
  CHECK(z == joined(x, removed));
}

TEST_CASE("the delta of a repeated add also removes the old dot") {
  replica alice;
  word_set x, y;
  const auto first = x.add(alice, "k");
  const auto second = x.add(alice, "k");
  CHECK(x.size() == 1);
  y.merge(second);
  CHECK(y == x);
  y.merge(first);  // comes late
  CHECK(y == x);
  CHECK(y.metrics().dots == 1);
}

TEST_CASE("removing an absent element and clearing an empty set return bottom") {
  replica alice;
  word_set x;
  CHECK(x.remove(alice, "k").is_bottom());
  CHECK(x.clear(alice).is_bottom());
  x.add(alice, "k");
  x.remove(alice, "k");
  CHECK(x.remove(alice, "k").is_bottom());
  CHECK(x.clear(alice).is_bottom());
  CHECK(x.empty());
  CHECK_FALSE(x.is_bottom());
}

TEST_CASE("elements that are added concurrently survive a clear") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  word_set x;
  for (const auto* word : {"a", "b", "c"}) x.add(alice, word);
  auto y = x;
  const auto cleared = x.clear(alice);
  CHECK(x.empty());
  y.add(bob, "b");
  y.add(bob, "d");
  y.merge(cleared);
  CHECK(fmt::to_string(y) == "{b, d}");
}

TEST_CASE("removed elements take no memory") {
  replica alice;
  number_set x;
  for (int round = 0; round < 20; ++round) {
    for (std::uint64_t i = 0; i < 100; ++i) x.add(alice, i);
    for (std::uint64_t i = 0; i < 100; ++i) x.remove(alice, i);
  }
  CHECK(wire::encode(x).size() < 20);
  CHECK(x.metrics().bytes == sizeof x);
}

namespace {

// The model of a replica is the set of operations that it has received. Its contents follow from that alone.
struct operation {
  dot added;  // counter 0 if the operation adds nothing
  std::uint64_t element = 0;
  std::set<dot> observed;  // the dots that the operation removes
};

struct replica_model {
  std::set<std::size_t> received;

  std::set<std::pair<std::uint64_t, dot>> visible(const std::vector<operation>& all) const {
    std::set<dot> dead;
    for (const auto i : received) dead.insert(all[i].observed.begin(), all[i].observed.end());
    std::set<std::pair<std::uint64_t, dot>> alive;
    for (const auto i : received) {
      if (all[i].added.counter != 0 && !dead.contains(all[i].added))
        alive.emplace(all[i].element, all[i].added);
    }
    return alive;
  }
  causal_context context(const std::vector<operation>& all) const {
    causal_context dots;
    for (const auto i : received) {
      if (all[i].added.counter != 0) dots.insert(all[i].added);
      for (const auto& d : all[i].observed) dots.insert(d);
    }
    return dots;
  }
};

template <class T>
void check_histories(std::uint64_t seeds, const std::function<T(std::uint64_t)>& element) {
  for (const std::uint64_t seed : testing::scaled_seeds(seeds)) {
    CAPTURE(seed);
    choices choose(seed);
    const auto count = 2 + choose.below(3);
    const auto elements = 1 + choose.below(seed % 2 == 0 ? 4 : 60);
    std::vector<operation> operations;
    std::vector<or_set<T>> deltas, states(count);
    std::vector<replica_model> models(count);
    std::vector<replica> writers;
    for (std::uint64_t i = 0; i < count; ++i) writers.push_back(replica_with_id(100 - i));

    for (int step = 0; step < 150; ++step) {
      CAPTURE(step);
      const auto at = choose.below(count);
      const auto what = choose.below(elements);
      const auto from = choose.below(count);
      const auto visible = models[at].visible(operations);
      operation op{.added = {}, .element = what, .observed = {}};
      const bool all = choose.one_in(60);
      for (const auto& [e, d] : visible) {
        if (all || e == what) op.observed.insert(d);
      }
      switch (choose.below(7)) {
        case 0:
        case 1: {  // add
          if (all) break;
          op.added = {writers[at].id(), states[at].context().next(writers[at].id())};
          for (const auto& other : operations) CHECK(other.added != op.added);
          deltas.push_back(states[at].add(writers[at], element(what)));
          operations.push_back(op);
          models[at].received.insert(operations.size() - 1);
          break;
        }
        case 2: {  // remove, or clear
          const auto delta =
              all ? states[at].clear(writers[at]) : states[at].remove(writers[at], element(what));
          CHECK(delta.is_bottom() == op.observed.empty());
          CHECK(delta.context().dots() == op.observed.size());
          deltas.push_back(delta);
          operations.push_back(op);
          models[at].received.insert(operations.size() - 1);
          break;
        }
        case 3:
          states[at].merge(states[from]);
          models[at].received.insert(models[from].received.begin(), models[from].received.end());
          break;
        case 4: {  // several deltas as one
          or_set<T> batch;
          const auto before = states[at];
          for (auto n = choose.below(5); n != 0 && !deltas.empty(); --n) {
            const auto i = choose.below(deltas.size());
            batch.merge(deltas[i]);
            models[at].received.insert(i);
          }
          const auto changes = states[at].absorb(batch);
          CHECK(joined(before, changes) == states[at]);
          CHECK(changes.is_bottom() == (before == states[at]));
          break;
        }
        case 5: {  // what this replica lacks of another's state
          const auto before = states[at].context();
          const auto lacked = states[from].missing_from(before);
          CHECK(lacked.context() == states[from].context().minus(before));
          CHECK(joined(states[at], lacked).context() == joined(before, states[from].context()));
          const auto there = models[from].visible(operations);
          for (const auto& [e, d] : there) CHECK((before.contains(d) || lacked.contains(element(e))));
          CHECK(lacked.size() <= there.size());
          CHECK(crdt_test::below_or_equal(lacked, states[from]));
          break;
        }
        default:
          if (!deltas.empty()) {  // any delta, again or with a gap
            const auto i = choose.below(deltas.size());
            states[at].merge(deltas[i]);
            models[at].received.insert(i);
          }
      }
      const auto& x = states[at];
      const auto expected = models[at].visible(operations);
      std::set<T> values;
      for (const auto& [e, d] : expected) values.insert(element(e));
      REQUIRE(std::set<T>(x.begin(), x.end()) == values);
      CHECK(static_cast<std::size_t>(std::distance(x.begin(), x.end())) == x.size());
      CHECK(x.size() == values.size());
      CHECK(x.empty() == values.empty());
      for (std::uint64_t e = 0; e < elements; ++e)
        CHECK(x.contains(element(e)) == values.contains(element(e)));
      CHECK(x.context() == models[at].context(operations));
      CHECK(x.metrics().dots == expected.size());
      CHECK(x.metrics().items == values.size());
    }

    for (std::size_t i = 0; i < count; ++i) {
      crdt_test::check_bytes(states[i]);
      for (std::size_t j = 0; j < count; ++j) {
        const bool equal = models[i].visible(operations) == models[j].visible(operations) &&
                           models[i].context(operations) == models[j].context(operations);
        CHECK((states[i] == states[j]) == equal);
        CHECK((wire::encode(states[i]) == wire::encode(states[j])) == equal);
        CHECK(joined(states[i], states[j]) == joined(states[j], states[i]));
      }
    }
    auto all_in_order = or_set<T>{}, all_shuffled = or_set<T>{};
    for (const auto& delta : deltas) all_in_order.merge(delta);
    std::shuffle(deltas.begin(), deltas.end(), choose.engine());
    for (const auto& delta : deltas) all_shuffled.merge(delta);
    CHECK(all_in_order == all_shuffled);
    CHECK(wire::encode(all_in_order) == wire::encode(all_shuffled));

    crdt_test::check_parts(states[0], 1 + choose.below(200), [&] {
      states[0].add(writers[0], element(choose.below(elements)));
      if (choose.one_in(2)) states[0].remove(writers[0], element(choose.below(elements)));
      if (choose.one_in(3)) states[0].merge(choose.of(states));
    });
  }
}

}  // namespace

TEST_CASE("the contents of a set of numbers follow from the operations that it has received") {
  check_histories<std::uint64_t>(100, [](std::uint64_t i) { return i * 77; });
}

TEST_CASE("the contents of a set of strings follow from the operations that it has received") {
  check_histories<std::string>(100,
                               [](std::uint64_t i) { return std::string(i % 30, '.') + std::to_string(i); });
}

TEST_CASE("sets with the same elements from different adds are not equal") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  word_set x, y;
  x.add(alice, "k");
  y.add(bob, "k");
  CHECK(x != y);
  const auto both = joined(x, y);
  CHECK(both.size() == 1);
  CHECK(both.metrics().dots == 2);
  CHECK(both != x);
  CHECK(std::distance(both.begin(), both.end()) == 1);
}

TEST_CASE("printing does not depend on the order of the operations") {
  replica alice, bob;
  number_set x, y;
  for (std::uint64_t i = 0; i < 50; ++i) x.add(alice, i * 7919 % 50);
  for (std::uint64_t i = 50; i != 0; --i) y.add(bob, i - 1);
  CHECK(fmt::to_string(x) == fmt::to_string(y));
  CHECK(fmt::to_string(number_set{}) == "{}");
  std::ostringstream text;
  word_set w;
  w.add(alice, "b");
  w.add(alice, "a");
  text << w;
  CHECK(text.str() == "{a, b}");
  CHECK(fmt::format("[{:>8}]", w) == "[  {a, b}]");
}

// Large states with equal contexts are compared by the exclusive or of the hashes of their items. Without a
// secret, these two elements and their dots had equal hashes, which together looked like no elements.
TEST_CASE("elements with chosen hashes cannot hide a removal from a large state") {
  const std::uint64_t chosen[] = {7, 16'311'262'335'246'932'441u};
  auto alice = replica_with_id(1);
  number_set here;
  for (std::uint64_t i = 1; i <= 2000; ++i) here.add(alice, 1'000'000 + i);
  for (const auto each : chosen) here.add(alice, each);
  auto there = here;
  for (const auto each : chosen) there.remove(alice, each);
  here.merge(there);
  CHECK(here.size() == 2000);
}

namespace {

struct point {
  int x = 0, y = 0;

  [[maybe_unused]] friend auto operator<=>(const point&, const point&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(x), CEREAL_NVP(y));
  }
};

}  // namespace

TEST_CASE("elements of a user's type need only an order and cereal functions") {
  static_assert(crdt<or_set<point>>);
  replica alice;
  or_set<point> x;
  for (int i = 0; i < 20; ++i) x.add(alice, {i, -i});
  x.remove(alice, {3, -3});
  CHECK(x.contains({4, -4}));
  CHECK_FALSE(x.contains({3, -3}));
  crdt_test::check_round_trips(x);
  or_set<std::pair<std::string, std::vector<std::uint32_t>>> nested;
  nested.add(alice, {"a", {1, 2}});
  CHECK(nested.contains({"a", {1, 2}}));
  crdt_test::check_bytes(nested);
}

TEST_CASE("the JSON of a set is readable") {
  auto alice = replica_with_id(255);
  word_set x;
  x.add(alice, "a");
  x.add(alice, "b");
  x.remove(alice, "a");
  CHECK(crdt_test::to_json(x) ==
        R"({"value": {"context": {"replicas": [{"by": "00000000000000ff","runs": [0,2]}]},)"
        R"("alive_dead": [0,1,1],"items": ["b"]}})");
}

TEST_CASE("strings of 16 bytes by one writer take at most 18.5 bytes each") {
  replica alice;
  word_set x;
  for (int i = 0; i < 10'000; ++i) x.add(alice, fmt::format("{:016}", i * 7919));
  CHECK(static_cast<double>(wire::encode(x).size()) <= 18.5 * 10'000);
}

TEST_CASE("a set of numbers takes less than 55 bytes of memory per element") {
  replica alice;
  number_set x;
  for (std::uint64_t i = 0; i < 100'000; ++i) x.add(alice, i * 0x9e3779b97f4a7c15);
  CHECK(x.metrics().bytes < 55 * 100'000);
}

TEST_CASE("a set that has only taken many removals from a large one can be changed and encoded") {
  replica alice, bob;
  number_set large;
  for (std::uint64_t i = 0; i < 100; ++i) large.add(alice, i);
  const causal_context alive = large.context();
  for (std::uint64_t i = 100; i < 200; ++i) large.add(bob, i), large.remove(bob, i);
  number_set removals = large.missing_from(alive);
  CHECK_FALSE(removals.take_removals().is_bottom());
  CHECK(wire::encode(removals) == wire::encode(number_set()));
  removals.add(alice, 7);
  CHECK(removals.size() == 1);
}

}  // namespace or_set_test
