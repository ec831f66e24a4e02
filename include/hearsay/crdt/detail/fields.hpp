// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/pfr/core.hpp>
#include <boost/pfr/tuple_size.hpp>
#include <fmt/format.h>

#include <concepts>
#include <cstddef>
#include <exception>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/detail/collection.hpp>
#include <hearsay/crdt/detail/journal.hpp>
#include <hearsay/crdt/detail/restamping.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay::detail {

/// Calls `change(field)`, which calls mutators of a component, and returns the join of their deltas. Calls
/// `then(delta)` also if `change` throws, with what has changed before. `most` are the limits of the field.
template <crdt T, class Change, class Then>
auto change_field(T& field, Change& change, const component_limits& most, Then&& then) {
  require_change<T, Change>();
  std::optional<T> delta;
  const auto failure = journal_of<T>(field, delta, true, most).run(change);
  auto whole = then(delta ? std::move(*delta) : T{});
  if (failure) std::rethrow_exception(failure);
  return whole;
}

/// A std::tuple, a std::pair, a std::array.
template <class T>
concept tuple_like = requires {
  std::tuple_size<T>::value;
};

template <class T>
constexpr std::size_t field_count() {
  if constexpr (tuple_like<T>) {
    return std::tuple_size_v<T>;
  } else {
    static_assert(std::is_aggregate_v<T>, "neither a plain aggregate nor a std::tuple or std::pair");
    return boost::pfr::tuple_size_v<T>;
  }
}

/// A field by its place, of an aggregate by Boost.PFR.
template <std::size_t I, class T>
constexpr auto& field(T& all) noexcept {
  if constexpr (tuple_like<std::remove_const_t<T>>) {
    return std::get<I>(all);
  } else {
    return boost::pfr::get<I>(all);
  }
}

template <std::size_t I, class T>
using field_type = std::remove_cvref_t<decltype(field<I>(std::declval<T&>()))>;

/// Whether a field belongs to the one before it, as marks do to their text.
template <std::size_t I, class T>
concept tied_field = (I != 0) && std::same_as<typename field_type<I, T>::tied_to, field_type<I - 1, T>>;

/// Properties of the fields of `T` and of their types.
template <class T, class Places = std::make_index_sequence<field_count<T>()>>
struct fields;

template <class T, std::size_t... I>
struct fields<T, std::index_sequence<I...>> {
  static constexpr std::size_t count = sizeof...(I);
  static constexpr bool crdts = (crdt<field_type<I, T>> && ...);
  static constexpr bool tombstones = (keeps_tombstones<field_type<I, T>> || ...);
  static constexpr bool restampable =
      tombstones && ((!keeps_tombstones<field_type<I, T>> || detail::restampable<field_type<I, T>>)&&...);
  static constexpr bool sums = (contains_sums<field_type<I, T>> || ...);
  static constexpr bool rights = (holds_rights<field_type<I, T>> || ...);
  static constexpr bool printable = (fmt::is_formattable<field_type<I, T>>::value && ...);
  static constexpr bool named = (detail::has_name<field_type<I, T>> && ...);
  static constexpr std::size_t stamps = (std::size_t{stamped<field_type<I, T>>} + ... + 0);

  static constexpr std::uint64_t places = (place_fields<field_type<I, T>> + ... + 0);
  /// How many of these belong to the fields before one.
  static constexpr std::uint64_t first_place(std::size_t field) {
    return ((I < field ? place_fields<field_type<I, T>> : 0) + ... + 0);
  }

  /// Calls `f(std::integral_constant<std::size_t, place>())` for each field.
  template <class F>
  static constexpr void for_each(F&& f) {
    (f(std::integral_constant<std::size_t, I>()), ...);
  }

  /// Calls it for the field at `place`.
  template <class F>
  static constexpr void at(std::size_t place, F&& f) {
    (void)((place == I && (f(std::integral_constant<std::size_t, I>()), true)) || ...);
  }

  /// Whether `f` says so of all fields, in order.
  template <class F>
  static constexpr bool all(F&& f) {
    return (f(std::integral_constant<std::size_t, I>()) && ...);
  }

  /// The names of the types, between commas.
  static std::string names() { return part_names<field_type<I, T>...>(); }
};

}  // namespace hearsay::detail
