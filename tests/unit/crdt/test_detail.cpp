// SPDX-License-Identifier: BSL-1.0
#include <cstring>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <variant>
#include <vector>

#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/hash.hpp>
#include <hearsay/crdt/detail/key_index.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/detail/stores/dot_index.hpp>

#include "tests/seeds.hpp"
#include "tests/unit/crdt/crdt_test.hpp"

namespace detail_test {

using namespace hearsay;
using namespace hearsay::detail;
using crdt_test::choices;

TEST_CASE("boxed values are copied deeply, and equal by value") {
  boxed<std::string> none, one, other;
  CHECK(none == one);
  one.make() = "x";
  CHECK_FALSE(none == one);
  other.make() = "x";
  CHECK(one == other);
  auto copy = one;
  *copy += "y";
  CHECK(*one == "x");
  copy = one;
  CHECK(copy == one);
  one = none;
  CHECK_FALSE(one);
  CHECK(*copy == "x");
  none = std::move(copy);
  CHECK(none->size() == 1);
  CHECK_FALSE(copy);
}

TEST_CASE("a slot table keeps every value at its number") {
  for (const std::uint64_t seed : testing::seeds(20, 20)) {
    CAPTURE(seed);
    choices choose(seed);
    slot_table<std::string> table;
    std::map<slot_number, std::string> model;
    std::map<slot_number, const std::string*> where;
    for (int step = 0; step < 2000; ++step) {
      if (model.empty() || !choose.one_in(step < 1000 ? 4 : 2)) {
        auto text = std::string(choose.below(40), 'x') + std::to_string(step);
        const auto slot = table.emplace(text);
        REQUIRE(model.emplace(slot, text).second);
        where[slot] = &table[slot];
      } else {
        const auto at = std::next(model.begin(), static_cast<std::ptrdiff_t>(choose.below(model.size())));
        table.erase(at->first);
        model.erase(at);
      }
    }
    const auto copy = table;
    for (const auto* t : std::initializer_list<const slot_table<std::string>*>{&table, &copy}) {
      CHECK(t->size() == model.size());
      auto slot = t->next_alive(0);
      for (const auto& [number, text] : model) {
        REQUIRE(slot == number);
        REQUIRE((*t)[slot] == text);
        slot = t->next_alive(slot + 1);
      }
      CHECK(slot == no_slot);
    }
    for (const auto& [number, text] : model) CHECK(where[number] == &table[number]);
    auto grown = copy;  // uses the same next slot as the original
    CHECK(grown.emplace("next") == table.emplace("next"));
  }
}

TEST_CASE("a slot table has little slack, and uses erased slots again") {
  slot_table<std::uint64_t> table;
  for (std::uint64_t i = 0; i < 100'000; ++i) table.emplace(i);
  CHECK(table.heap() < 100'000 * (8 + 2));
  for (slot_number i = 0; i < 1000; ++i) table.erase(i * 7);
  const auto before = table.heap();
  for (std::uint64_t i = 0; i < 1000; ++i) table.emplace(i);
  CHECK(table.heap() == before);
}

TEST_CASE("if a value cannot be constructed, the slot table is unchanged") {
  struct picky {
    explicit picky(int i) : value(i) {
      if (i < 0) throw std::invalid_argument("negative");
    }
    int value;
  };
  slot_table<picky> table;
  CHECK_THROWS_AS(table.emplace(-1), std::invalid_argument);
  CHECK(table.size() == 0);
  CHECK(table.emplace(1) == 0);
  CHECK(table.emplace(2) == 1);
  table.erase(0);
  table.erase(1);
  CHECK_THROWS_AS(table.emplace(-1), std::invalid_argument);
  CHECK(table.size() == 0);
  CHECK(table.emplace(3) == 1);
  CHECK(table.emplace(4) == 0);
  CHECK(table[1].value == 3);
}

namespace {

// Checks that a walk over a random interval, and over single dots, finds exactly the dots of the model.
void check_dots(const dot_index& index, const std::map<dot, slot_number>& model, std::uint64_t highest,
                choices& choose) {
  using found = std::vector<std::pair<std::uint64_t, slot_number>>;
  CHECK(index.dots() == model.size());
  for (std::uint64_t i = 0; i < 300; ++i) {
    const replica_id by{1 + i % 3};
    const auto lo = 1 + choose.below(highest), hi = lo + choose.below(i < 10 ? highest : 2);
    found walked, expected;
    index.for_each(by, {lo, hi}, [&](interval dots, slot_number slot) {
      REQUIRE(dots.lo == dots.hi);
      walked.emplace_back(dots.lo, slot);
      return true;
    });
    for (auto at = model.lower_bound({by, lo}); at != model.end() && at->first <= dot{by, hi}; ++at)
      expected.emplace_back(at->first.counter, at->second);
    REQUIRE(walked == expected);
  }
}

}  // namespace

TEST_CASE("a dot index finds the slots of dots") {
  for (const std::uint64_t seed : testing::scaled_seeds(60)) {
    CAPTURE(seed);
    choices choose(seed);
    dot_index index;
    std::map<dot, slot_number> model;
    const auto highest = 10 + choose.below(seed % 2 == 0 ? 300 : 50'000);  // dense or sparse
    const auto erase = [&](replica_id by, interval dots) {
      index.erase(by, dots);
      model.erase(model.lower_bound({by, dots.lo}), model.upper_bound({by, dots.hi}));
    };
    for (slot_number step = 0; step < 3000; ++step) {
      const dot d{{1 + choose.below(3)}, 1 + choose.below(highest)};
      if (model.emplace(d, step).second) {
        index.insert(d.by, {d.counter, d.counter}, step);
      } else {
        erase(d.by, {d.counter, d.counter + (choose.one_in(4) ? choose.below(200) : 0)});
      }
      if (step % 500 == 499) check_dots(index, model, highest + 2, choose);
    }
    const auto copy = index;
    const auto before = model;
    while (!model.empty()) {
      const dot d = std::next(model.begin(), static_cast<std::ptrdiff_t>(choose.below(model.size())))->first;
      erase(d.by, {d.counter, d.counter});
      if (model.size() % 100 == 0) check_dots(index, model, highest + 2, choose);
    }
    check_dots(copy, before, highest + 2, choose);
  }
}

TEST_CASE("the time to add dots between many others is not quadratic", "[long]") {
  dot_index index;
  constexpr std::uint64_t n = 300'000;
  for (const std::uint64_t first : {0u, 64u}) {
    for (std::uint64_t i = 0; i < n; ++i) {
      const auto counter = 1 + first + 128 * i;
      index.insert({1}, {counter, counter}, 0);
    }
  }
  CHECK(index.dots() == 2 * n);
}

TEST_CASE("a dot index takes about five bytes per dot, and releases the memory of erased dots") {
  dot_index index;
  constexpr replica_id by{1};
  constexpr std::uint64_t n = 100'000;
  for (std::uint64_t c = 1; c <= n; ++c) index.insert(by, {c, c}, 0);
  CHECK(index.heap() < n * 6);
  for (std::uint64_t c = 1; c <= n; ++c) {
    if (c % 1000 != 0) index.erase(by, {c, c});
  }
  CHECK(index.heap() < n);
  for (std::uint64_t c = n + 1; c <= 10 * n; ++c) {  // a queue
    index.insert(by, {c, c}, 0);
    index.erase(by, {c, c});
  }
  CHECK(index.heap() < n);
  CHECK(index.dots() == 100);
}

namespace {

struct named {
  std::string key;
};
struct numbered {
  std::uint64_t key;
};

template <class Entry, class Make>
void check_keys(Make make, std::uint64_t seeds = 20, std::uint64_t keys = 100, std::uint64_t steps = 500) {
  for (const std::uint64_t seed : testing::scaled_seeds(seeds)) {
    CAPTURE(seed);
    choices choose(seed);
    slot_table<Entry> table;
    key_index<false> index;
    const auto find = [](const key_index<false>& in, const slot_table<Entry>& slots, const auto& key) {
      return in.find(fingerprint(key), [&](slot_number slot) { return slots[slot].key == key; });
    };
    std::map<decltype(Entry::key), slot_number> model;
    for (std::uint64_t step = 0; step < steps; ++step) {
      const auto key = make(choose.below(keys));
      const auto found = model.find(key);
      REQUIRE(find(index, table, key) == (found == model.end() ? no_slot : found->second));
      if (found == model.end()) {
        const auto slot = table.emplace(Entry{key});
        index.insert(fingerprint(key), slot);
        model.emplace(key, slot);
      } else if (choose.one_in(2)) {
        index.erase(fingerprint(key), found->second);
        table.erase(found->second);
        model.erase(found);
      }
    }
    const slot_table<Entry> other_table = table;
    const auto copy = index;
    for (std::uint64_t i = 0; i < keys + 10; ++i) {
      const auto at = model.find(make(i));
      REQUIRE(find(copy, other_table, make(i)) == (at == model.end() ? no_slot : at->second));
    }
  }
}

}  // namespace

TEST_CASE("a key index finds slots by key") {
  check_keys<named>([](std::uint64_t i) { return "a key of some length " + std::to_string(i); });
  check_keys<numbered>([](std::uint64_t i) { return i * i; });
  check_keys<numbered>([](std::uint64_t i) { return i * i; }, 1, 50'000, 200'000);  // in many tables
}

namespace {

std::size_t comparisons = 0;

enum class counted_number : std::uint64_t {};
bool operator==(counted_number a, counted_number b) {
  ++comparisons;
  return static_cast<std::uint64_t>(a) == static_cast<std::uint64_t>(b);
}

struct counting : std::char_traits<char> {
  static int compare(const char* a, const char* b, std::size_t size) {
    ++comparisons;
    return std::char_traits<char>::compare(a, b, size);
  }
};
using counted_string = std::basic_string<char, counting>;

// Counts how often keys are compared while a set and a map add them and look them up.
template <class Key>
std::size_t comparisons_of(const std::vector<Key>& keys) {
  replica alice;
  or_set<Key> set;
  lww_map<Key, int> map;
  comparisons = 0;
  for (const auto& key : keys) set.add(alice, key), map.put(alice, key, 1);
  for (const auto& key : keys) REQUIRE((set.contains(key) && map.contains(key)));
  return comparisons;
}

// The multiplicative inverse of an odd number modulo 2^64.
constexpr std::uint64_t inverse(std::uint64_t odd) {
  std::uint64_t x = odd;
  for (int i = 0; i < 5; ++i) x *= 2 - odd * x;
  return x;
}

}  // namespace

// Hashes depend on a secret, so that nobody can choose keys that collide. These keys collide under two common
// hash functions without a secret.
TEST_CASE("chosen keys are compared at most three times as often as random ones") {
  constexpr std::size_t count = 3000;
  choices random(1);
  std::vector<counted_number> random_numbers, chosen_numbers;
  std::vector<counted_string> random_strings, chosen_strings;
  const auto as_string = [](std::uint64_t first, std::uint64_t second) {
    counted_string text(16, ' ');
    std::memcpy(text.data(), &first, 8);
    std::memcpy(text.data() + 8, &second, 8);
    return text;
  };
  for (std::uint64_t i = 0; i < count; ++i) {
    random_numbers.push_back(counted_number{random.engine()()});
    random_strings.push_back(as_string(random.engine()(), random.engine()()));

    // J. Kagstrom's mixer xmx turns this number into 256 * i.
    const auto undo_shift = [](std::uint64_t x) { return x ^ x >> 23 ^ x >> 46; };
    chosen_numbers.push_back(counted_number{undo_shift(undo_shift(i << 8) * inverse(0xff51'afd7'ed55'8ccd))});

    // MurmurHash64A with the seed of std::hash has the same state after each of these strings.
    constexpr std::uint64_t factor = 0xc6a4'a793'5bd1'e995;
    const auto mix = [](std::uint64_t x) { return x ^ x >> 47; };
    const std::uint64_t state = (0xc70f'6907 ^ 16 * factor ^ mix(i * factor) * factor) * factor;
    chosen_strings.push_back(as_string(i, mix(state * inverse(factor)) * inverse(factor)));
  }
  CHECK(comparisons_of(chosen_numbers) <= 3 * comparisons_of(random_numbers));
  CHECK(comparisons_of(chosen_strings) <= 3 * comparisons_of(random_strings));
}

namespace {

struct base {
  std::uint32_t first = 0;
  void serialize(auto& archive) { archive(first); }
};

// A difficult case: a base class, a class version, and private functions that only cereal may call.
class derived : public base {
 public:
  derived(std::uint32_t one, std::uint32_t two) : base{one}, second_(two) {}

 private:
  friend cereal::access;
  template <class Archive>
  void save(Archive& archive, std::uint32_t) const {
    archive << cereal::base_class<base>(this);
    archive& second_;
  }
  template <class Archive>
  void load(Archive&, std::uint32_t) {}

  std::uint32_t second_;
};

}  // namespace

}  // namespace detail_test

template <class Archive>
struct cereal::specialize<Archive, detail_test::derived, cereal::specialization::member_load_save> {};

namespace detail_test {

TEST_CASE("fingerprints are equal for equal values, and differ for others") {
  const auto check = [](const auto& one, const auto& same, const auto& other) {
    CHECK(fingerprint(one) == fingerprint(same));
    CHECK(fingerprint(one) != fingerprint(other));
  };
  check(-1, -1, 1);
  check(std::string("a long text"), std::string("a long text"), std::string("a long test"));
  check(std::pair(std::string("a"), true), std::pair(std::string("a"), true),
        std::pair(std::string("a"), false));
  check(std::vector{1, 2}, std::vector{1, 2}, std::vector{2, 1});
  check(std::vector<std::string>{"ab", ""}, std::vector<std::string>{"ab", ""},
        std::vector<std::string>{"a", "b"});
  check(std::variant<int, bool>(true), std::variant<int, bool>(true), std::variant<int, bool>(1));
  check(replica_id{1}, replica_id{1}, replica_id{2});
  check(derived(1, 2), derived(1, 2), derived(2, 2));
  check(derived(1, 2), derived(1, 2), derived(1, 1));
}

TEST_CASE("encoded sizes are estimated for whatever cereal can save") {
  const auto size = [](const auto& value) {
    size_counter counter;
    counter(value);
    return counter.bytes();
  };
  CHECK(size(std::uint64_t{1}) == 8);
  CHECK(size('x') == 1);
  CHECK(size(replica_id{1}) == 8);
  CHECK(size(std::string(100, 'x')) == 102);
  CHECK(size(std::vector<std::string>{"a", "bc"}) == 2 + 3 + 4);
  CHECK(size(std::pair<bool, std::optional<std::uint32_t>>{true, 5u}) == 1 + 1 + 4);
  CHECK(size(derived(1, 2)) == 4 + 4);
}

}  // namespace detail_test
