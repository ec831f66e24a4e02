// SPDX-License-Identifier: BSL-1.0
//
// The places of elements in a list, a tree and the list of a document.
#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/document.hpp>
#include <hearsay/wire/codec.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"

namespace places_test {

using namespace hearsay;
using strings = std::vector<std::string>;

/// A replica of a sequence of strings.
template <class T>
struct sequence {
  static constexpr bool is_tree = std::same_as<T, tree<text>>, is_document = std::same_as<T, document>;

  explicit sequence(std::uint64_t id, T from = {}) : me(replica_id{id}), state(std::move(from)) {
    if constexpr (is_document) state.set_default(me, "/l", nlohmann::json::array());
  }
  T insert(std::size_t position, const std::string& value) {
    [[maybe_unused]] const auto fill = [&](text& body) { body.insert(me, 0, value); };
    if constexpr (is_document) return state.insert(me, json_path("/l") / position, as_text(value));
    if constexpr (is_tree) return state.insert(me, tree_root, position, fill);
    if constexpr (std::same_as<T, list<text>>) return state.insert(me, position, fill);
    if constexpr (std::same_as<T, list<std::string>>) return state.insert(me, position, value);
  }
  void move(std::size_t from, std::size_t to) {
    if constexpr (is_document) state.move(me, json_path("/l") / from, to);
    if constexpr (is_tree) state.move(me, state.child(tree_root, from), tree_root, to);
    if constexpr (!is_document && !is_tree) state.move(me, from, to);
  }
  void erase(std::size_t position) {
    if constexpr (is_document) state.erase(me, json_path("/l") / position);
    if constexpr (is_tree) state.erase(me, state.child(tree_root, position));
    if constexpr (!is_document && !is_tree) state.erase(me, position);
  }
  strings values() const {
    strings all;
    if constexpr (is_document) {
      state.get("/l").get_to(all);
    } else if constexpr (is_tree) {
      for (const dot item : state.children()) all.push_back(state.get(item)->str());
    } else {
      for (const auto& each : state) all.push_back(each.substr(0));
    }
    return all;
  }

  replica me;
  T state;
};

auto at(strings& all, std::size_t position) { return all.begin() + static_cast<std::ptrdiff_t>(position); }

TEMPLATE_TEST_CASE("making room keeps the order, and undoes no concurrent erase or move", "[long]",
                   list<std::string>, list<text>, tree<text>, document) {
  sequence<TestType> alice(5);
  TestType before;
  strings plain;
  for (;;) {
    REQUIRE(plain.size() < 10'000);
    const std::string value = std::to_string(plain.size());
    const TestType delta = alice.insert(plain.size() / 2, value);
    if (delta.context().dots() > 100) break;
    before.merge(delta);
    plain.insert(at(plain, plain.size() / 2), value);
  }
  CHECK(plain.size() > 3'000);
  const std::size_t middle = plain.size() / 2;
  const std::string last = std::to_string(plain.size());
  for (const std::uint64_t id : {1U, 9U}) {  // the higher id wins a tie
    sequence<TestType> bob(id, before), both(7, alice.state);
    bob.move(middle + 3, plain.size() - 1);
    bob.erase(middle + 1);
    if constexpr (sequence<TestType>::is_tree) bob.state.empty_trash(bob.me);
    bob.erase(middle + 5);
    for (std::size_t i = 0; i < 20; ++i) bob.erase(middle + 100);
    if (id == 9) {
      for (std::size_t i = 0; i < 200; ++i) bob.insert(middle + i / 2, "bob");  // he has to make room, too
    }
    const strings expected = bob.values();
    both.state.merge(
        wire::decode<TestType>(wire::encode(bob.state, wire::limits::none()), wire::limits::none()));
    strings found = both.values();
    const auto hers = static_cast<std::size_t>(std::ranges::find(found, last) - found.begin());
    REQUIRE((middle <= hers && hers <= middle + (id == 9 ? 200 : 0)));
    found.erase(at(found, hers));
    CHECK(std::ranges::equal(found, expected));
    // Nothing stays of the erased elements.
    both.insert(0, "next");
    if constexpr (sequence<TestType>::is_tree) both.state.empty_trash(both.me);
    if constexpr (!sequence<TestType>::is_document) CHECK(both.state.metrics().items == expected.size() + 2);
  }
}

TEMPLATE_TEST_CASE("the paragraphs of two writers do not interleave, whatever their length", "", list<text>,
                   tree<text>, document) {
  for (std::uint64_t id = 1; id < 25; ++id) {
    sequence<TestType> first(100);
    for (std::size_t i = 0; i < 2; ++i) first.insert(i, "-");
    sequence<TestType> alice(id % 2 == 0 ? id : 100, first.state), bob(id + 50, first.state);
    const auto from = static_cast<std::size_t>(id % 3);
    for (std::size_t i = from; i < from + 5; ++i)
      alice.insert(i, std::string(80, 'a')), bob.insert(i, std::string(5000, 'B'));
    alice.state.merge(bob.state);
    std::string order;
    for (const std::string& each : alice.values()) order += each[0];
    CHECK_THAT(order, Catch::Contains("aaaaa") && Catch::Contains("BBBBB"));
  }
}

TEST_CASE("there is a place between any two elements, also between equal and longest places") {
  std::mt19937_64 random(1);
  std::size_t crowds = 0;
  for (int round = 0; round < testing::scaled(1000); ++round) {
    strings all;
    for (auto left = 1 + random() % 6; left > 0; --left) {
      std::vector<std::uint64_t> digits(std::array<std::size_t, 5>{1, 2, 96, 128, 128}.at(random() % 5),
                                        random() % 3 - 1);
      digits.back() = std::array<std::uint64_t, 3>{1, 2, UINT64_MAX}.at(random() % 3);
      all.push_back(detail::place_with(digits));
    }
    std::ranges::sort(all);
    const auto position = static_cast<std::size_t>(random() % (all.size() + 1));
    const auto found = detail::find_place(
        {all.size(), [&](std::size_t i) { return detail::neighbour{all.at(i)}; }, [](dot) { return true; }},
        position, {{random()}, 1});
    crowds += found.shifts.empty() ? 0 : 1;
    for (const detail::shift& each : found.shifts)
      all.at(each.position) = detail::as_shift(each.place, {{1}, 1});
    all.insert(at(all, position), found.place);
    CAPTURE(round);
    REQUIRE(std::ranges::is_sorted(all));
    REQUIRE(std::ranges::count(all, found.place) == 1);
    for (const std::string& each : all) REQUIRE(detail::is_place(detail::digits_of(each)));
  }
  CHECK(crowds > 0);
}

}  // namespace places_test
