// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/pfr/core.hpp>
#include <boost/pfr/tuple_size.hpp>
#include <fmt/format.h>

#include <algorithm>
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
#include <hearsay/crdt/detail/continuing.hpp>
#include <hearsay/crdt/detail/journal.hpp>
#include <hearsay/crdt/detail/plain_values.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/restamping.hpp>
#include <hearsay/crdt/field_lists.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {
class named_fields;
template <class T>
class field;
}  // namespace hearsay

namespace hearsay::detail {

/// Calls `change(field)`, which calls mutators of a component, and returns the join of their deltas. Calls
/// `then(delta)` also if `change` throws, with what has changed before. `most` are the limits of the field.
template <crdt T, class Change, class Then>
auto change_field(const auto& container, T& field, Change& change, const component_limits& most,
                  Then&& then) {
  require_change<T, Change>();
  std::optional<T> delta;
  const auto failure = [&] {
    nested_change running(container);
    return running.result(journal_of<T>(field, delta, true, most).run(change));
  }();
  auto whole = then(delta ? std::move(*delta) : T{});
  if (failure) std::rethrow_exception(failure);
  return whole;
}

template <class T>
constexpr std::size_t field_count() {
  constexpr bool complete = requires { sizeof(T); };
  static_assert(
      complete,
      "hearsay: a record or a product cannot contain itself, and its struct has to be defined first. "
      "For a tree, keep all nodes in one or_map, and give each a field with the key of its parent");
  if constexpr (!complete) {
    return 0;
  } else if constexpr (tuple_like<T>) {
    return std::tuple_size_v<T>;
  } else {
    static_assert(std::is_aggregate_v<T>, "neither a plain aggregate nor a std::tuple or std::pair");
    constexpr bool array = has_c_array<T>();
    static_assert(!array,
                  "hearsay: a C array cannot be a field of a record or a product. Declare a member for each "
                  "element, or use an or_map");
    return array ? 0 : boost::pfr::tuple_size_v<T>;
  }
}

template <auto A, auto B>
inline constexpr bool same_member = false;
template <auto A>
inline constexpr bool same_member<A, A> = true;
template <auto A, auto... All>
inline constexpr std::size_t times_listed = (std::size_t{same_member<A, All>} + ... + 0);

/// The place of the first member that is a `named_fields`, or the number of members.
template <class T, std::size_t I = 0>
constexpr std::size_t declared_named_fields() {
  if constexpr (I == field_count<T>()) {
    return I;
  } else if constexpr (std::same_as<boost::pfr::tuple_element_t<I, T>, named_fields>) {
    return I;
  } else {
    return declared_named_fields<T, I + 1>();
  }
}

/// A field by its place in a list of `stored` members, which the `named_fields` follow.
template <std::size_t I, class T, auto... Members>
constexpr auto& listed_field(T& all, stored<Members...>) noexcept {
  using type = std::remove_const_t<T>;
  constexpr std::size_t more = declared_named_fields<type>(), count = field_count<type>();
  constexpr bool lists_more = (std::same_as<decltype(Members), named_fields type::*> || ...);
  static_assert(
      sizeof...(Members) + (more != count && !lists_more ? 1 : 0) == count &&
          ((times_listed<Members, Members...> == 1) && ...),
      "hearsay: `crdt_stored` has to list each member once. If programs have stored this struct "
      "already, do not add a member: declare a hearsay::field, which the member `named_fields` keeps");
  if constexpr (I < sizeof...(Members)) {
    return all.*std::get<I>(std::tuple(Members...));
  } else {
    return boost::pfr::get<(std::min)(more, count - 1)>(all);
  }
}

/// A field by its place in stored data. That of an aggregate is found by Boost.PFR.
template <std::size_t I, class T>
constexpr auto& field(T& all) noexcept {
  if constexpr (tuple_like<std::remove_const_t<T>>) {
    return std::get<I>(all);
  } else if constexpr (requires { typename T::crdt_stored; }) {
    return listed_field<I>(all, typename T::crdt_stored());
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
  /// Whether the last field is a `named_fields`, and the number of the others.
  static constexpr bool grows = (std::same_as<field_type<I, T>, named_fields> || ...);
  static constexpr std::size_t declared = count - (grows ? 1 : 0);
  static_assert((((I == declared) == std::same_as<field_type<I, T>, named_fields>)&&...),
                "hearsay: a struct has at most one `named_fields`, which is its last member");
  static constexpr bool crdts = (checked_if_merging<field_type<I, T>> && ...);
  static constexpr bool tombstones = (keeps_tombstones<field_type<I, T>> || ...);
  static constexpr bool restampable =
      tombstones && ((!keeps_tombstones<field_type<I, T>> || detail::restampable<field_type<I, T>>)&&...);
  static constexpr bool sums = (contains_sums<field_type<I, T>> || ...);
  static constexpr bool continuable = (detail::continuable<field_type<I, T>> && ...);
  static constexpr bool rights = (holds_rights<field_type<I, T>> || ...);
  static constexpr bool printable = can_print<field_type<I, T>...>;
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

  /// The names of the types, between commas. A type keeps its name when it gets `named_fields`.
  static std::string names() {
    std::string all;
    ((I < declared ? void(all += (I == 0 ? "" : ",") + part_name<field_type<I, T>>()) : void()), ...);
    return all;
  }

  /// Prints the fields of a record or a product in parentheses. Empty `named_fields` are left out.
  static fmt::appender print(fmt::appender out, const auto& all) {
    *out++ = '(';
    for_each([&](auto i) {
      const auto& each = all.template get<i>();
      if constexpr (i == declared) {
        if (each.empty()) return;
      }
      out = print_value(detail::format_to(out, "{}", i == 0 ? "" : ", "), each);
    });
    *out++ = ')';
    return out;
  }
};

/// Whether `T` is a product with `named_fields`. These have no bytes while they are empty, so nothing can
/// follow them.
template <class T>
concept open_ended = requires {
  requires T::ends_open;
};

/// Returns an object that has to exist while the field `I` of a record or a product changes. `all` has these
/// fields.
template <std::size_t I, class T>
auto begin_change([[maybe_unused]] field_type<I, T>& changing, [[maybe_unused]] const auto& all) {
  if constexpr (I + 1 < field_count<T>()) {
    if constexpr (tied_field<I + 1, T>) {
      return typename field_type<I + 1, T>::while_editing(changing, all.template get<I + 1>());
    } else {
      return nullptr;
    }
  } else {
    return nullptr;
  }
}

}  // namespace hearsay::detail
