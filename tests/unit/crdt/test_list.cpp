// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/crdt/list.hpp>

#include "tests/catch.hpp"
#include "tests/seeds.hpp"
#include "tests/unit/crdt/crdt_test.hpp"
#include "tests/unit/crdt/orders.hpp"

namespace list_test {

using namespace hearsay;
using crdt_test::choices;
using crdt_test::replica_with_id;
using words = list<std::string>;
using strings = std::vector<std::string>;

namespace {

strings all(const words& x) { return {x.begin(), x.end()}; }

}  // namespace

TEST_CASE("list: the example in the header") {
  replica alice, bob;
  words here, there;
  here.push_back(alice, "milk");
  here.push_back(alice, "bread");
  there.merge(here);
  here.move(alice, 1, 0);
  there.set(bob, 1, "rye bread");
  here.merge(there);
  CHECK(all(here) == strings{"rye bread", "milk"});
  CHECK(fmt::to_string(here) == "[rye bread, milk]");
}

TEST_CASE("list: one writer sees the same as with a std::vector") {
  for (const std::uint64_t seed : testing::scaled_seeds(50)) {
    CAPTURE(seed);
    choices choose(seed);
    auto me = replica_with_id(1);
    words x, copy;
    strings expected;
    for (int i = 0; i < 300; ++i) {
      const auto position = choose.below(expected.size() + 1),
                 at = choose.below(std::max<std::size_t>(expected.size(), 1));
      const auto place = expected.begin() + static_cast<std::ptrdiff_t>(at);
      const auto word = std::to_string(i);
      const auto what = expected.empty() ? 0 : choose.below(6);
      if (what < 3) {
        copy.merge(x.insert(me, position, word));
        expected.insert(expected.begin() + static_cast<std::ptrdiff_t>(position), word);
      } else if (what == 3) {
        copy.merge(x.set(me, at, word));
        *place = word;
      } else if (what == 4) {
        const auto count = choose.below(std::min<std::size_t>(expected.size() - at, 3) + 1);
        copy.merge(x.erase(me, at, count));
        expected.erase(place, place + static_cast<std::ptrdiff_t>(count));
      } else {
        const auto to = choose.below(expected.size());
        copy.merge(x.move(me, at, to));
        const auto moved = *place;
        expected.erase(place);
        expected.insert(expected.begin() + static_cast<std::ptrdiff_t>(to), moved);
      }
      CHECK(all(x) == expected);
      CHECK(x.size() == expected.size());
    }
    CHECK(copy == x);
    CHECK(all(copy) == expected);
    for (std::size_t i = 0; i < x.size(); ++i) {
      CHECK(x[i] == expected[i]);
      CHECK(x.position(x.id(i)) == i);
    }
    crdt_test::check_round_trips(x);
  }
}

TEST_CASE("list: an element that two people move at once is there once") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  words x;
  for (const auto* each : {"a", "b", "c", "d"}) x.push_back(alice, each);
  auto other = x;
  const auto to_front = x.move(alice, 2, 0), to_end = other.move(bob, 2, 3), changed = other.set(bob, 3, "C");
  auto start = x;
  for (int order = 0; order < 2; ++order) {
    auto merged = start;
    merged.merge(order == 0 ? to_end : changed);
    merged.merge(order == 0 ? changed : to_end);
    CHECK(merged.size() == 4);
    CHECK(std::ranges::count(merged, "C") == 1);
  }
}

TEST_CASE("list: what two people insert in a row at one place stays together") {
  for (const std::uint64_t seed : testing::scaled_seeds(100)) {
    CAPTURE(seed);
    auto alice = replica_with_id(1000 + seed), bob = replica_with_id(2000 + seed);
    words here;
    here.push_back(alice, "first"), here.push_back(alice, "last");
    auto there = here;
    for (std::size_t i = 0; i < 20; ++i) here.insert(alice, 1 + i, "a"), there.insert(bob, 1, "b");
    here.merge(there);
    const auto shown = all(here);
    CHECK(std::adjacent_find(shown.begin(), shown.end(), std::not_equal_to()) == shown.begin());
    std::size_t changes = 0;
    for (std::size_t i = 1; i < shown.size(); ++i) changes += shown[i] == shown[i - 1] ? 0 : 1;
    CHECK(changes == 3);  // first, one of them, the other one, last
  }
}

TEST_CASE("list: places stay short where people add to the ends by turns") {
  std::vector<replica> people;
  for (std::uint64_t id = 1; id <= 3; ++id) people.push_back(replica_with_id(id));
  words x;
  for (std::size_t i = 0; i < 30'000; ++i) x.insert(people[i % 3], i % 2 == 0 ? 0 : x.size(), "");
  CHECK(wire::encode(x, wire::limits::none()).size() < 30'000 * 40);
}

TEST_CASE("list: places stay short where people insert and move again and again below one element") {
  for (const std::size_t writers : {1u, 2u, 3u}) {
    CAPTURE(writers);
    std::vector<replica> people;
    for (std::uint64_t id = 1; id <= writers; ++id) people.push_back(replica_with_id(id));
    words top, bottom;
    top.push_back(people[0], "title"), bottom.push_back(people[0], "title");
    bottom.push_back(people[0], "footer");
    for (std::size_t i = 0; i < 10'000; ++i) {
      top.insert(people[i % writers], 1, "");
      bottom.insert(people[i % writers], bottom.size() - 1, "");
    }
    CHECK(wire::encode(top, wire::limits::none()).size() < 10'000 * 60);
    CHECK(wire::encode(bottom, wire::limits::none()).size() < 10'000 * 60);
    words moved;
    for (std::size_t i = 0; i < 3; ++i) moved.push_back(people[0], "");
    for (std::size_t i = 0; i < 4000; ++i) moved.move(people[i % writers], 2, 1);
    CHECK(wire::encode(moved).size() < 300);
  }
}

TEST_CASE("list: apply returns the steps from the old list to the new one") {
  for (const std::uint64_t seed : testing::scaled_seeds(300)) {
    CAPTURE(seed);
    choices choose(seed);
    std::vector<replica> writers;
    for (std::uint64_t id = 1; id <= 3; ++id) writers.push_back(replica_with_id(id));
    std::vector<words> states(3), deltas;
    for (int step = 0; step < 60; ++step) {
      const auto i = choose.below(3);
      auto& x = states[i];
      auto& me = writers[i];
      const auto at = choose.below(x.size() + 1), what = at == x.size() ? 0 : choose.below(5);
      if (what < 2) deltas.push_back(x.insert(me, at, std::to_string(step)));
      if (what == 2) deltas.push_back(x.erase(me, at, choose.below(x.size() - at + 1)));
      if (what == 3) deltas.push_back(x.move(me, at, choose.below(x.size())));
      if (what == 4) deltas.push_back(x.set(me, at, std::to_string(step)));
      auto& reader = states[choose.below(3)];
      auto shown = all(reader);
      for (const auto& edit : reader.apply(deltas[choose.below(deltas.size())])) {
        const auto place = shown.begin() + static_cast<std::ptrdiff_t>(edit.position);
        shown.erase(place, place + static_cast<std::ptrdiff_t>(edit.removed));
        for (std::size_t n = edit.position; n < edit.position + edit.inserted; ++n)
          shown.insert(shown.begin() + static_cast<std::ptrdiff_t>(n), reader[n]);
      }
      CHECK(shown == all(reader));
    }
  }
}

TEST_CASE("list: elements can be causal types") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  list<text> here, there;
  here.insert(alice, 0), here.insert(alice, 1);
  here.update(alice, 0, [&](text& note) { return note.insert(alice, 0, "milk"); });
  there.merge(here);
  const auto erased = there.erase(bob, 0), moved = here.move(alice, 0, 1);
  here.update(alice, 1, [&](text& note) { return note.insert(alice, 4, " and bread"); });
  here.merge(erased);
  there.merge(here);
  CHECK(here == there);
  CHECK(here.size() == 2);
  CHECK(here[1].str() == " and bread");
  CHECK(here.update(alice, 0, [&](text& note) { return note.insert(alice, 0, ""); }).is_bottom());
  crdt_test::check_round_trips(here);
}

TEST_CASE("list: apply reports changes within elements, also from parts of a delta") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  list<text> x;
  x.insert(alice, 0, [&](text& note) { return note.insert(alice, 0, "hello"); });
  for (const bool in_parts : {false, true}) {
    auto y = x, z = x;
    const auto moved = z.insert(bob, 0);
    const auto longer = z.update(alice, 1, [&](text& note) { return note.insert(alice, 5, "!"); });
    for (const auto& delta : {moved, longer}) {
      std::size_t steps = 0;
      for (const auto& part : split(delta, in_parts ? 0 : 10'000)) steps += y.apply(part).size();
      CHECK(steps > 0);
    }
    CHECK(y == z);
    CHECK(y[1].str() == "hello!");
  }
}

TEST_CASE("list: errors name the position and change nothing") {
  replica me;
  words x;
  x.push_back(me, "a");
  const auto before = x;
  CHECK_THROWS_AS(x.insert(me, 2, "b"), std::out_of_range);
  CHECK_THROWS_AS(x.set(me, 1, "b"), std::out_of_range);
  CHECK_THROWS_AS(x.move(me, 0, 1), std::out_of_range);
  CHECK_THROWS_AS(x.erase(me, 0, 2), std::out_of_range);
  CHECK(x == before);
  CHECK(x.move(me, 0, 0).is_bottom());
}

}  // namespace list_test
