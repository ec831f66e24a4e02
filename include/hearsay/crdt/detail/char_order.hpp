// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <functional>
#include <map>
#include <set>
#include <type_traits>

#include <hearsay/crdt/detail/plain_values.hpp>

/// `char` is signed on x86, Windows and Apple's machines, and unsigned on Linux for ARM. The order of keys
/// decides the bytes of a set and the winner of a max_register, so hearsay orders `char` as signed
/// everywhere. Strings need no care: the standard orders their bytes as unsigned.
namespace hearsay::detail {

/// `char` or an enum of it, on a machine where it is unsigned.
template <class T>
concept reordered_char = std::is_unsigned_v<char> &&
    (std::same_as<T, char> || (std::is_enum_v<T> && std::same_as<std::underlying_type_t<T>, char>));

/// Whether the operators of the standard library would compare no such `char` within a `T`.
template <class T, class... Outer>
struct without_reordered_char {
  static constexpr bool value = [] {
    if constexpr (std::is_unsigned_v<char> && composite<T> && !plain_struct<T>) {
      return all_parts<detail::without_reordered_char, T, Outer...>();
    } else {
      return !reordered_char<T>;
    }
  }();
};

/// A std::set or a std::map that begins with the keys from 0 to 127, where other machines begin with the
/// rest.
template <class T>
concept rotated = (is_a<T, std::set> || is_a<T, std::map>)&&reordered_char<typename T::key_type> &&
                  (std::same_as<typename T::key_compare, std::less<typename T::key_type>> ||
                   std::same_as<typename T::key_compare, std::less<>>);

/// Walks through a container in the order that it has where `char` is signed. The caller counts the steps.
template <class Container>
class signed_walk {
 public:
  explicit signed_walk(const Container& all) : all_(all), at_(all.begin()) {
    if constexpr (rotated<Container>) at_ = all.lower_bound(static_cast<typename Container::key_type>(0x80));
  }

  decltype(auto) next() {
    if constexpr (rotated<Container>) {
      if (at_ == all_.end()) at_ = all_.begin();
    }
    return *at_++;
  }

 private:
  const Container& all_;
  typename Container::const_iterator at_;
};

}  // namespace hearsay::detail
