// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <ostream>
#include <sstream>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/plain_values.hpp>
#include <hearsay/crdt/detail/value_order.hpp>

namespace hearsay {
namespace detail {

/// A type with a member `print`. It can be printed with fmt and with `<<`.
template <class T>
concept printable = requires(const T& x, fmt::appender out) {
  { x.print(out) } -> std::same_as<fmt::appender>;
};

/// A data type whose keys or values cannot be printed.
template <class T>
concept unprintable = requires {
  requires !T::prints;
};

// A program may have another version of fmt than the compiled library. So they exchange only strings: no
// compiled function and no data member may have a type of fmt.

/// Prints `text` as it is.
inline fmt::appender print_text(fmt::appender out, std::string_view text) {
  for (const char each : text) *out++ = each;
  return out;
}

/// What `x` prints.
template <printable T>
std::string to_text(const T& x) {
  fmt::memory_buffer text;
  x.print(fmt::appender(text));
  return {text.data(), text.size()};
}

/// The same as fmt::format_to, which takes long to compile.
template <class... T>
fmt::appender format_to(fmt::appender out, fmt::format_string<T...> text, T&&... values) {
  return detail::print_text(out, fmt::format(text, std::forward<T>(values)...));
}

/// The unit of a duration, such as "ms".
std::string unit_text(std::intmax_t numerator, std::intmax_t denominator);
/// A date in the form of ISO 8601, also if it does not exist.
std::string date_text(std::chrono::year_month_day date);
/// A date and a time of day in the form of ISO 8601. `day` counts from 1970.
std::string time_text(std::int64_t day, std::optional<std::chrono::nanoseconds> of_day);

template <class T>
concept streamable = requires(std::ostream& out, const T& x) {
  out << x;
};

template <class T, class... Outer>
struct print_test {
  static constexpr bool value = [] {
    if constexpr (unprintable<T>) {
      return false;
    } else if constexpr (fmt::is_formattable<T>::value || standard_value<T> || std::is_enum_v<T> ||
                         streamable<T>) {
      return true;
    } else if constexpr (composite<T>) {
      return all_parts<detail::print_test, T, Outer...>();
    } else {
      return false;
    }
  }();
};

/// Whether `print_value` takes these types.
template <class... T>
inline constexpr bool can_print = (print_test<T>::value && ...);

template <class T>
fmt::appender print_value(fmt::appender out, const T& x);

/// Prints a standard_value.
template <class T>
fmt::appender print_standard(fmt::appender out, const T& x) {
  if constexpr (is_a<T, std::chrono::duration>) {
    return detail::print_text(print_value(out, x.count()), unit_text(T::period::num, T::period::den));
  } else if constexpr (is_a<T, std::chrono::time_point>) {
    const auto since = x.time_since_epoch();
    const double days = std::chrono::duration<double, std::chrono::days::period>(since).count();
    if (!(days > -100'000 && days < 100'000))
      return print_standard(out, since);  // the arithmetic would overflow
    const auto day = std::chrono::floor<std::chrono::days>(since);
    if (std::ratio_greater_equal_v<typename T::period, std::chrono::days::period>)
      return detail::print_text(out, time_text(day.count(), std::nullopt));
    return detail::print_text(
        out, time_text(day.count(), std::chrono::duration_cast<std::chrono::nanoseconds>(since - day)));
  } else if constexpr (std::same_as<T, std::chrono::year_month_day>) {
    return detail::print_text(out, date_text(x));
  } else {
    return print_value(out, standard_form<T>::stored(x));
  }
}

/// Prints a value with fmt if that can, or else with `<<`, or else part by part.
template <class T>
fmt::appender print_value(fmt::appender out, const T& x) {
  [[maybe_unused]] const char* comma = "";
  [[maybe_unused]] const auto next = [&](const auto& part) {
    out = print_value(detail::format_to(out, "{}", std::exchange(comma, ", ")), part);
  };
  if constexpr (fmt::is_formattable<T>::value) {
    out = detail::format_to(out, "{}", x);
  } else if constexpr (standard_value<T>) {
    out = print_standard(out, x);
  } else if constexpr (streamable<T>) {
    std::ostringstream text;
    text << x;
    next(text.str());
  } else if constexpr (std::is_enum_v<T>) {
    next(+static_cast<std::underlying_type_t<T>>(x));
  } else if constexpr (is_a<T, std::optional>) {
    x ? next(*x) : next("nothing");
  } else if constexpr (is_a<T, std::variant>) {
    std::visit(next, x);
  } else if constexpr (standard_container<T>) {
    *out++ = '[';
    for (const typename T::value_type& each : x) next(each);
    *out++ = ']';
  } else {
    *out++ = '(';
    std::apply([&](const auto&... member) { (next(member), ...); }, members_of(x));
    *out++ = ')';
  }
  return out;
}

/// Prints the elements of a range in braces, in ascending order.
template <class Range>
fmt::appender print_sorted(fmt::appender out, const Range& range) {
  using element = typename Range::value_type;
  std::vector<const element*> elements;
  for (const auto& each : range) elements.push_back(&each);
  std::ranges::sort(elements, ascending(), [](const element* e) -> const element& { return *e; });
  *out++ = '{';
  const char* comma = "";
  for (const auto* each : elements)
    out = print_value(detail::format_to(out, "{}", std::exchange(comma, ", ")), *each);
  *out++ = '}';
  return out;
}

/// Prints the entries of a map as `{key: value}`, by ascending key.
template <class Map>
fmt::appender print_map(fmt::appender out, const Map& map) {
  using place = typename Map::const_iterator;
  std::vector<place> entries;
  for (auto at = map.begin(); at != map.end(); ++at) entries.push_back(at);
  std::ranges::sort(entries, ascending(),
                    [](place at) -> const typename Map::key_type& { return (*at).first; });
  *out++ = '{';
  const char* comma = "";
  for (const place at : entries) {
    out = print_value(detail::format_to(out, "{}", std::exchange(comma, ", ")), (*at).first);
    out = print_value(detail::format_to(out, ": "), (*at).second);
  }
  *out++ = '}';
  return out;
}

}  // namespace detail

/// Writes `x` to a stream, as fmt does.
template <detail::printable T>
std::ostream& operator<<(std::ostream& out, const T& x) {
  return out << detail::to_text(x);
}

// The compiler quotes the next line. A static_assert would stop test libraries that only ask for this
// operator.
// clang-format off
template <detail::unprintable T> void operator<<(std::ostream&, const T&) = delete;  // hearsay: a key or value cannot be printed: give its type an fmt::formatter or an operator<<
// clang-format on

}  // namespace hearsay

// Declared here, because fmt/ranges.h takes long to compile.
FMT_BEGIN_NAMESPACE
template <typename T, typename Char>
struct is_range;
FMT_END_NAMESPACE

// Sets and maps are ranges, but fmt must use their own member `print`.
template <hearsay::detail::printable T>
struct fmt::is_range<T, char> : std::false_type {};

/// The format specification is that of a string: width, alignment, fill, precision.
template <hearsay::detail::printable T>
struct fmt::formatter<T> : fmt::formatter<std::string_view> {
  template <class Context>
  auto format(const T& x, Context& context) const -> decltype(context.out()) {
    return fmt::formatter<std::string_view>::format(hearsay::detail::to_text(x), context);
  }
};

template <hearsay::detail::unprintable T>
struct fmt::is_range<T, char> : std::false_type {};

template <hearsay::detail::unprintable T>
struct fmt::formatter<T> : fmt::formatter<std::string_view> {
  template <class Context>
  auto format(const T&, Context& context) const -> decltype(context.out()) {
    static_assert(
        T::prints,
        "hearsay: a key or value of this object cannot be printed. Give its type an fmt::formatter or "
        "an operator<<, or make it a plain struct");
    return context.out();
  }
};

// libc++ has std::format two versions before it has the macro. <chrono> has included most of it already.
#if !defined(HEARSAY_NO_STD_FORMAT) && \
    (defined(__cpp_lib_format) || (defined(_LIBCPP_VERSION) && _LIBCPP_VERSION >= 170000))
#include <format>

namespace hearsay::detail {

/// A range for which the standard library has a formatter of its own, as it does since C++23.
template <class T>
concept formatted_as_range =
#ifdef __cpp_lib_format_ranges
    std::ranges::input_range<T> && std::formattable < std::ranges::range_reference_t<T>,
char > ;
#else
    false;
#endif

template <class T>
concept needs_std_formatter = printable<T> && !formatted_as_range<T>;

}  // namespace hearsay::detail

/// std::format prints the same as fmt.
template <hearsay::detail::needs_std_formatter T>
struct std::formatter<T, char> : std::formatter<std::string_view> {
  template <class Context>
  typename Context::iterator format(const T& x, Context& context) const {
    return std::formatter<std::string_view>::format(hearsay::detail::to_text(x), context);
  }
  void set_debug_format() = delete;  // otherwise a range would print each of its counters in quotes
};
#endif
