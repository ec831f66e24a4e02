// SPDX-License-Identifier: BSL-1.0
//
// Mistakes that short histories with few elements do not show. The default search has to find them.
#include <algorithm>
#include <cstdint>
#include <map>

#include <hearsay/laws.hpp>

#include "tests/catch.hpp"

namespace rare_test {

namespace laws = hearsay::laws;

/// Saves only 32 bits of an id.
struct short_id {
  std::uint64_t number = 0, by = 0;
  short_id change(hearsay::replica& me, laws::source&) { return *this = {number + 1, me.id().value}; }
  void merge(const short_id& other) { *this = std::max(*this, other); }
  auto operator<=>(const short_id&) const = default;
  template <class Archive>
  void save(Archive& archive) const {
    archive(number, by & 0xffff'ffff);
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(number, by);
  }
};

/// In a tie for the last place, whoever came first stays.
struct top_ten {
  std::map<int, unsigned> best;
  top_ten change(hearsay::replica&, laws::source& c) {
    const top_ten before = *this, delta{{{c.item<int>(), c.item<unsigned>()}}};
    merge(delta);
    return *this == before ? top_ten() : delta;
  }
  void merge(const top_ten& other) {
    for (const auto& [who, points] : other.best) {
      if (best.size() == 10 && !best.contains(who)) {
        const auto last = std::ranges::min_element(best, {}, [](const auto& each) { return each.second; });
        if (points <= last->second) continue;
        best.erase(last);
      }
      best[who] = std::max(best[who], points);
    }
  }
  bool operator==(const top_ten&) const = default;
};

/// Rises by up to `Most`, and wraps around at `End`.
template <std::uint64_t Most, std::uint64_t End>
struct level {
  std::uint64_t reached = 0;
  level change(hearsay::replica&, laws::source& c) {
    const std::uint64_t more = c.below(Most + 1);
    return more == 0 ? level() : *this = {(reached + more) % End};
  }
  void merge(const level& other) { reached = std::max(reached, other.reached); }
  bool operator==(const level&) const = default;
};
using wrapping = level<1, 1000>;

struct by_change {
  static auto apply(auto& x, hearsay::replica& me, laws::source& c) { return x.change(me, c); }
};

}  // namespace rare_test

template <>
struct hearsay::laws::mutate<rare_test::short_id> : rare_test::by_change {};
template <>
struct hearsay::laws::mutate<rare_test::top_ten> : rare_test::by_change {};
template <std::uint64_t Most, std::uint64_t End>
struct hearsay::laws::mutate<rare_test::level<Most, End>> : rare_test::by_change {};

namespace rare_test {

TEMPLATE_TEST_CASE("the default search finds a rare mistake, and its replay line repeats it", "", short_id,
                   top_ten, wrapping) {
  const auto found = laws::check<TestType>();
  INFO(found);
  REQUIRE_FALSE(found.holds());
  const laws::counterexample& shown = *found.shortest()->broken;
  const auto again = laws::check<TestType>({.replay = shown.replay});
  REQUIRE(again[shown.law].broken);
  CHECK(again[shown.law].broken->left == shown.left);
  if (std::same_as<TestType, short_id>) CHECK(shown.steps() == 1);
  if (std::same_as<TestType, wrapping>) CHECK_THAT(shown.text(), Catch::Contains("the run has 10"));
}

TEST_CASE("a search with a thousand choices in each step ends at its budget, and says so") {
  const auto found = laws::check<level<1000, UINT64_MAX>>();
  CHECK(found.holds());
  CHECK_FALSE(found.exhausted);
  CHECK(found.timed_cases + found.timed_runs == 0);  // it never reads the clock
  CHECK_THAT(found.text(), Catch::Contains("cut at its budget") && !Catch::Contains("warning"));
}

TEST_CASE("the checker warns if no mutation changes the state") {
  CHECK_THAT((laws::check<level<0, 1>>().text()),
             Catch::Contains("warning: no mutation has changed the state"));
}

}  // namespace rare_test
