// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <cstdint>
#include <vector>

#include <hearsay/crdt/bounded_counter.hpp>
#include <hearsay/crdt/dw_flag.hpp>
#include <hearsay/crdt/ew_flag.hpp>
#include <hearsay/crdt/g_counter.hpp>
#include <hearsay/crdt/lww_field.hpp>
#include <hearsay/crdt/lww_register.hpp>
#include <hearsay/crdt/max_register.hpp>
#include <hearsay/crdt/min_register.hpp>
#include <hearsay/crdt/mv_register.hpp>
#include <hearsay/crdt/or_counter.hpp>
#include <hearsay/crdt/pn_counter.hpp>
#include <hearsay/crdt/resettable_counter.hpp>
#include <hearsay/laws/plain.hpp>

// The plain models of counters, registers and flags.
namespace hearsay::laws {

/// @cond
namespace detail {

template <class T>
struct plain_counter {
  using type = std::int64_t;
  static T apply(T& x, type& sum, replica& me, source& c) {
    [[maybe_unused]] const std::size_t what = pick<4, 3, 1, 1>(c);
    const auto amount = static_cast<type>(c.below(4));
    [[maybe_unused]] bool may_spend = true;
    if constexpr (std::same_as<T, bounded_counter>) {
      may_spend = static_cast<type>(x.rights(me.id())) >= amount;
      if (what == 2 && may_spend)
        return note_call(c, "transfer", amount), x.transfer(me, replica_id{1}, amount);
      if (what == 3) return note_call(c, "transfer_all"), x.transfer_all(me, replica_id{1});
    }
    if constexpr (requires { x.reset(me); }) {
      if (what == 2) return note_call(c, "reset"), sum = 0, x.reset(me);
    }
    if constexpr (requires { x.decrement(me); }) {
      if (what == 1 && may_spend)
        return note_call(c, "decrement", amount), sum -= amount, x.decrement(me, amount);
    }
    return note_call(c, "increment", amount), sum += amount, x.increment(me, amount);
  }
  static type value(const auto& x) { return static_cast<type>(x.value()); }
};

template <class T, class Value>
struct plain_register {
  using type = std::vector<Value>;  // with at most one element
  static T apply(T& x, type& held, replica& me, source& c) {
    if constexpr (requires { x.clear(me); }) {
      if (pick<5, 1>(c) != 0) return note_call(c, "clear"), held.clear(), x.clear(me);
    }
    const auto next = c.item<Value>();
    if constexpr (requires { x.raise(me, next); }) {
      if (held.empty() || hearsay::detail::ascending()(Value(held[0]), next)) held.assign(1, next);
      return note_call(c, "raise", next), x.raise(me, next);
    } else if constexpr (requires { x.lower(me, next); }) {
      if (held.empty() || hearsay::detail::ascending()(next, Value(held[0]))) held.assign(1, next);
      return note_call(c, "lower", next), x.lower(me, next);
    } else {
      return note_call(c, "set", next), held.assign(1, next), x.set(me, next);
    }
  }
  static type value(const auto& x) {
    if constexpr (requires { x.values(); }) {
      return x.values();
    } else {
      return x.get() != nullptr ? type(1, *x.get()) : type();
    }
  }
};

template <class T, bool Initially>
struct plain_flag {
  using type = int;  // 1 if the flag differs from its initial value
  static T apply(T& x, type& switched, replica& me, source& c) {
    const bool on = c.flip();
    switched = on != Initially ? 1 : 0;
    note_call(c, on ? "enable" : "disable");
    return on ? x.enable(me) : x.disable(me);
  }
  static type value(const auto& x) { return x.enabled() != Initially ? 1 : 0; }
};

}  // namespace detail

template <>
struct plain<g_counter> : detail::plain_counter<g_counter> {};
template <>
struct plain<pn_counter> : detail::plain_counter<pn_counter> {};
template <>
struct plain<bounded_counter> : detail::plain_counter<bounded_counter> {};
template <>
struct plain<resettable_counter> : detail::plain_counter<resettable_counter> {};
template <>
struct plain<or_counter> : detail::plain_counter<or_counter> {};
template <detail::plain_item V>
struct plain<max_register<V>> : detail::plain_register<max_register<V>, V> {};
template <detail::plain_item V>
struct plain<min_register<V>> : detail::plain_register<min_register<V>, V> {};
template <detail::plain_item V>
struct plain<lww_register<V>> : detail::plain_register<lww_register<V>, V> {};
template <detail::plain_item V>
struct plain<mv_register<V>> : detail::plain_register<mv_register<V>, V> {};
template <detail::plain_item V>
struct plain<lww_field<V>> : detail::plain_register<lww_field<V>, V> {};
template <>
struct plain<ew_flag> : detail::plain_flag<ew_flag, false> {};
template <>
struct plain<dw_flag> : detail::plain_flag<dw_flag, true> {};
/// @endcond

}  // namespace hearsay::laws
