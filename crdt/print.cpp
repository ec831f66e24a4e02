// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <array>

#include <hearsay/crdt/detail/print.hpp>

namespace hearsay::detail {

std::string unit_text(std::intmax_t numerator, std::intmax_t denominator) {
  struct unit {
    std::intmax_t numerator, denominator;
    const char* symbol;
  };
  constexpr std::array<unit, 7> known{{{1, 1'000'000'000, "ns"},
                                       {1, 1'000'000, "us"},
                                       {1, 1000, "ms"},
                                       {1, 1, "s"},
                                       {60, 1, "min"},
                                       {3600, 1, "h"},
                                       {86'400, 1, "d"}}};
  for (const unit& each : known) {
    if (each.numerator == numerator && each.denominator == denominator) return each.symbol;
  }
  return fmt::format("[{}/{}]s", numerator, denominator);
}

std::string date_text(std::chrono::year_month_day date) {
  return fmt::format("{:04}-{:02}-{:02}", int{date.year()}, unsigned{date.month()}, unsigned{date.day()});
}

std::string time_text(std::int64_t day, std::optional<std::chrono::nanoseconds> of_day) {
  std::string date = date_text(std::chrono::year_month_day(std::chrono::sys_days(std::chrono::days(day))));
  if (!of_day) return date;
  const std::int64_t seconds = of_day->count() / 1'000'000'000;
  std::string fraction = fmt::format(".{:09}", of_day->count() % 1'000'000'000);
  fraction.erase(fraction.find_last_not_of(".0") + 1);
  return fmt::format("{} {:02}:{:02}:{:02}{}", date, seconds / 3600, seconds / 60 % 60, seconds % 60,
                     fraction);
}

}  // namespace hearsay::detail
