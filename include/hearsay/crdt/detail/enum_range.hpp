// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <type_traits>

namespace hearsay::wire {

// See hearsay/wire/enum_range.hpp. Mutators check the range, too.
template <class E>
struct enum_range;

namespace detail {

template <class E>
concept ranged_enum = std::is_enum_v<E> && requires {
  { enum_range<E>::first } -> std::convertible_to<E>;
  { enum_range<E>::last } -> std::convertible_to<E>;
};

template <ranged_enum E>
constexpr bool in_enum_range(std::underlying_type_t<E> value) {
  using number = std::underlying_type_t<E>;
  return static_cast<number>(enum_range<E>::first) <= value &&
         value <= static_cast<number>(enum_range<E>::last);
}

}  // namespace detail
}  // namespace hearsay::wire
