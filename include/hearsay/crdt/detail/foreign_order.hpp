// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <string>
#include <type_traits>

#include <hearsay/crdt/detail/byte_archive.hpp>
#include <hearsay/crdt/detail/value_order.hpp>

/// hearsay cannot correct an order that an operator or a comparator of the program decides. Where `char` is
/// unsigned, a key with such an order does not compile if it contains a `char`; see char_order.hpp.
namespace hearsay::detail {

/// Does not compile for a value that saves a `char`. It is only instantiated, and never runs.
struct char_detector : byte_archive<char_detector> {
  template <class T>
  static void visit(const T& value) {
    char_detector()(value);
  }
  template <class T>
  void take_number(T) {
    static_assert(
        !reordered_char<T>,
        "hearsay: char is unsigned on this machine, so others would sort this key in another order. Compile "
        "with -fsigned-char, or use signed char in the key. An element or a key of a CRDT can also be a "
        "plain struct without operator<=>, which hearsay orders member by member");
  }
  void take_string(std::size_t) {}
  void take(const void*, std::size_t) {}
  void take_size(std::size_t) {}
};

/// True. Does not compile if `char` is unsigned, and a `T` saves one outside a string.
template <class T>
constexpr bool refuse_char() {
  if constexpr (std::is_unsigned_v<char> && !is_a<T, std::basic_string>) {
    if constexpr (cereal::traits::is_output_serializable<T, char_detector>::value || composite<T>)
      static_cast<void>(&char_detector::visit<T>);
  }
  return true;
}

/// `value` is true. Applies `refuse_char` to the parts of a `T` that have their own operators.
template <class T, class... Outer>
struct same_on_every_machine {
  static constexpr bool value = [] {
    if constexpr (std::is_signed_v<char> || !std::is_class_v<T>) {
      return true;
    } else if constexpr (composite<T> && !(plain_struct<T> && self_ordered<T>)) {
      return all_parts<detail::same_on_every_machine, T, Outer...>();
    } else {
      return refuse_char<T>();
    }
  }();
};

}  // namespace hearsay::detail
