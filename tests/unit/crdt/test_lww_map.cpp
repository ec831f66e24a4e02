// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <limits>
#include <memory>
#include <stdexcept>
#include <string>

#include <hearsay/crdt/lww_map.hpp>

#include "tests/seeds.hpp"
#include "tests/unit/crdt/crdt_test.hpp"

namespace lww_map_test {

using namespace hearsay;
using crdt_test::choices;
using crdt_test::joined;
using crdt_test::replica_with_id;
using crdt_test::text_key;

using ages = lww_map<std::string, int>;

static_assert(crdt<ages>);
static_assert(std::forward_iterator<ages::const_iterator>);
static_assert(std::is_nothrow_move_constructible_v<ages>);
static_assert(std::is_nothrow_swappable_v<ages>);

TEST_CASE("the example of lww_map") {
  replica alice, bob;
  lww_map<std::string, int> here, there;
  there.merge(here.put(alice, "x", 1));
  there.put(bob, "x", 2);
  here.merge(there);
  CHECK(*here.get("x") == 2);
  CHECK(here == there);
}

TEST_CASE("the latest write wins, also against an erase") {
  auto now = std::make_shared<std::uint64_t>(1000);
  auto alice = replica_with_id(1, now), bob = replica_with_id(2, now);
  ages x, y;
  y.merge(x.put(alice, "k", 1));
  *now += 10;
  const auto erased = x.erase(alice, "k");
  *now += 10;
  const auto written = y.put(bob, "k", 2);
  x.merge(written);
  y.merge(erased);
  CHECK(x == y);
  CHECK(*x.get("k") == 2);
  *now += 10;
  const auto again = x.erase(alice, "k");
  y.merge(again);
  CHECK(y.get("k") == nullptr);
  CHECK(y.empty());
  CHECK(y == x);
  CHECK_FALSE(y.is_bottom());
}

TEST_CASE("of writes at the same time the one with the higher id wins") {
  auto now = std::make_shared<std::uint64_t>(1000);
  auto alice = replica_with_id(1, now), bob = replica_with_id(2, now);
  ages x, y;
  x.put(alice, "k", 1);
  y.put(bob, "k", 2);
  CHECK(x.newest() == y.newest());
  CHECK(joined(x, y) == y);
  CHECK(joined(y, x) == y);
}

TEST_CASE("a write wins over the one that it has seen, whatever its clock says") {
  auto ahead = replica_with_id(9, std::make_shared<std::uint64_t>(5'000'000));
  auto behind = replica_with_id(1, std::make_shared<std::uint64_t>(1000));
  ages x;
  x.put(ahead, "k", 1);
  auto y = x;
  y.put(behind, "k", 2);
  x.merge(y);
  CHECK(*x.get("k") == 2);
  const auto written = y.put(behind, "other", 3);  // and its clock stays above
  CHECK(written.newest() > timestamp::from_milliseconds(5'000'000));
}

TEST_CASE("map: of two writes by one replica in the same clock tick the second wins") {
  auto alice = replica_with_id(1);  // with a stopped clock
  ages x;
  const auto first = x.put(alice, "k", 1);
  const auto second = x.put(alice, "k", 2);
  const auto third = x.erase(alice, "k");
  CHECK(first.newest().milliseconds() == third.newest().milliseconds());
  CHECK(*joined(first, second).get("k") == 2);
  CHECK(*joined(second, first).get("k") == 2);
  CHECK_FALSE(joined(second, third).contains("k"));
  CHECK_FALSE(joined(third, second).contains("k"));
}

TEST_CASE("map: a causally later write wins even if the clock was set back an hour") {
  constexpr std::uint64_t hour = 3'600'000;
  const auto now = std::make_shared<std::uint64_t>(1'700'000'000'000);
  auto alice = replica_with_id(9, now),
       bob = replica_with_id(1, std::make_shared<std::uint64_t>(*now - hour));
  ages x, y;
  const auto first = x.put(alice, "k", 1);
  *now -= hour;
  const auto second = x.put(alice, "k", 2);
  CHECK(*joined(second, first).get("k") == 2);
  y.merge(second);
  const auto third = y.put(bob, "k", 3);  // Bob's clock is behind, and his id is lower
  CHECK(*joined(third, second).get("k") == 3);
  CHECK(*joined(second, third).get("k") == 3);
}

TEST_CASE("two values of a key with the same stamp are a collision, and the key is unchanged") {
  auto alice = replica_with_id(1), copy_of_alice = replica_with_id(1), third = replica_with_id(1);
  ages x, y, same;
  x.put(alice, "k", 1);
  y.put(copy_of_alice, "k", 2);
  same.put(third, "k", 1);
  const auto before = x;
  CHECK_THROWS_AS(x.merge(y), collision_error);
  CHECK_THROWS_AS(x.absorb(y), collision_error);
  CHECK(x == before);
  CHECK(x.absorb(same).is_bottom());

  ages gone = same;  // a value and an erase
  gone.erase(third, "k");
  x.put(alice, "k", 5);
  CHECK(gone.newest() == x.newest());
  CHECK_THROWS_AS(gone.merge(x), collision_error);
  CHECK_FALSE(gone.contains("k"));
}

TEST_CASE("an erase wins over every older put, even if that arrives later") {
  auto now = std::make_shared<std::uint64_t>(1000);
  auto alice = replica_with_id(1, now), bob = replica_with_id(2, now);
  ages x, y;
  const auto first = y.put(bob, "k", 1);
  *now += 10;
  const auto erased = x.erase(alice, "k");  // alice has never seen the key
  *now += 10;
  const auto second = y.put(bob, "k", 2);
  *now += 10;
  const auto again = x.erase(alice, "k");  // Alice has her own tombstone, which is older than the second put
  CHECK(joined(erased, first).empty());
  CHECK(joined(first, erased).empty());
  CHECK(*joined(erased, second).get("k") == 2);
  CHECK(joined(again, second).empty());
  x.merge(y);
  CHECK(x.empty());
  CHECK(x == again);
}

TEST_CASE("tombstones from before a time can be forgotten, and nothing else changes") {
  using map = lww_map<std::uint64_t, int>;
  for (const std::uint64_t seed : testing::scaled_seeds(200)) {
    CAPTURE(seed);
    choices choose(seed);
    auto now = std::make_shared<std::uint64_t>(1000);
    auto writer = replica_with_id(1, now);
    map all;
    for (auto steps = choose.below(200); steps != 0; --steps) {
      *now += choose.below(3);
      const auto key = choose.below(40);
      choose.one_in(2) ? all.put(writer, key, 1) : all.erase(writer, key);
    }
    const auto before = timestamp::from_milliseconds(*now - choose.below(100));
    map expected;
    for (const auto& entry : split(all, 0)) {
      if (!entry.empty() || entry.newest() >= before) expected.merge(entry);
    }
    map kept = all;
    kept.forget_tombstones(before);
    CHECK(kept == expected);
    CHECK(joined(kept, all) == all);
    crdt_test::check_bytes(kept);
    crdt_test::check_parts(kept, choose.below(200), [&] { kept.put(writer, choose.below(50), 2); });
  }
}

TEST_CASE("a write that needs a timestamp beyond the last one is refused, and the map is unchanged") {
  auto alice = replica_with_id(1);
  ages x;
  x.put(alice, "k", 1);
  const auto before = x;
  alice.time().witness({std::numeric_limits<std::uint64_t>::max()});
  CHECK_THROWS_AS(x.put(alice, "k", 2), std::overflow_error);
  CHECK_THROWS_AS(x.put(alice, "l", 2), std::overflow_error);
  CHECK_THROWS_AS(x.erase(alice, "k"), std::overflow_error);
  CHECK(x == before);
}

TEST_CASE("a merge that moves its argument has the same result") {
  for (const std::uint64_t seed : testing::scaled_seeds(50)) {
    CAPTURE(seed);
    choices choose(seed);
    auto now = std::make_shared<std::uint64_t>(1000);
    auto alice = replica_with_id(1, now), bob = replica_with_id(2, now);
    ages x, y;
    const auto most = choose.one_in(3) ? 1 : choose.below(40);
    for (std::uint64_t i = 0; i < most; ++i) {
      x.put(alice, text_key(choose.below(40)), static_cast<int>(i));
      y.put(bob, text_key(choose.below(40)), static_cast<int>(i));
      if (choose.one_in(4)) y.erase(bob, text_key(choose.below(40)));
      if (choose.one_in(4)) y.merge(x);
      *now += choose.below(3);
    }
    const auto expected = joined(x, y);
    auto taken = y;
    x.merge(std::move(taken));
    CHECK(x == expected);
    CHECK(taken == ages{});
    CHECK(taken.is_bottom());
    x.merge(std::move(y));
    CHECK(x == expected);
    auto& self = x;
    x.merge(std::move(self));
    CHECK(x == expected);
  }
}

TEST_CASE("a merge that fails while it moves its argument leaves that as bottom") {
  for (const std::size_t size : {1u, 5u}) {
    CAPTURE(size);
    auto alice = replica_with_id(1), copy_of_alice = replica_with_id(1);
    ages x, y;
    for (std::size_t i = 0; i < size; ++i) {
      x.put(alice, text_key(i), 1);
      y.put(copy_of_alice, text_key(i), i + 1 == size ? 2 : 1);
    }
    const auto before = x;
    CHECK_THROWS_AS(x.merge(std::move(y)), collision_error);
    CHECK(x == before);
    CHECK(y == ages{});
    y.put(alice, "again", 1);
    CHECK(y.size() == 1);
  }
}

TEST_CASE("an assignment changes the fingerprint of both maps that it changes") {
  replica alice;
  ages x, y;
  x.put(alice, "a", 1);
  y.put(alice, "b", 2);
  auto before = x.fingerprint();
  x = y;
  CHECK(x.fingerprint() != before);

  before = x.fingerprint();
  const auto before_move = y.fingerprint();
  x = std::move(y);
  CHECK(x.fingerprint() != before);
  CHECK(y.fingerprint() != before_move);  // y is bottom now

  before = x.fingerprint();
  const ages taken = std::move(x);
  CHECK(x.fingerprint() != before);
}

TEST_CASE("a map is printed by ascending key, without tombstones") {
  replica alice;
  ages x;
  for (const auto* key : {"d", "a", "c", "b"}) x.put(alice, key, key[0] - 'a');
  x.erase(alice, "c");
  CHECK(fmt::to_string(x) == "{a: 0, b: 1, d: 3}");
  std::ostringstream text;
  text << x;
  CHECK(text.str() == "{a: 0, b: 1, d: 3}");
  CHECK(fmt::to_string(ages{}) == "{}");
}

TEST_CASE("a hundred thousand overwrites of ten keys take at most 600 bytes") {
  replica alice;
  lww_map<std::uint64_t, std::uint64_t> x;
  for (std::uint64_t i = 0; i < 100'000; ++i) x.put(alice, i % 10 * 1'000'003, i);
  CHECK(x.metrics().dots == 10);
  CHECK(wire::encode(x).size() <= 600);
  CHECK(crdt_test::to_binary(x).size() <= 600);
}

TEST_CASE("the JSON of a map is readable") {
  auto alice = replica_with_id(255, std::make_shared<std::uint64_t>(1));
  ages x;
  x.put(alice, "b", 7);
  x.put(alice, "a", 8);
  x.erase(alice, "b");
  CHECK(crdt_test::to_json(x) ==
        R"({"value": {"newest": 65538,"replicas": [{"by": "00000000000000ff","entries": 2}],"before": [0,1],)"
        R"("values": [{"nullopt": true},{"nullopt": false,"data": 8}],"keys": ["b","a"]}})");
}

namespace {

struct by_hand {
  std::uint64_t newest;
  std::vector<std::pair<replica_id, std::uint64_t>> replicas;
  std::vector<std::uint64_t> before;
  std::vector<std::uint64_t> keys;

  template <class Archive>
  void save(Archive& out) const {
    out(newest, cereal::make_size_tag(static_cast<cereal::size_type>(replicas.size())));
    for (const auto& [by, count] : replicas) out(by, count);
    out(cereal::make_size_tag(static_cast<cereal::size_type>(before.size())));
    for (const auto each : before) out(each);
    for (std::size_t i = 0; i < keys.size(); ++i) out(std::optional<std::uint8_t>(7));
    for (const auto each : keys) out(each);
  }
};

}  // namespace

TEST_CASE("a map that is not canonical is refused") {
  using map = lww_map<std::uint64_t, std::uint8_t>;
  const auto refused = [](const by_hand& bad) {
    CHECK_THROWS_AS(crdt_test::from_binary<map>(crdt_test::to_binary(bad)), decode_error);
    CHECK_THROWS_AS(wire::decode<map>(wire::encode(bad)), decode_error);
  };
  const by_hand good{9, {{{1}, 1}, {{2}, 2}}, {9, 0, 3}, {6, 5, 1}};
  const auto x = crdt_test::from_binary<map>(crdt_test::to_binary(good));
  CHECK(wire::decode<map>(wire::encode(good)) == x);
  CHECK(wire::encode(x) == wire::encode(good));
  CHECK(x.newest() == timestamp{9});
  CHECK(x.size() == 3);
  // Entries are ordered from new to old, and at equal times by ascending key.
  const by_hand same_time{9, {{{1}, 3}}, {0, 0, 2}, {5, 6, 1}};
  CHECK(wire::encode(wire::decode<map>(wire::encode(same_time))) == wire::encode(same_time));

  refused({9, {{{1}, 1}, {{2}, 2}}, {9, 0, 3}, {6, 5, 6}});   // a key that comes twice
  refused({9, {{{1}, 3}}, {0, 0, 2}, {6, 5, 1}});             // keys of one time that do not ascend
  refused({9, {{{2}, 1}, {{1}, 2}}, {9, 0, 3}, {6, 5, 1}});   // replicas that do not ascend
  refused({9, {{{1}, 1}, {{1}, 2}}, {9, 0, 3}, {6, 5, 1}});   //
  refused({9, {{{1}, 1}, {{2}, 1}}, {9, 0, 3}, {6, 5, 1}});   // more entries than the replicas have
  refused({9, {{{1}, 1}, {{2}, 3}}, {9, 0, 3}, {6, 5, 1}});   // fewer
  refused({9, {{{1}, 3}, {{2}, 0}}, {0, 1, 3}, {6, 5, 1}});   // a replica without entries
  refused({9, {{{1}, 1}, {{2}, 2}}, {9, 1, 3}, {6, 5, 1}});   // a newest time that no entry has
  refused({9, {{{1}, 1}, {{2}, 2}}, {10, 0, 3}, {6, 5, 1}});  // an entry before time 0
  refused({9, {{{1}, 1}, {{2}, 2}}, {9, 0, 10}, {6, 5, 1}});  //
  refused({9, {}, {}, {}});                                   // a time without entries
}

}  // namespace lww_map_test
