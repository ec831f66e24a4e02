// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <compare>
#include <concepts>
#include <cstddef>
#include <memory>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include <hearsay/crdt/detail/foreign_order.hpp>
#include <hearsay/crdt/detail/value_order.hpp>

namespace hearsay {

namespace detail {

/// Whether `T` is ordered by addresses. This is true for pointers, smart pointers, and standard types that
/// contain them.
template <class T>
inline constexpr bool by_address = std::is_pointer_v<T>;
template <class T, class Deleter>
inline constexpr bool by_address<std::unique_ptr<T, Deleter>> = true;
template <class T>
inline constexpr bool by_address<std::shared_ptr<T>> = true;
template <class A, class B>
inline constexpr bool by_address<std::pair<A, B>> = by_address<A> || by_address<B>;
template <class... T>
inline constexpr bool by_address<std::tuple<T...>> = (by_address<T> || ...);
template <class... T>
inline constexpr bool by_address<std::variant<T...>> = (by_address<T> || ...);
template <class T>
inline constexpr bool by_address<std::optional<T>> = by_address<T>;
template <class T, std::size_t N>
inline constexpr bool by_address<std::array<T, N>> = by_address<T>;
template <class T, class Allocator>
inline constexpr bool by_address<std::vector<T, Allocator>> = by_address<T>;

/// True unless `T` is ordered by addresses. In that case it does not compile, and the message says what to
/// do.
template <class T>
struct same_in_every_process {
  static constexpr bool value = !by_address<T>;
  static_assert(value,
                "hearsay: pointers are compared by their addresses, which differ from process to process, so "
                "no pointer can be an element, a key or the value of a register. Store the object that it "
                "points to (std::string for text), or an id of that object.");
};

/// True unless `T` has only a std::weak_ordering. In that case it does not compile, and the message says what
/// to do.
template <class T>
struct same_in_every_version {
  static constexpr bool value =
      !ordered_as<std::weak_ordering>::test<T>::value || ordered_as<std::strong_ordering>::test<T>::value;
  static_assert(
      value,
      "hearsay: this type has only a std::weak_ordering, as every struct with unknown_fields has, because "
      "old and new versions of a program order it differently. So it cannot be an element, a key or the "
      "value of a max_register or min_register. Make it the value of an lww_map, under an id.");
};

}  // namespace detail

/// The requirement for elements, keys and the values of a max_register or min_register. These types meet it
/// without any code of yours:
///
/// - integers, enums and strings; `char` is ordered as signed on every machine,
/// - `double` and `float`, which are compared by their bits: NaN equals itself, and the order is
///   -NaN < -infinity < -0.0 < 0.0 < infinity < NaN,
/// - durations, time points of the system clock and dates of std::chrono, and std::filesystem::path,
/// - std::optional, std::variant, std::pair, std::tuple, std::array, std::vector, std::set and std::map of
///   these,
/// - plain structs of these, which have no constructors, private members, base classes or C arrays. They are
///   compared member by member.
///
/// All of these can be printed. Enums print as numbers. Local times of std::chrono qualify, too. Repeated
/// separators of a path are stored as one.
///
/// Any other class needs a `<=>` that returns std::strong_ordering, as a defaulted one does, and functions
/// for cereal. Equal values must be equal everywhere, and cereal must save them as equal bytes. Neither
/// comparing nor saving them may throw. hearsay also does both while it undoes a change, where an exception
/// would end the program. Where `char` is unsigned, as on Linux for ARM, such a class does not compile as a
/// key or an element if it saves a `char`, because its operator would give another order than on other
/// machines.
///
/// Pointers and smart pointers do not qualify, because the order of addresses differs between processes.
/// (This concept cannot detect pointers inside a struct. Encoding refuses them.)
template <class T>
concept total_order = detail::same_in_every_process<T>::value && detail::same_in_every_version<T>::value &&
    std::semiregular<T> && detail::ordered_as<std::strong_ordering>::test<T>::value;

/// The requirement for the values of an lww_register, an mv_register or an lww_map: a type with a
/// total_order, or a struct with `unknown_fields`. The content and the encoding of these types do not depend
/// on the order of values.
template <class T>
concept register_value = detail::same_in_every_process<T>::value && std::semiregular<T> &&
    detail::ordered_as<std::weak_ordering>::test<T>::value;

namespace detail {

/// True. Does not compile unless `T` `qualifies` as a value, and the message says what to do.
template <class T, bool qualifies = register_value<T>>
constexpr bool require_value() {
  constexpr bool merges = requires(T & x) { x.merge(x), typename T::reports_changes(); };
  static_assert(
      qualifies || !merges,
      "hearsay: this type holds plain values, which it replaces as a whole, and cannot merge a CRDT "
      "within it. To merge values by key, use an or_map, such as or_map<K, or_set<T>>");
  if constexpr (std::is_array_v<T>) refuse_c_array<T>();
  static_assert(
      std::semiregular<T> || std::is_array_v<T>,
      "hearsay: keys, elements and values need a default constructor, and have to be copyable. Define a "
      "struct with default member values outside the class that uses it");
  static_assert(qualifies || merges || !std::semiregular<T>,
                "hearsay: this type has no total order, which every key, element and value needs. Make it a "
                "plain struct, or give it an operator<=> that returns std::strong_ordering (see "
                "hearsay/crdt/total_order.hpp)");
  return true;
}

/// The same for a key or an element.
template <class T>
constexpr bool require_key() {
  return require_value<T, total_order<T>>() && same_on_every_machine<T>::value;
}

}  // namespace detail

}  // namespace hearsay
