// SPDX-License-Identifier: BSL-1.0
#include <chrono>
#include <string>

#include "tests/catch.hpp"
#include "tests/laws/timed_types.hpp"

namespace time_test {

/// Is meant for a week, and throws after that.
struct weekly {
  std::uint64_t time = 0;
  void merge(const weekly& other) { time = std::max(time, other.time); }
  bool operator==(const weekly&) const = default;
};

}  // namespace time_test

template <>
struct hearsay::laws::mutate<time_test::weekly> {
  static time_test::weekly apply(time_test::weekly& x, replica& me, source&) {
    const auto now = me.time().wall();
    if (now > detail::timeline().now() + 7 * timed::day) throw std::out_of_range("too late");
    return timed::merged_into(x, {now});
  }
};
template <>
inline constexpr std::chrono::milliseconds hearsay::laws::time_span<time_test::weekly> = std::chrono::days(6);

namespace time_test {

namespace laws = hearsay::laws;
using namespace std::chrono_literals;
using enum timed::flaw;
using timed::mistake;

template <class T>
void tell_apart(std::initializer_list<timed::flaw> mistakes) {
  for (const auto each : mistakes) {
    mistake = each;
    const auto found = laws::check<T>();
    CAPTURE(each, found);
    REQUIRE_FALSE(found.holds());
    const auto& shown = *found.shortest()->broken;
    const auto again = laws::check<T>({.replay = shown.replay})[shown.law].broken;
    REQUIRE(again);
    CHECK(again->history == shown.history);
    CHECK(again->where == shown.where);
    CHECK(again->elapsed == shown.elapsed);
  }
  mistake = none;
  const auto found = laws::check<T>();
  INFO(found);
  CHECK(found.holds());
}

TEST_CASE("the default search finds mistakes that depend on the time, and passes the right types") {
  tell_apart<timed::bans>({tombstones_last_a_second, tombstones_last_a_week, tombstones_last_a_year,
                           month_old_writes_are_ignored, difference_has_32_bits, first_of_a_tie_stays,
                           own_write_may_tie});
  tell_apart<timed::daily_peak>({time_has_32_bits, new_day_keeps_the_peak, weekday_stands_for_the_day});
  tell_apart<timed::lease>({expired_lease_is_reset, lease_ends_twice});
}

TEST_CASE("a counterexample says how much time it needs") {
  mistake = tombstones_last_a_week;
  CHECK_THAT(laws::check<timed::bans>({}).text(),
             Catch::Contains(". pause of 8 days\n") && Catch::Contains("\nelapsed  8 days\n"));
  mistake = weekday_stands_for_the_day;
  CHECK_THAT(laws::check<timed::daily_peak>(laws::skewed_world({})).text(),
             Catch::Contains("step 2, 1 day later: r0") && Catch::Contains("\nelapsed  2 days\n"));
  CHECK(laws::detail::print_duration(731 * 24h + 62min + 3004ms) == "2 years 1 day 1 h 2 min 3 s 4 ms");
}

TEST_CASE("no more time passes than the span of the type") {
  const auto found = laws::check<weekly>();
  INFO(found);
  CHECK(found.holds());
  CHECK(found.timed_cases > 0);
  CHECK(found.timed_runs == found.runs);
}

TEST_CASE("the replay lines of release 0.4 give the reports that they gave") {
  const auto same_again = [](const std::string& report) {
    const auto begin = report.find('\'') + 1;
    const auto found = laws::check<timed::bans>({.replay = report.substr(begin, report.rfind('\'') - begin)});
    REQUIRE_FALSE(found.holds());
    CHECK('\n' + found.shortest()->broken->text() == report);
  };
  mistake = own_write_may_tie;
  same_again(R"(
law      long_run: r0 = the plain container
history  (a run)
where    step 1: r1 change(2147483647, true)
where    step 2: r0 change(2147483647, true)
where    step 3: r1 change(0, false)
where    step 4: r0 change(0, true)
where    step 5: r1 change(0, false)
left     {}
right    {0}
found    in run 0, shrunk in 0 tries
replay   HEARSAY_LAWS_REPLAY='long_run:418.48.20777.0.1.1.41067.0.0.0.1'
)");
  mistake = tombstones_last_a_second;
  same_again(R"(
law      associative: (a ⊔ b) ⊔ c = a ⊔ (b ⊔ c)
history   1. r1 change(0, false)                 r1 = {0: (1700000000000, false)}
          2. r3 change(10, false) [clock - 1 h]  r3 = {10: (1699996400000, false)}
          3. r0 change(0, false) [clock - 1 h]   r0 = {0: (1699996400000, false)}
          4. r0 change(10, true)                 r0 = {0: (1699996400000, false), 10: (1699996400000, true)}
where    a = r3 = {10: (1699996400000, false)}
where    b = delta of step 1 = {0: (1700000000000, false)}
where    c = r0 = {0: (1699996400000, false), 10: (1699996400000, true)}
left     {0: (1700000000000, false)}
right    {0: (1700000000000, false), 10: (1699996400000, false)}
found    in case 0, shrunk from 0 steps in 0 tries
replay   HEARSAY_LAWS_REPLAY='associative/wide:2.1.1.0.0.0.1.3.10.0.2.1.0.0.0.2.1.0.10.1.0.0.3.7'
)");
  same_again(R"(
law      delta_order: ⊔ all deltas = ⊔ all states
history   1. r0 change(0, false)                r0 = {0: (1700000000000, false)}
          2. r0 change(1, false) [clock - 1 h]  r0 = {0: (1700000000000, false), 1: (1699996400000, false)}
          3. r1 <- delta of step 2              r1 = {1: (1699996400000, false)}
          4. r0 change(1, true)                 r0 = {0: (1700000000000, false)}
where    delta of step 1 = {0: (1700000000000, false)}: first group
where    delta of step 2 = {1: (1699996400000, false)}: first group
where    delta of step 4 = {1: (1699996400001, true)}: first group
left     {0: (1700000000000, false)}
right    {0: (1700000000000, false), 1: (1699996400000, false)}
found    in case 0, shrunk from 0 steps in 0 tries
replay   HEARSAY_LAWS_REPLAY='delta_order:0.1.0.0.0.0.1.0.1.0.2.2.0.0.1.0.1.1'
)");
  // A seed keeps its meaning, too.
  CHECK(laws::check<timed::bans>({})["associative"].broken.value().cases == 716);
}

}  // namespace time_test
