// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <array>

#include <hearsay/crdt/detail/print.hpp>

namespace hearsay::detail {

fmt::appender any_printable::format(const fmt::formatter<std::string_view>& as,
                                    fmt::format_context& context) const {
  fmt::memory_buffer text;
  print_(value_, fmt::appender(text));
  return as.format({text.data(), text.size()}, context);
}

std::string any_printable::text() const {
  fmt::memory_buffer text;
  print_(value_, fmt::appender(text));
  return fmt::to_string(text);
}

fmt::appender vformat_to(fmt::appender out, fmt::string_view text, fmt::format_args values) {
  return fmt::vformat_to(out, text, values);
}

fmt::appender print_unit(fmt::appender out, std::intmax_t numerator, std::intmax_t denominator) {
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
    if (each.numerator == numerator && each.denominator == denominator)
      return detail::format_to(out, "{}", each.symbol);
  }
  return detail::format_to(out, "[{}/{}]s", numerator, denominator);
}

fmt::appender print_date(fmt::appender out, std::chrono::year_month_day date) {
  return detail::format_to(out, "{:04}-{:02}-{:02}", int{date.year()}, unsigned{date.month()},
                           unsigned{date.day()});
}

fmt::appender print_time(fmt::appender out, std::int64_t day,
                         std::optional<std::chrono::nanoseconds> of_day) {
  out = print_date(out, std::chrono::year_month_day(std::chrono::sys_days(std::chrono::days(day))));
  if (!of_day) return out;
  const std::int64_t seconds = of_day->count() / 1'000'000'000;
  std::string fraction = fmt::format(".{:09}", of_day->count() % 1'000'000'000);
  fraction.erase(fraction.find_last_not_of(".0") + 1);
  return detail::format_to(out, " {:02}:{:02}:{:02}{}", seconds / 3600, seconds / 60 % 60, seconds % 60,
                           fraction);
}

}  // namespace hearsay::detail
