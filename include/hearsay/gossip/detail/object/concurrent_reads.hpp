// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <cstddef>
#include <string>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/fields.hpp>
#include <hearsay/crdt/detail/journal.hpp>
#include <hearsay/crdt/detail/plain_values.hpp>
#include <hearsay/gossip/detail/object/keyed.hpp>

namespace hearsay::detail {

/// `value` is true if two threads may use the const functions of a `T` at once. That is unknown for a class
/// of the program that saves itself, since it may have more than its state, and fill a cache. See `all_parts`
/// for `Outer`.
template <class T, class... Outer>
struct without_caches {
  template <template <class...> class Template, class... Args>
  static constexpr bool of_arguments(std::type_identity<Template<Args...>>*) {
    return (without_caches<Args, T, Outer...>::value && ...);
  }
  static constexpr bool of_arguments(const void*) { return true; }
  template <class Fields, std::size_t... I>
  static constexpr bool of_fields(std::index_sequence<I...>) {
    return (without_caches<field_type<I, Fields>, T, Outer...>::value && ...);
  }
  template <class Fields>
  static constexpr bool of_record(const record<Fields>*) {
    return of_fields<Fields>(std::make_index_sequence<field_count<Fields>()>());
  }

  static constexpr bool find() {
    if constexpr (!std::is_class_v<T> || std::is_empty_v<T> || std::same_as<const T, const std::string> ||
                  standard_value<T> || (std::same_as<T, Outer> || ...)) {
      return true;
    } else if constexpr (is_a<T, record>) {
      return of_record(static_cast<T*>(nullptr));
    } else if constexpr (std::derived_from<T, assignable<T>>) {  // a data type of hearsay
      return !is_a<T, product> && of_arguments(static_cast<std::type_identity<T>*>(nullptr));
    } else if constexpr (tuple_like<T> && requires { typename T::value_type; }) {
      return without_caches<typename T::value_type, T, Outer...>::value;
    } else if constexpr (plain_struct<T> ? saved_plainly<T, size_counter> : composite<T>) {
      return all_parts<hearsay::detail::without_caches, T, Outer...>();
    } else {
      return false;
    }
  }
  static constexpr bool value = find();
};

template <class T>
inline constexpr bool reads_concurrently = without_caches<T>::value;

}  // namespace hearsay::detail
