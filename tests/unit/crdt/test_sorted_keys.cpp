// SPDX-License-Identifier: BSL-1.0
#include <iterator>
#include <map>
#include <set>

#include <hearsay/crdt/detail/key_sorter.hpp>

#include "tests/unit/crdt/crdt_test.hpp"

namespace sorted_keys_test {

using keys = std::vector<std::string>;

keys of(const auto& range) {
  keys found;
  for (const auto& [key, value] : range) found.push_back(key);
  keys backwards;
  for (auto at = range.rbegin(); at != range.rend(); ++at) backwards.insert(backwards.begin(), at->first);
  REQUIRE(found == backwards);
  REQUIRE(range.empty() == found.empty());
  if (!found.empty()) REQUIRE(std::prev(range.end())->first == found.back());
  return found;
}

template <class Map>
void compare_with_a_scan(const auto& write) {
  const auto seed = GENERATE(Catch::Generators::range(1U, 6U));
  CAPTURE(seed);
  crdt_test::choices draw(seed);
  const auto word = [&] {
    std::string made;
    while (made.size() < 3 && !draw.one_in(4)) made += "ab\xff"[draw.below(3)];
    return made;
  };
  std::array<hearsay::replica, 2> writers{crdt_test::replica_with_id(1), crdt_test::replica_with_id(2)};
  std::array<Map, 2> maps;
  for (int step = 0; step < 400; ++step) {
    const auto i = draw.below(2);
    Map& map = maps[i];
    draw.one_in(2) ? void(map.erase(writers[i], word())) : write(map, writers[i], word());
    if (draw.one_in(8)) map.merge(maps[1 - i]);
    if (draw.one_in(30)) map = Map(map);
    if (draw.one_in(30)) hearsay::collect(map), hearsay::forget_tombstones(map, {UINT64_MAX});

    const std::string from = word(), to = word();
    const auto scan = [&](const auto& wanted) {
      std::set<std::string> found;
      for (const auto& each : map) {
        if (wanted(each.first)) found.insert(each.first);
      }
      return keys(found.begin(), found.end());
    };
    REQUIRE(of(map.sorted()) == scan([](const auto&) { return true; }));
    REQUIRE(of(map.sorted()).size() == map.size());
    REQUIRE(of(map.sorted(from)) == scan([&](const auto& key) { return key >= from; }));
    REQUIRE(of(map.sorted(from, to)) == scan([&](const auto& key) { return key >= from && key < to; }));
    REQUIRE(of(map.with_prefix(from)) == scan([&](const auto& key) { return key.starts_with(from); }));
  }
}

TEST_CASE("the keys of an lww_map stay in order") {
  compare_with_a_scan<hearsay::lww_map<std::string, int>>(
      [](auto& map, auto& me, auto key) { map.put(me, key, 1); });
}

TEST_CASE("the keys of a counter_map stay in order") {
  compare_with_a_scan<hearsay::counter_map<std::string>>(
      [](auto& map, auto& me, auto key) { map.increment(me, key); });
}

TEST_CASE("the keys of an or_map stay in order") {
  compare_with_a_scan<hearsay::or_map<std::string, hearsay::or_counter>>([](auto& map, auto& me, auto key) {
    map.update(me, key, [&](auto& counter) { counter.increment(me); });
  });
}

struct counted_key {
  static inline std::size_t comparisons = 0;
  int value = 0;
  bool operator==(const counted_key&) const = default;
  std::strong_ordering operator<=>(const counted_key& other) const {
    return ++comparisons, value <=> other.value;
  }
};

TEST_CASE("only the first ordered read of a map looks at all keys") {
  auto me = crdt_test::replica_with_id(1);
  hearsay::lww_map<counted_key, int> map;
  counted_key::comparisons = 0;
  for (int i = 0; i < 10'000; ++i) map.put(me, {i * 7919 % 10'007}, i);
  CHECK(counted_key::comparisons == 0);
  CHECK(map.sorted().begin()->first.value == 0);
  counted_key::comparisons = 0;
  map.put(me, {-1}, 0);
  CHECK(map.sorted({-5}, {1}).begin()->first.value == -1);
  CHECK(counted_key::comparisons < 300);
}

TEST_CASE("strings are sorted by their unsigned bytes, whatever they have in common") {
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    keys all(random() % 20, std::string(random() % 12, 'p'));
    for (std::string& each : all) {
      for (auto left = random() % 12; left > 0; --left) each += "\0\0\0a\xff"[random() % 5];
    }
    std::vector<std::pair<const std::string*, std::size_t>> order;
    for (const std::string& each : all) order.emplace_back(&each, order.size());
    hearsay::detail::sort_by_key(order);
    keys sorted;
    for (const auto& each : order) sorted.push_back(all[each.second]);
    std::ranges::sort(all);
    REQUIRE(sorted == all);
  }
}

TEST_CASE("a map that is sorted between its uses has the right order, whatever these uses do") {
  using hearsay::detail::key_sorter;
  enum use { changes, sorts, replaces, second_sorter, throws, floods };
  const use also = GENERATE(changes, sorts, replaces, second_sorter, throws, floods);
  CAPTURE(also);
  hearsay::replica me;
  hearsay::lww_map<counted_key, int> map;
  std::set<int> expected;
  std::mt19937 random(1);
  const auto change = [&](std::size_t times) {
    for (; times > 0; --times) {
      const auto key = static_cast<int>(random() % 100'000);
      random() % 8 == 0 ? (map.erase(me, {key}), void(expected.erase(key)))
                        : (map.put(me, {key}, 1), void(expected.insert(key)));
    }
    map.forget_tombstones({UINT64_MAX});  // frees slots for other keys
  };
  change(key_sorter::step * 3 / 2);
  int uses = 0;
  std::size_t while_locked = 0;
  const auto locked = [&](auto work) {
    const std::size_t before = counted_key::comparisons;
    work();
    while_locked += counted_key::comparisons - before;
    change(100);
    if (++uses != 2) return;
    if (also == sorts) static_cast<void>(map.sorted());
    if (also == replaces) map = decltype(map)(map);
    if (also == second_sorter) key_sorter::sort(map, [](auto other) { other(); });
    if (also == throws) throw std::bad_alloc();
    if (also == floods) change(20'000);
  };
  try {
    key_sorter::sort(map, locked);
  } catch (const std::bad_alloc&) {
    change(10);
  }
  std::vector<int> found;
  const std::size_t before = counted_key::comparisons;
  for (const auto& [key, value] : map.sorted()) found.push_back(key.value);
  CHECK(std::ranges::equal(found, expected));
  if (also == changes) CHECK(while_locked + counted_key::comparisons - before < key_sorter::step);
}

TEST_CASE("a table notes only so many changes for a thread that sorts it") {
  hearsay::detail::key_order order;
  const auto noted = order.note_changes();
  for (int i = 0; i < 1 << 20; ++i) order.erased(0);
  CHECK(order.notes(noted));
  order.erased(0);
  CHECK_FALSE(order.notes(noted));
}

}  // namespace sorted_keys_test
