// SPDX-License-Identifier: BSL-1.0
//
// How one state asks another one for what it lacks, without a network.
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/wire.hpp>

#include "tests/catch.hpp"
#include "tests/seeds.hpp"
#include "tests/unit/crdt/asking.hpp"

namespace comparison_test {

using namespace hearsay;
using crdt_test::after_asking;

namespace {

template <class T, class Change>
void check(const Change& change) {
  for (const std::uint64_t seed : testing::scaled_seeds(300)) {
    CAPTURE(type_name<T>(), seed);
    std::mt19937_64 random(seed);
    const auto below = [&](std::uint64_t n) { return random() % n; };
    T a, b;
    replica x(replica_id{1}), y(replica_id{2}), z(replica_id{3});
    const auto some = [&](T& to, replica& me, std::uint64_t most) {
      for (std::uint64_t left = below(most); left > 0; --left) change(to, me, below);
    };
    some(a, x, 400);
    b = a;
    some(a, x, 40);
    some(b, y, 400);
    if (below(2) == 0) a.merge(b), some(b, y, 100), some(a, z, 100);
    T both = a;
    both.merge(b);
    REQUIRE(after_asking(a, b, 2 + below(30), below(3) == 0 ? 1 : below(2'000)) == both);
    REQUIRE(after_asking(b, a, 2, 100) == both);
    REQUIRE(after_asking(T(), b, 2, 50) == b);
  }
}

}  // namespace

TEST_CASE("a state that asks another one for what it lacks becomes their join") {
  SECTION("set") {
    check<or_set<std::uint64_t>>([](auto& all, auto& me, const auto& below) {
      below(3) == 0 ? all.remove(me, below(60)) : all.add(me, below(60));
    });
  }
  SECTION("map") {
    check<lww_map<std::uint64_t, std::uint64_t>>([](auto& all, auto& me, const auto& below) {
      below(4) == 0 ? all.erase(me, below(60)) : all.put(me, below(60), below(9));
    });
  }
  SECTION("nested") {
    check<or_map<std::string, or_set<std::uint64_t>>>([](auto& all, auto& me, const auto& below) {
      const std::string name = std::to_string(below(9));
      if (below(5) == 0) return void(all.erase(me, name));
      all.update(me, name, [&](auto& each) { return each.add(me, below(9)); });
    });
  }
  SECTION("text") {
    check<text>([](auto& all, auto& me, const auto& below) {
      const auto position = below(all.size() + 1);
      all.replace(me, position, below(std::min<std::size_t>(all.size() - position, 9) + 1), "some");
    });
  }
  SECTION("list") {
    check<list<std::uint64_t>>([](auto& all, auto& me, const auto& below) {
      const auto position = below(all.size() + 1);
      if (position == all.size()) return void(all.push_back(me, below(9)));
      below(3) == 0 ? all.erase(me, position) : all.move(me, position, below(all.size()));
    });
  }
  SECTION("sets without dots") {
    check<g_set<std::uint64_t>>([](auto& all, auto& me, const auto& below) { all.add(me, below(2'000)); });
    check<two_phase_set<std::uint64_t>>([](auto& all, auto& me, const auto& below) {
      all.add(me, below(900));
      all.remove(me, below(900));
    });
  }
  SECTION("composite types, whose components use the same dots") {
    using set = or_set<std::uint64_t>;
    using term = lexicographic<max_register<std::uint64_t>, set>;
    check<product<std::tuple<set, lww_map<std::uint64_t, int>, set, g_counter, term>>>(
        [](auto& all, auto& me, const auto& below) {
          const auto toggle = [&](set& each) {
            below(3) == 0 ? each.remove(me, below(60)) : each.add(me, below(60));
          };
          switch (below(5)) {
            case 0:
              return all.template update<0>(toggle);
            case 1:
              return all.template update<1>([&](auto& map) { map.put(me, below(60), 1); });
            case 2:
              return all.template update<2>(toggle);
            case 3:
              return all.template update<3>([&](auto& count) { count.increment(me); });
            default:
              return all.template update<4>([&](term& pair) {
                below(40) == 0 ? pair.advance([&](auto& number) { number.raise(me, below(9)); })
                               : pair.update(toggle);
              });
          }
        });
  }
  SECTION("counter") {
    check<resettable_counter>([](auto& all, auto& me, const auto& below) {
      below(9) == 0 ? all.reset(me) : all.increment(me, 1 + below(99));
    });
  }
}

TEST_CASE("nested pairs with swapped first components have no event in common") {
  const auto make = [](int outer, int inner) {
    replica me(replica_id{1});
    lexicographic<max_register<int>, lexicographic<max_register<int>, or_set<int>>> x;
    x.advance([&](auto& term) { term.raise(me, outer); });
    x.update([&](auto& pair) {
      pair.advance([&](auto& term) { term.raise(me, inner); });
      pair.update([&](auto& set) { set.add(me, outer); });
    });
    return x;
  };
  CHECK(after_asking(make(1, 2), make(2, 1), 2, 100) == make(2, 1));
}

TEST_CASE("what is dead in a part of a composite type can wait for the end") {
  using term = lexicographic<max_register<int>, mv_register<int>>;
  replica me;
  product<std::tuple<term>> here;
  const auto write = [&](int value) {
    here.update<0>([&](term& pair) { pair.update([&](auto& cell) { cell.set(me, value); }); });
  };
  write(1);
  auto there = here;
  write(2);
  cursor at;
  auto first = part(here, at, 0);  // says that 1 was replaced, but not by what
  CHECK_FALSE(is_bottom(take_removals(first)));
  CHECK(is_bottom(there.absorb(first)));
}

TEST_CASE("strips that are not in order, or have too many pieces, cannot be decoded") {
  strips all;
  all.add(replica_id{1}, {5, 104}, 10);
  all.add(replica_id{2}, {1, 3}, 64);
  CHECK(all.pieces() == 13);
  CHECK(all.piece(9) == std::pair(replica_id{1}, interval{95, 104}));
  CHECK(all.piece(12) == std::pair(replica_id{2}, interval{3, 3}));
  CHECK(all.find(replica_id{1}, 94) == 8);
  CHECK_FALSE(all.find(replica_id{1}, 105));
  const bytes good = wire::encode(all);
  CHECK(wire::encode(wire::decode<strips>(good)) == good);
  strips falls;
  falls.add(replica_id{2}, {1, 3}, 1);
  falls.add(replica_id{1}, {1, 3}, 1);
  CHECK_THROWS_AS(wire::decode<strips>(wire::encode(falls)), decode_error);
  strips many;
  many.add(replica_id{1}, {1, 200'000}, 100'000);
  CHECK_THROWS_AS(wire::decode<strips>(wire::encode(many)), decode_error);
}

}  // namespace comparison_test
