// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <cstddef>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/total_order.hpp>

namespace hearsay {

template <class K, class V>
class lww_map;
template <class T>
class list;
template <class Fields>
class record;
template <class Fields>
class product;

namespace detail {

template <class Self, class T>
class growing_set;
template <class T>
constexpr std::size_t field_count();

/// A data type as keys with values, which is how listeners see it. A specialization has:
///
/// - the types `key` and `value`,
/// - `get(state, key)`, which returns a copy of the value or nothing,
/// - `for_each_key(state, f)` and `size(state)`. The size may count hidden keys, and takes O(1).
///
/// With `entry_of(shown)`, it also finds the key and the value in what an iterator of the state shows.
template <class T>
struct keyed {};

template <class T>
concept has_keys = requires {
  typename keyed<T>::key;
};
/// A set or a map: a type whose keys can be erased.
template <class T>
concept erases_keys = has_keys<T> && requires(const T& x, const typename keyed<T>::key& key) {
  { x.contains(key) } -> std::same_as<bool>;
};

/// A type that reports to a `key_collector`. A product does not, and has the same address as its first field.
template <class T>
concept reports_keys = has_keys<T> &&(causal_type<T> || erases_keys<T>);

/// The address under which a state reports to a `key_collector`.
template <class T>
const void* container_of(const T& state) noexcept {
  if constexpr (causal_type<T>) {
    return &causal_access::store(state);
  } else {
    return &state;
  }
}

template <class T>
std::size_t keys_at_most(const T& state) {
  if constexpr (causal_type<T>) {
    return causal_access::store(state).size();
  } else {
    return state.size();
  }
}

/// The value of an element of a set is the element itself.
template <class T, class Element>
struct keyed_set {
  using key = Element;
  using value = Element;

  static std::optional<value> get(const T& state, const key& wanted) {
    return state.contains(wanted) ? std::optional(wanted) : std::nullopt;
  }
  static void for_each_key(const T& state, const auto& f) {
    for (const key& each : state) f(each);
  }
  static std::pair<const key&, const value&> entry_of(const key& shown) { return {shown, shown}; }
  static std::size_t size(const T& state) { return keys_at_most(state); }
};

template <class T>
struct keyed_map {
  using key = typename T::key_type;
  using value = std::remove_cvref_t<decltype(*std::declval<const T&>().get(std::declval<const key&>()))>;

  static std::optional<value> get(const T& state, const key& wanted) {
    const auto found = state.get(wanted);
    return found ? std::optional<value>(*found) : std::nullopt;
  }
  static void for_each_key(const T& state, const auto& f) {
    if constexpr (causal_type<T>) {
      causal_access::store(state).for_each_key(f);
    } else {
      for (const auto& each : state) f(each.first);
    }
  }
  template <class Shown>
  requires std::same_as<std::remove_cvref_t<typename Shown::second_type>, value>
  static std::pair<const key&, const value&> entry_of(const Shown& shown) {
    return {shown.first, shown.second};
  }
  static std::size_t size(const T& state) { return keys_at_most(state); }
};

/// The key of a field is its index, and its value is the alternative with this index.
template <class T, class Places>
struct keyed_fields;
template <class T, std::size_t... I>
struct keyed_fields<T, std::index_sequence<I...>> {
  using key = std::size_t;
  using value = std::variant<std::remove_cvref_t<decltype(std::declval<const T&>().template get<I>())>...>;

  static std::optional<value> get(const T& state, key field) {
    std::optional<value> found;
    ((field == I ? void(found.emplace(std::in_place_index<I>, state.template get<I>())) : void()), ...);
    return found;
  }
  static void for_each_key(const T&, const auto& f) { (f(I), ...); }
  static std::size_t size(const T&) { return sizeof...(I); }
  /// The fields of a product do not report to a `key_collector`, since a delta shows which have changed.
  static void for_each_changed(const T& delta, const auto& f) requires(!causal_type<T>) {
    ((is_bottom(delta.template get<I>()) ? void() : void(f(I))), ...);
  }
};

template <class T>
concept causal_set = causal_type<T> && requires(const T& x, const typename store_of<T>::key_type& key) {
  { x.contains(key) } -> std::same_as<bool>;
  x.begin();
};

template <causal_set T>
struct keyed<T> : keyed_set<T, typename store_of<T>::key_type> {};
template <causal_set T>
requires requires(const T& x, const typename T::key_type& key) { *x.get(key); }
struct keyed<T> : keyed_map<T> {};
template <class T>
requires std::derived_from<T, growing_set<T, typename T::value_type>>
struct keyed<T> : keyed_set<T, typename T::value_type> {
};
template <class K, class V>
struct keyed<lww_map<K, V>> : keyed_map<lww_map<K, V>> {};
template <class Fields>
struct keyed<record<Fields>> : keyed_fields<record<Fields>, std::make_index_sequence<field_count<Fields>()>> {
};
template <class Fields>
struct keyed<product<Fields>>
    : keyed_fields<product<Fields>, std::make_index_sequence<field_count<Fields>()>> {};

/// The key of an element of a list is its id.
template <class T>
struct keyed<list<T>> {
  using key = dot;
  using value = typename list<T>::value_type;

  static std::optional<value> get(const list<T>& state, dot id) {
    const auto position = state.position(id);
    return position ? std::optional<value>(state[*position]) : std::nullopt;
  }
  static void for_each_key(const list<T>& state, const auto& f) {
    for (std::size_t position = 0; position < state.size(); ++position) f(state.id(position));
  }
  static std::size_t size(const list<T>& state) { return state.size(); }
  static std::size_t position(const list<T>& state, dot id) { return *state.position(id); }
};

}  // namespace detail
}  // namespace hearsay
