// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace hearsay::laws::detail {

/// The lengths of a pause, in ascending order. They are round, so that a pause often ends exactly at a
/// deadline of the type. Replay lines contain indices into this list, so it never changes.
inline constexpr auto pauses = [] {
  using namespace std::chrono_literals;
  constexpr auto day = 24h, year = 365 * day;
  return std::to_array<std::chrono::milliseconds>(
      {0ms,      1ms,      2ms,      10ms,      50ms,    100ms,    500ms,   1s,      2s,
       5s,       10s,      30s,      1min,      2min,    5min,     15min,   30min,   1h,
       2h,       6h,       12h,      day,       2 * day, 4 * day,  7 * day, 8 * day, 14 * day,
       30 * day, 50 * day, 90 * day, 180 * day, year,    2 * year, 5 * year});
}();

/// The time that passes for all replicas of a history or a run.
struct timeline {
  std::chrono::milliseconds span{};     ///< the most that may pass
  std::chrono::milliseconds elapsed{};  ///< in the current history or run
  bool was_read = false;                ///< by any replica, in any history or run so far

  /// Whether there are pauses at all.
  bool passes() const { return span.count() > 0; }
  /// Milliseconds since the Unix epoch. The time begins in November 2023.
  std::uint64_t now() const { return static_cast<std::uint64_t>(1'700'000'000'000 + elapsed.count()); }
  /// Draws a pause that fits into the rest of the span.
  std::chrono::milliseconds draw_pause(auto& source) const {
    const auto fitting = std::ranges::upper_bound(pauses, span - elapsed) - pauses.begin();
    return pauses[source.below(static_cast<std::size_t>(fitting))];
  }
};

/// Prints a time as "1 year 2 days 5 ms". A year has 365 days.
inline std::string print_duration(std::chrono::milliseconds time) {
  using namespace std::chrono_literals;
  constexpr std::pair<std::chrono::milliseconds, std::string_view> units[] = {
      {365 * 24h, "year"}, {24h, "day"}, {1h, "h"}, {1min, "min"}, {1s, "s"}, {1ms, "ms"}};
  std::string out;
  for (const auto& [length, name] : units) {
    if (const auto count = time / length; count != 0)
      out += fmt::format(" {} {}{}", count, name, count > 1 && length >= 24h ? "s" : "");
    time %= length;
  }
  return out.empty() ? "0 ms" : out.substr(1);
}

}  // namespace hearsay::laws::detail
