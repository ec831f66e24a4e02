// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <array>
#include <compare>
#include <concepts>
#include <cstddef>
#include <deque>
#include <forward_list>
#include <list>
#include <map>
#include <memory>
#include <queue>
#include <set>
#include <stack>
#include <string>
#include <type_traits>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include <hearsay/crdt/detail/plain_values.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/wire/enum_range.hpp>

/// Classifies types: those that hearsay's archives encode themselves, those that they leave to cereal, and
/// those that they refuse.
namespace hearsay::wire::detail {

using hearsay::detail::is_a;
using hearsay::detail::real;

/// Types that are written as one byte. A `bool` is valid only as 0 or 1.
template <class T>
concept byte_like = sizeof(T) == 1 && (std::integral<T> || std::same_as<T, std::byte>);

/// Types that are written as a varint. Signed ones are zigzag-encoded first.
template <class T>
concept integer = std::integral<T> && sizeof(T) > 1 && sizeof(T) <= 8 && !std::same_as<T, wchar_t>;

/// Enums that are written as their underlying type.
template <class T>
concept enumeration = ranged_enum<T> || hearsay::detail::open_enum<T>;

template <class T>
concept scalar = byte_like<T> || integer<T> || real<T> || enumeration<T>;

template <class T>
concept byte_string = is_a<T, std::basic_string> && sizeof(typename T::value_type) == 1;

/// Types that cereal treats as a single value, such as the result of `save_minimal`.
template <class T>
concept minimal = (std::is_arithmetic_v<T> && scalar<T>) || byte_string<T>;

template <class T>
concept byte_vector =
    is_a<T, std::vector> && byte_like<typename T::value_type> && !std::same_as<typename T::value_type, bool>;

template <class T>
inline constexpr bool is_byte_array = false;
template <class T, std::size_t N>
inline constexpr bool is_byte_array<std::array<T, N>> = byte_like<T> && !std::same_as<T, bool>;

template <class T>
concept ordered = is_a<T, std::set> || is_a<T, std::map>;

/// Containers whose keys two versions of a program may order differently. See `unknown_fields`.
template <class T>
concept ordered_by_version =
    ordered<T> && std::three_way_comparable<typename T::key_type, std::weak_ordering> &&
    !std::three_way_comparable<typename T::key_type, std::strong_ordering>;

/// cereal's wrappers around another value.
template <class T>
concept wrapper = is_a<T, cereal::NameValuePair> || is_a<T, cereal::base_class>;

/// Returns the value in a wrapper, which may be const.
template <class T>
auto& unwrap(T& wrapped) {
  if constexpr (is_a<std::remove_const_t<T>, cereal::NameValuePair>) {
    return wrapped.value;
  } else {
    return *wrapped.base_ptr;
  }
}

/// Classes with an unversioned member function `save`, `save_minimal` or `load`. The archives call it
/// directly. cereal would call it through pointers that it reads from memory, which the compiler cannot see
/// through.
template <class T, class Archive>
concept member_saved = cereal::traits::is_output_serializable<T, Archive>::value &&
    cereal::traits::has_member_save<T, Archive>::value;
template <class T, class Archive>
concept member_saved_minimal = cereal::traits::is_output_serializable<T, Archive>::value &&
    cereal::traits::has_member_save_minimal<T, Archive>::value;
template <class T, class Archive>
concept member_loaded = cereal::traits::is_input_serializable<T, Archive>::value &&
    cereal::traits::has_member_load<T, Archive>::value;

template <class T>
concept floating = std::is_floating_point_v<T> && !real<T>;

template <class T>
concept pointer = std::is_pointer_v<T> || std::is_member_pointer_v<T> || std::is_null_pointer_v<T> ||
    is_a<T, std::unique_ptr> || is_a<T, std::shared_ptr> || is_a<T, std::weak_ptr>;

template <class T>
concept unordered = is_a<T, std::unordered_map> || is_a<T, std::unordered_multimap> ||
    is_a<T, std::unordered_set> || is_a<T, std::unordered_multiset>;

/// A std::valarray, whose header takes long to compile.
template <class T>
concept valarray = std::same_as<decltype(std::declval<const T&>().cshift(1)), T>;

template <class T>
concept unbounded = is_a<T, std::deque> || is_a<T, std::list> || is_a<T, std::forward_list> ||
    is_a<T, std::queue> || is_a<T, std::priority_queue> || is_a<T, std::stack> || valarray<T> ||
    is_a<T, std::multimap> || is_a<T, std::multiset>;

template <class T>
concept unportable = (std::integral<T> && !byte_like<T> && !integer<T>) ||
                     (is_a<T, std::basic_string> && !byte_string<T>);

template <class T>
concept untracked =
    is_a<T, cereal::virtual_base_class> || is_a<T, cereal::DeferredData> || is_a<T, cereal::BinaryData>;

template <class T>
concept unranged_enum = std::is_enum_v<T> && !enumeration<T>;

/// Types that can be neither written nor read.
template <class T>
concept refused = floating<T> || pointer<T> || unordered<T> || unbounded<T> || unportable<T> ||
    untracked<T> || unranged_enum<T> || ordered_by_version<T>;

/// Does not compile for a refused `T`. The error message names an alternative.
template <class T>
constexpr void explain_refusal() {
  static_assert(!floating<T>, "hearsay::wire: long double is not the same on every machine. Use double.");
  static_assert(!pointer<T>,
                "hearsay::wire: no pointers on the wire. Store the value itself, or a std::optional of it.");
  static_assert(!unordered<T>,
                "hearsay::wire: equal unordered containers have different orders, so no canonical bytes. "
                "Use std::map or std::set, or save the elements sorted.");
  static_assert(
      !unbounded<T>,
      "hearsay::wire: this container is not read within limits. Use std::vector, std::map or std::set.");
  static_assert(!unportable<T>,
                "hearsay::wire: this character or integer type is not the same on every machine. "
                "Use a type from <cstdint>, or std::string in UTF-8.");
  static_assert(
      !untracked<T>,
      "hearsay::wire: cereal's virtual_base_class, defer and binary_data depend on addresses or on the "
      "memory layout. Serialize the members, use base_class, or a std::vector<std::byte>.");
  static_assert(
      !unranged_enum<T>,
      "hearsay::wire: this enum has no range of valid values. Make it an `enum class`, or specialize "
      "hearsay::wire::enum_range for it.");
  static_assert(
      !ordered_by_version<T>,
      "hearsay::wire: the keys have only a std::weak_ordering, like every struct with unknown_fields. "
      "Old and new versions of a program order them differently. Use an id as the key.");
}

/// Does not compile. Called for a `T` without functions for cereal.
template <class T>
constexpr void explain_missing_functions() {
  static_assert(sizeof(T) == 0,
                "hearsay::wire: cereal cannot save and load this type. Make it a plain struct, give it a "
                "member `serialize`, or "
                "`save` and `load`, or include cereal's header for it. If it has several of these, choose "
                "one with cereal::specialize.");
}

}  // namespace hearsay::wire::detail
