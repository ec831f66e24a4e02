// SPDX-License-Identifier: BSL-1.0
// A write that no node could send throws, changes nothing, and names the remedy.
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/gossip/object.hpp>

#include "tests/catch.hpp"

namespace sendable_test {

enum class plan { free, pro, team };

}  // namespace sendable_test

template <>
struct hearsay::wire::enum_range<sendable_test::plan> {
  static constexpr auto first = sendable_test::plan::free, last = sendable_test::plan::pro;
};

namespace sendable_test {

using namespace hearsay;
using Catch::Contains;

/// A value that can exceed each limit.
struct cargo {
  static constexpr std::string_view crdt_name = "cargo";
  struct nothing {
    friend auto operator<=>(const nothing&, const nothing&) = default;
    void serialize(auto&) {}
  };

  std::size_t levels = 0;  // of nesting around the last byte
  std::vector<std::string> strings{};
  std::map<int, std::optional<plan>> plans{};
  std::vector<nothing> nothings{};
  bool broken = false;

  friend auto operator<=>(const cargo&, const cargo&) = default;

  struct wrapped {
    std::size_t levels;
    template <class Archive>
    void serialize(Archive& archive) {
      wrapped inner{levels - 1};
      if (levels != 0) archive(inner);
    }
  };
  template <class Archive>
  void serialize(Archive& archive) {
    if (broken) throw std::runtime_error("this cargo is broken");
    archive(levels, strings, plans, nothings);
    wrapped last{levels};
    archive(last);
  }
};

/// A type of a program with a plain member.
struct heaviest {
  static constexpr std::string_view crdt_name = "heaviest";
  using reports_changes = heaviest;
  cargo best{};

  heaviest offer(const cargo& next) {
    require_sendable(*this, next);
    best = std::max(best, next);
    return report(*this, heaviest{next});
  }
  void merge(const heaviest& other) { best = std::max(best, other.best); }
  bool operator==(const heaviest&) const = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(best);
  }
};

namespace {

/// Returns the error of a write to an empty object. Without an error, the write has to be encodable.
template <class T>
std::string error_of(const auto& change, const wire::limits& most = {}) {
  const auto limits = detail::size_limits::of(most);
  T state;
  std::optional<T> changes;
  replica me;
  if (const auto failure = detail::journal_of<T>(state, changes, true, &limits).run(change, me)) {
    CHECK(is_bottom(state));
    CHECK(is_bottom(changes.value_or(T())));
    try {
      std::rethrow_exception(failure);
    } catch (const std::exception& error) {
      return error.what();
    }
  }
  CHECK(wire::encode(changes.value(), most).size() <= most.frame_bytes / 2);
  return "none";
}

/// `write(state, me, cargo)` refuses what the encoder refuses. So do `merge` and assignments.
template <class T>
void check_writes(const auto& write) {
  INFO(typeid(T).name());
  for (const int way : {0, 1, 2, 3}) {
    if (way != 0 && std::same_as<T, heaviest>) break;
    CAPTURE(way);
    const auto written = [&](const cargo& value) {
      T state;
      replica other;
      write(state, other, value);
      return state;
    };
    const auto error = [&](const cargo& value, const wire::limits& most = {}) {
      const T whole = way == 0 ? T() : written(value);
      return error_of<T>(
          [&](T& state, replica& me) {
            if (way == 0) write(state, me, value);
            if (way == 1) state.merge(whole);
            if (way == 2) absorb(state, whole);
            if (way == 3) state = whole;
          },
          most);
    };
    CHECK_THAT(error({.plans = {{1, plan::team}}}), Contains("enum_range"));
    CHECK_THAT(error({.nothings = {{}, {}}}), Contains("no bytes"));
    CHECK_THAT(error({.strings = {"four"}}, {.string_bytes = 3}), Contains("gossip.wire.string_bytes"));
    const cargo heavy{.strings = std::vector(30, std::string(100, 'x'))};
    CHECK_THAT(error(heavy, {.frame_bytes = 4096}), Contains("gossip.wire.frame_bytes"));
    CHECK_THAT(error(heavy, {.elements = 3000}), Contains("gossip.wire.elements"));
    CHECK(error(heavy, {.frame_bytes = 8192, .elements = 8192}) == "none");
    if (way == 0) CHECK_THAT(error({.broken = true}), Contains("broken"));

    cargo deep{.levels = 40};
    while (error(deep) == "none") ++deep.levels;
    CHECK_THAT(error(deep), Contains("gossip.wire.depth"));
    CHECK_THROWS_AS(wire::encode(written(deep), wire::limits{}), std::length_error);
  }
}

}  // namespace

TEST_CASE("each type refuses the values that cannot be sent, and no others", "[sendable]") {
  const auto add = [](auto& x, replica& me, const cargo& value) { x.add(me, value); };
  const auto set = [](auto& x, replica& me, const cargo& value) { x.set(me, value); };
  check_writes<or_set<cargo>>(add);
  check_writes<rw_set<cargo>>(add);
  check_writes<g_set<cargo>>(add);
  check_writes<two_phase_set<cargo>>(add);
  check_writes<lww_register<cargo>>(set);
  check_writes<mv_register<cargo>>(set);
  check_writes<lww_field<cargo>>(set);
  check_writes<max_register<cargo>>([](auto& x, auto& me, auto& value) { x.raise(me, value); });
  check_writes<min_register<cargo>>([](auto& x, auto& me, auto& value) { x.lower(me, value); });
  check_writes<lww_map<int, cargo>>([](auto& x, auto& me, auto& value) { x.put(me, 1, value); });
  check_writes<lww_map<cargo, int>>([](auto& x, auto& me, auto& value) { x.erase(me, value); });
  check_writes<counter_map<cargo>>([](auto& x, auto& me, auto& value) { x.increment(me, value); });
  check_writes<list<cargo>>([](auto& x, auto& me, auto& value) { x.push_back(me, value); });
  check_writes<heaviest>([](auto& x, auto&, auto& value) { x.offer(value); });
}

TEST_CASE("the types around a value count as levels", "[sendable]") {
  using values = mv_register<cargo>;
  const auto set = [](replica& me, const cargo& value) { return [&](values& x) { x.set(me, value); }; };
  check_writes<or_map<cargo, ew_flag>>(
      [](auto& x, auto& me, auto& value) { x.update(me, value, [&](auto& flag) { flag.enable(me); }); });
  check_writes<or_map<int, values>>([&](auto& x, auto& me, auto& value) { x.put(me, 1, set(me, value)); });
  check_writes<record<std::tuple<values>>>(
      [&](auto& x, auto& me, auto& value) { x.template update<0>(me, set(me, value)); });
  check_writes<product<std::tuple<g_counter, values>>>(
      [&](auto& x, auto& me, auto& value) { x.template update<1>(set(me, value)); });
  check_writes<lexicographic<max_register<int>, values>>(
      [&](auto& x, auto& me, auto& value) { x.update(set(me, value)); });

  replica me;
  list<values> rows;
  std::optional<list<values>> changes;
  rows.insert(me, 0);
  const auto limits = detail::size_limits::of(wire::limits{});
  cargo deep{.levels = 40};
  const auto write = [&](list<values>& x) { x.update(me, 0, set(me, deep)); };
  while (!detail::journal_of<list<values>>(rows, changes, true, &limits).run(write)) ++deep.levels;
  CHECK_NOTHROW(wire::encode(rows, wire::limits{}));
  write(rows);
  CHECK_THROWS_AS(wire::encode(rows, wire::limits{}), std::length_error);
}

TEST_CASE("a value has to fit into a frame together with its keys", "[sendable]") {
  using word = max_register<std::string>;
  const std::string half(1000, 'x');
  const auto keyed = [&](auto& x, auto& me) { x.update(me, half, [&](auto& one) { one.add(me, half); }); };
  using sets = or_map<std::string, or_set<std::string>>;
  CHECK_THAT(error_of<sets>(keyed, {.frame_bytes = 4096}), Contains("gossip.wire.frame_bytes"));
  CHECK(error_of<sets>(keyed, {.frame_bytes = 4400}) == "none");

  replica me;
  gossip::replicated<lexicographic<word, word>> pair("pair", {.frame_bytes = 4096});
  const auto raise = [&](word& x) { x.raise(me, half); };
  pair.update(
      me, [&](auto& x, auto&) { x.advance(raise); }, [] {});
  CHECK_THROWS_AS(pair.update(
                      me, [&](auto& x, auto&) { x.update(raise); }, [] {}),
                  std::length_error);

  text body;
  body.insert(me, 0, "word");
  const auto mark = [&](marks& x, replica& by) {
    x.add(by, body, {.position = 0, .count = 4, .name = half, .value = half});
  };
  CHECK_THAT(error_of<marks>(mark, {.frame_bytes = 4096}), Contains("gossip.wire.frame_bytes"));
}

TEST_CASE("an update counts the bytes that it has written", "[sendable]") {
  using notes = or_map<std::string, text>;
  std::size_t written = 0;
  const detail::size_limits limits{.string_bytes = 10, .written = &written};
  replica me;
  notes all;
  std::optional<notes> changes;
  const auto write = [&](const std::string& key) {
    const auto change = [&](notes& x) {
      x.update(me, key, [&](text& note) { note.insert(me, 0, std::string(100, 'x')); });
    };
    return detail::journal_of<notes>(all, changes, true, &limits).run(change);
  };
  CHECK(!write("key"));
  CHECK(written == (4 + 16) + (100 + 16));
  CHECK(write("a key that is too long"));
  CHECK(written == (4 + 16) + (100 + 16));
}

}  // namespace sendable_test
