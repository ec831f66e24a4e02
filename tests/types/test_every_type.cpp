// SPDX-License-Identifier: BSL-1.0
// Tests for every data type in the list of types.hpp. They are split among PARTS executables, which compile
// and run in parallel. Executable PART takes every PARTS-th type, starting with number PART.
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/merge_and_tell.hpp>
#include <hearsay/crdt/detail/slice.hpp>
#include <hearsay/laws.hpp>
#include <hearsay/laws/catch2.hpp>
#include <hearsay/laws/document.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/golden/golden.hpp"
#include "tests/memory.hpp"
#include "tests/scaled_laws.hpp"
#include "tests/seeds.hpp"
#include "tests/types/types.hpp"
#include "tests/unit/crdt/asking.hpp"
#include "tests/unit/wire/allocations.hpp"

using namespace hearsay;
using crdt_test::below_or_equal;
using crdt_test::joined;
using crdt_test::replica_with_id;

namespace {

constexpr std::size_t types = std::tuple_size_v<decltype(every_type::all)>;

template <std::size_t... I>
auto part(std::index_sequence<I...>)
    -> std::tuple<std::tuple_element_t<PART + I * PARTS, std::remove_const_t<decltype(every_type::all)>>...>;
using listed = decltype(part(std::make_index_sequence<(types - PART + PARTS - 1) / PARTS>()));

// Composed types pass the state of a component to a function of the caller. If the function fails, the
// component stays as the function left it.
template <class T>
constexpr bool composed = false;
template <class K, class V>
constexpr bool composed<or_map<K, V>> = true;
template <class Fields>
constexpr bool composed<product<Fields>> = true;
template <class A, class B>
constexpr bool composed<lexicographic<A, B>> = true;
template <class Fields>
constexpr bool composed<record<Fields>> = true;
template <class T>
constexpr bool composed<tree<T>> = true;

// These offer very many mutations.
template <class T>
constexpr bool versatile = std::same_as<T, document>;
template <class Fields>
constexpr bool versatile<record<Fields>> = true;
template <class T>
constexpr bool versatile<tree<T>> = true;

// The states of the replicas after a random history.
template <class T>
std::vector<T> random_states(std::uint64_t seed, std::uint64_t elements = 5) {
  auto choices = laws::source::random(seed);
  laws::history<T> past;
  past.run({.steps = 40, .elements = elements}, choices);
  std::vector<T> states;
  for (std::size_t i = 0; i < past.replicas(); ++i) states.push_back(past.state(i));
  return states;
}

// A few random mutations. The delta is bottom where the state allows no change, such as the largest number in
// a max_register.
template <class T>
T change(T& x, replica& by, std::uint64_t seed) {
  auto choices = laws::source::random(seed);
  choices.elements(1000);
  T delta;
  for (int i = 0; i < 3; ++i) delta.merge(laws::mutate<T>::apply(x, by, choices));
  return delta;
}

template <class T>
std::map<replica_id, bool> writers(const T& x) {
  std::map<replica_id, bool> all;
  for_each_writer(x, [&](replica_id by, bool alive) { all[by] |= alive; });
  return all;
}

}  // namespace

TEMPLATE_LIST_TEST_CASE("every type: the laws hold in random histories", "[laws]", listed) {
  static const auto found = laws::check<typename TestType::type>(testing::scaled(laws::random_world()));
  laws::sections(found);
}

TEMPLATE_LIST_TEST_CASE("every type: the laws hold in large histories and long runs", "[laws]", listed) {
  static_assert(laws::has_plain<typename TestType::type>);
  laws::checker<typename TestType::type> checker;
  checker.search(testing::scaled(laws::large_world()));
  checker.search(testing::scaled(laws::skewed_world()));
  INFO(checker.result());
  CHECK(checker.result().holds());
}

TEMPLATE_LIST_TEST_CASE("every type: the laws hold in all small histories", "[laws][long]", listed) {
  auto world = laws::small_world();
  world.budget = testing::scaled(100) < 100 ? testing::scaled(world.budget) : UINT64_MAX;
  using T = typename TestType::type;
  // These offer so many mutations that the last step would take minutes.
  if (std::same_as<T, record<every_type::growing_note>> || std::same_as<T, document> ||
      std::same_as<T, tree<ew_flag>>)
    --world.steps;
  // At a lower effort, their budget would end within the first few mutations.
  if (versatile<T> && testing::scaled(100) < 100) --world.steps;
  static const auto found = laws::check<typename TestType::type>(testing::scaled(world));
  laws::sections(found);
}

TEMPLATE_LIST_TEST_CASE("every type: a comparison with another state yields their join", "", listed) {
  using T = typename TestType::type;
  for (const std::uint64_t seed : testing::scaled_seeds(100)) {
    CAPTURE(seed);
    const auto states = random_states<T>(seed);
    REQUIRE(crdt_test::after_asking(states[0], states[1], 2 + seed % 3, 1 + seed % 2 * 100) ==
            joined(states[0], states[1]));
  }
}

TEMPLATE_LIST_TEST_CASE("every type: the golden bytes", "[golden]", listed) {
  using T = typename TestType::type;
  golden::golden_file file("types.txt", type_name<T>());
  const std::string later = type_name<T>() + ", version 0.5", line = file.has(later) ? later : type_name<T>();
  file.check(line, TestType::sample());
  file.check(type_name<T>() + ", bottom", T{});
  golden::golden_file summaries("summaries.txt", type_name<T>());
  summaries.check(line, golden::summary_halves(TestType::sample()));
  // The same calls once made other leaves. Their bytes keep their meaning.
  if (line == later) {
    const bytes stored = file.take(type_name<T>());
    const T read = wire::decode<T>(stored);
    CHECK(wire::encode(read) == stored);
    if constexpr (hearsay::detail::repairing<T>)
      CHECK(fmt::to_string(read) == fmt::to_string(TestType::sample()));
    summaries.check(type_name<T>(), golden::summary_halves(read));
  }
}

TEMPLATE_LIST_TEST_CASE("every type: an update notices all changes, merges and assignments", "[report]",
                        listed) {
  using T = typename TestType::type;
  static_assert(reports_changes<T>);
  auto alice = replica_with_id(98), bob = replica_with_id(99);
  for (const std::uint64_t seed : testing::scaled_seeds(200)) {
    CAPTURE(seed);
    auto choices = laws::source::random(seed);
    choices.elements(10);
    T here = random_states<T>(seed).front();
    T there = here, elsewhere = here;
    auto update = [&](T& state) {
      for (auto left = choices.below(6); left != 0; --left) {
        const auto what = choices.below(8);
        if (what == 0) {
          state.merge(laws::mutate<T>::apply(elsewhere, bob, choices));
        } else if (what == 1) {
          T draft = state;
          laws::mutate<T>::apply(draft, alice, choices);
          state = std::move(draft);
        } else {
          laws::mutate<T>::apply(state, alice, choices);  // its delta is ignored
        }
      }
      if (choices.below(4) == 0) throw 1;
    };
    std::optional<T> changes;
    detail::journal_of<T>(here, changes, true, nullptr).run(update);
    if (changes) there.merge(*changes);
    CHECK(there == here);
    CHECK(detail::journal::running() == false);
  }
}

TEMPLATE_LIST_TEST_CASE("every type: the dots of deltas stand for their join", "[report]", listed) {
  using T = typename TestType::type;
  CHECK(detail::sliceable<T> == detail::causal_type<T>);
  if constexpr (detail::sliceable<T>) {
    auto alice = replica_with_id(98);
    for (const std::uint64_t seed : testing::scaled_seeds(200)) {
      CAPTURE(seed);
      auto choices = laws::source::random(seed);
      choices.elements(10);
      T state = random_states<T>(seed, 10).front(), deltas, parts;
      for (auto left = choices.below(20); left != 0; --left)
        deltas.merge(laws::mutate<T>::apply(state, alice, choices));
      const detail::slice<T> all{state, deltas.context()};
      CHECK(wire::encode(all) == wire::encode(deltas));
      for (const causal_context& each : all.parts(1 + choices.below(100)))
        parts.merge(wire::decode<T>(wire::encode(detail::slice<T>{state, each})));
      CHECK(parts == deltas);
    }
  }
}

TEMPLATE_LIST_TEST_CASE("every type: a merge without a result still tells whether it has changed the state",
                        "", listed) {
  using T = typename TestType::type;
  for (const std::uint64_t seed : testing::scaled_seeds(100)) {
    CAPTURE(seed);
    const std::vector<T> states = random_states<T>(seed);
    T state = states.front();
    for (T other : states) {
      const T expected = joined(state, other);
      const bool news = !(expected == state);
      CHECK(detail::merge_and_tell(state, other) == news);
      CHECK(state == expected);
    }
  }
}

TEMPLATE_LIST_TEST_CASE("every type: damaged bytes are refused or canonical", "[wire]", listed) {
  using T = typename TestType::type;
  wire_test::check_damaged_encodings(T{});
  wire_test::check_damaged_encodings(TestType::sample());
  wire_test::check_random_damage(TestType::sample(), 30, 20'000);
}

TEMPLATE_LIST_TEST_CASE("every type: decoding allocates in proportion to the input", "[wire]", listed) {
  using T = typename TestType::type;
  wire_test::check_allocations(TestType::sample());
  wire_test::check_allocations(random_states<T>(1).front());
}

TEMPLATE_LIST_TEST_CASE("every type: states survive a round trip through every archive", "", listed) {
  using T = typename TestType::type;
  crdt_test::check_round_trips(T{});
  crdt_test::check_round_trips(TestType::sample());
  for (const std::uint64_t seed : testing::scaled_seeds(30)) {
    CAPTURE(seed);
    for (const T& x : random_states<T>(seed)) crdt_test::check_round_trips(x);
  }
}

TEMPLATE_LIST_TEST_CASE("every type: copies are independent, and a moved-from state is bottom", "", listed) {
  using T = typename TestType::type;
  auto alice = replica_with_id(98), bob = replica_with_id(99);
  std::vector<T> states{T{}, TestType::sample()};
  for (std::uint64_t seed = 0; seed < testing::scaled(10u); ++seed)
    states.push_back(random_states<T>(seed, 100).front());
  auto& large = states.emplace_back();
  for (std::uint64_t i = 0; i < 300; ++i) change(large, alice, i);
  for (const T& original : states) {
    const auto bytes = wire::encode(original);
    CAPTURE(wire_test::hex(bytes));
    const auto unchanged = [&](const T& x) { return x == original && wire::encode(x) == bytes; };
    T x = original;

    T& self = x;
    x.merge(self);
    CHECK(unchanged(x));
    CHECK(is_bottom(absorb(x, self)));
    x.merge(std::move(self));
    x = self;
    x = std::move(self);
    CHECK(unchanged(x));

    T copy = x;
    const T delta = change(copy, bob, 1);
    CHECK(unchanged(x));
    copy = x;
    change(x, bob, 2);
    CHECK(unchanged(copy));
    x = copy;

    T moved = std::move(copy);
    CHECK(unchanged(moved));
    CHECK(copy == T{});
    CHECK(is_bottom(copy));
    CHECK(wire::encode(copy) == wire::encode(T{}));
    copy.merge(delta);
    CHECK(copy == delta);
    CHECK(unchanged(moved));
    copy = std::move(moved);
    CHECK(unchanged(copy));
    CHECK(moved == T{});
    change(moved, bob, 3);
    CHECK(unchanged(copy));
    const T expected = joined(original, moved);
    std::swap(moved, copy);
    CHECK(unchanged(moved));
    copy.merge(moved);
    CHECK(copy == expected);
    CHECK(unchanged(x));
  }
}

TEMPLATE_LIST_TEST_CASE("every type: the fingerprint differs after each change", "", listed) {
  using T = typename TestType::type;
  for (const std::uint64_t seed : testing::scaled_seeds(60)) {
    CAPTURE(seed);
    const auto states = random_states<T>(seed);
    auto choices = laws::source::random(seed);
    auto writer = replica_with_id(99);
    T x = states[0];
    for (int i = 0; i < 60; ++i) {
      const T before = x;
      const auto print = fingerprint_of(x);
      if (i % 20 == 19) {
        x.merge(states[1]);
      } else {
        laws::mutate<T>::apply(x, writer, choices);
      }
      REQUIRE((fingerprint_of(x) == print) == (x == before));
    }
  }
}

TEMPLATE_LIST_TEST_CASE("every type: a failed allocation leaves a valid state", "", listed) {
  using T = typename TestType::type;
  std::size_t failures = 0;
  for (const std::uint64_t seed : testing::scaled_seeds(60)) {
    CAPTURE(seed);
    const auto states = random_states<T>(seed, 10);
    const T &before = states[0], &other = states[1];
    auto writer = replica_with_id(99);

    // A mutator succeeds or leaves the state unchanged. The same choices give the same mutation.
    auto choices = laws::source::random(seed);
    choices.elements(1);
    T x = before, delta = laws::mutate<T>::apply(x, writer, choices);
    choices.restart(laws::choices(choices.made()));
    x = before;
    // The destructor of nlohmann::json allocates, so unit/document makes the mutators of a document fail.
    if (std::same_as<T, document>)
      x.merge(delta);
    else
      failures += memory::fail_at_every_allocation(
          [&] {
            choices.rewind(0);
            delta = laws::mutate<T>::apply(x, writer, choices);
          },
          [&] {
            if (composed<T>) return x = before, void();
            REQUIRE(x == before);
            REQUIRE(wire::encode(x) == wire::encode(before));
          });
    CHECK(joined(before, delta) == x);

    // A merge that fails may have merged a part. It can be repeated.
    const T expected = joined(x, other);
    failures += memory::fail_at_every_allocation([&] { x.merge(other); },
                                                 [&] {
                                                   REQUIRE(below_or_equal(before, x));
                                                   REQUIRE(below_or_equal(x, expected));
                                                   REQUIRE(wire::decode<T>(wire::encode(x)) == x);
                                                   REQUIRE(joined(x, other) == expected);
                                                 });
    CHECK(x == expected);
  }
  INFO(failures << " allocations failed");
}

TEMPLATE_LIST_TEST_CASE("every type: forgetting expired writers changes no value", "", listed) {
  using T = typename TestType::type;
  for (const std::uint64_t seed : testing::scaled_seeds(300)) {
    CAPTURE(seed);
    const T before = random_states<T>(seed).front();
    const auto gone = [](replica_id by) { return by.value <= 2; };
    T x = before;
    forget_writers(x, gone);

    auto left = writers(before);
    std::erase_if(left, [&](const auto& each) { return !each.second && gone(each.first); });
    const auto known = writers(x);
    CHECK(known.size() <= writers(before).size());
    for (const auto& [by, alive] : left) CHECK(known.at(by) == alive);
    CHECK(laws::print(x) == laws::print(before));

    // Merging it with the original state restores the original state.
    CHECK(joined(x, before) == before);
    CHECK(joined(before, x) == before);

    // Later updates of the other writers have the same effect on both.
    T kept = before;
    for (std::uint64_t i = 0; i < 5; ++i) {
      auto writer = replica_with_id(50 + i);
      const T delta = change(kept, writer, i);
      x.merge(delta);
      CHECK(laws::print(x) == laws::print(kept));
    }
  }
}

#if PART == 0
namespace {

template <class... Entries>
void take_lines(golden::golden_file& file, const std::tuple<Entries...>&) {
  (file.take(type_name<typename Entries::type>()), ...);
  (file.take(type_name<typename Entries::type>() + ", bottom"), ...);
}

}  // namespace

TEST_CASE("the golden file contains only types of the list", "[golden]") {
  golden::golden_file file("types.txt");
  take_lines(file, every_type::all);
  file.take("document, version 0.5"), file.take("tree<ew_flag>, version 0.5");
}
#endif
