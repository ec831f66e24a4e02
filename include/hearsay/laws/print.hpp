// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/details/util.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <concepts>
#include <cstddef>
#include <iterator>
#include <ostream>
#include <span>
#include <sstream>
#include <string>

#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay::laws {

/// Prints a value for a report: with fmt if possible, else with `<<`.
template <class T>
std::string print(const T& x) {
  if constexpr (hearsay::detail::can_print<T>) {
    fmt::memory_buffer out;
    hearsay::detail::print_value(fmt::appender(out), x);
    return fmt::to_string(out);
  } else {
    return "(cannot be printed: the type needs a fmt::formatter or operator<<)";
  }
}

/// Prints bytes as hexadecimal digits.
inline std::string hex(std::span<const std::byte> bytes) {
  std::string out;
  for (const auto byte : bytes)
    fmt::format_to(std::back_inserter(out), "{:02x}", std::to_integer<unsigned>(byte));
  return out.empty() ? "(none)" : out;
}

/// The name of a type in a report: its `crdt_name`, else its stable name, else the compiler's name.
template <class T>
std::string print_type() {
  if constexpr (requires { std::string(T::crdt_name); }) {
    return std::string(T::crdt_name);
  } else if constexpr (requires {
                         { type_name<T>() } -> std::convertible_to<std::string>;
                         name_of<T>::get();
                       }) {
    return type_name<T>();
  } else {
    return cereal::util::demangledName<T>();
  }
}

}  // namespace hearsay::laws
