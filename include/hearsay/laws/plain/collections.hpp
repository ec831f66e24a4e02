// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <stdexcept>
#include <string>

#include <hearsay/crdt/counter_map.hpp>
#include <hearsay/crdt/g_set.hpp>
#include <hearsay/crdt/lww_map.hpp>
#include <hearsay/crdt/marks.hpp>
#include <hearsay/crdt/or_set.hpp>
#include <hearsay/crdt/rw_set.hpp>
#include <hearsay/crdt/text.hpp>
#include <hearsay/crdt/two_phase_set.hpp>
#include <hearsay/laws/plain.hpp>

// The plain models of sets, of maps with plain values, and of texts.
namespace hearsay::laws {

/// @cond
namespace detail {

template <class K, class V>
using plain_map = std::map<K, V, hearsay::detail::ascending>;

// Returns `all` after checking the size of `x`.
template <class Plain>
Plain counted(const auto& x, Plain all) {
  if (x.size() != all.size() || x.empty() != all.empty())
    throw std::logic_error(
        fmt::format("size() is {} and empty() is {}, with {} elements", x.size(), x.empty(), all.size()));
  return all;
}

// Draws one of the three ways to erase keys of a map.
template <class T, class Plain>
T erase_keys(T& x, Plain& all, replica& me, source& c) {
  using key_type = typename T::key_type;
  const std::size_t what = pick<4, 1, 1>(c);
  if (what == 2) return note_call(c, "clear"), all.clear(), x.clear(me);
  const auto key = c.item<key_type>();
  if (what == 0) {
    note_call(c, "erase", key);
    all.erase(key);
    T delta = x.erase(me, key);
    if (x.contains(key)) throw std::logic_error("the map still contains the erased key");
    return delta;
  }
  note_call(c, "erase_if below", key);
  all.erase(all.begin(), all.lower_bound(key));
  return x.erase_if(me, [&](const key_type& each, const auto&) { return all.key_comp()(each, key); });
}

template <class T, class Element>
struct plain_set {
  using type = std::set<Element, hearsay::detail::ascending>;
  static T apply(T& x, type& all, replica& me, source& c) {
    [[maybe_unused]] const std::size_t what = pick<9, 4, 1, 1>(c);
    const auto element = c.item<Element>();
    if constexpr (requires { x.clear(me); }) {
      if (what == 3) return note_call(c, "clear"), all.clear(), x.clear(me);
    }
    if constexpr (requires { x.remove(me, element); }) {
      if (what == 1) return note_call(c, "remove", element), all.erase(element), x.remove(me, element);
      if (what == 2) {
        note_call(c, "erase_if below", element);
        all.erase(all.begin(), all.lower_bound(element));
        return x.erase_if(me, [&](const Element& each) { return all.key_comp()(each, element); });
      }
    }
    all.insert(element);
    if constexpr (requires { x.was_removed(element); }) {
      if (x.was_removed(element)) all.erase(element);
    }
    return note_call(c, "add", element), x.add(me, element);
  }
  static type value(const auto& x) { return counted(x, type(x.begin(), x.end())); }
};

}  // namespace detail

template <detail::plain_item V>
struct plain<g_set<V>> : detail::plain_set<g_set<V>, V> {};
template <detail::plain_item V>
struct plain<two_phase_set<V>> : detail::plain_set<two_phase_set<V>, V> {};
template <detail::plain_item V>
struct plain<or_set<V>> : detail::plain_set<or_set<V>, V> {};
template <detail::plain_item V>
struct plain<rw_set<V>> : detail::plain_set<rw_set<V>, V> {};

template <detail::plain_item K, detail::plain_item V>
struct plain<lww_map<K, V>> {
  using type = detail::plain_map<K, V>;
  static lww_map<K, V> apply(lww_map<K, V>& x, type& all, replica& me, source& c) {
    if (detail::pick<2, 1>(c) != 0) return detail::erase_keys(x, all, me, c);
    const auto key = c.item<K>();
    const auto next = c.item<V>();
    return detail::note_call(c, "put", key, next), all.insert_or_assign(key, next), x.put(me, key, next);
  }
  static type value(const lww_map<K, V>& x) { return detail::counted(x, type(x.begin(), x.end())); }
};

template <detail::plain_item K>
struct plain<counter_map<K>> {
  using type = detail::plain_map<K, std::int64_t>;
  static counter_map<K> apply(counter_map<K>& x, type& all, replica& me, source& c) {
    const std::size_t what = detail::pick<3, 1, 2>(c);
    if (what == 2) return detail::erase_keys(x, all, me, c);
    const auto key = c.item<K>();
    const auto amount = static_cast<std::int64_t>(1 + c.below(3));
    detail::note_call(c, what == 0 ? "increment" : "decrement", key, amount);
    all[key] += what == 0 ? amount : -amount;
    return what == 0 ? x.increment(me, key, amount) : x.decrement(me, key, amount);
  }
  static type value(const counter_map_contents<K>& x) { return detail::counted(x, type(x.begin(), x.end())); }
};

template <std::same_as<text> T>
struct plain<T> {
  using type = std::string;
  static T apply(T& x, type& all, replica& me, source& c) {
    const std::size_t what = detail::pick<9, 4, 3, 1>(c);
    if (what == 3) return detail::note_call(c, "clear"), all.clear(), x.clear(me);
    const std::size_t position = c.below(all.size() + 1);
    const std::size_t count = what == 0 ? 0 : (std::min)(c.below(std::size_t{4}), all.size() - position);
    const std::string typed = what == 1 ? "" : c.item<std::string>().substr(0, 3);
    detail::note_call(c, "replace", position, count, typed);
    all.replace(position, count, typed);
    return what == 0   ? x.insert(me, position, typed)
           : what == 1 ? x.erase(me, position, count)
                       : x.replace(me, position, count, typed);
  }
  static type value(const text_contents& x) { return detail::counted(x, x.str()); }
};

template <std::same_as<marks> T>
struct plain<T> {
  using type = std::array<std::string, 8>;  // the value of the mark at each character
  static T apply(T& x, type& all, replica& me, source& c) {
    const std::size_t position = c.below(all.size()), count = 1 + c.below(all.size() - position);
    const std::string next = c.one_of(std::array{"x", "y", ""});
    detail::note_call(c, next.empty() ? "remove" : "add", position, count, next);
    std::fill_n(all.data() + position, count, next);
    return next.empty() ? x.remove(me, body(), position, count, "link")
                        : x.add(me, body(), {position, count, "link", next, c.flip()});
  }
  static type value(const marks_contents& x) {
    type all;
    for (const marked_span& each : x.spans(body()))
      std::fill_n(all.data() + each.position, each.count, each.value);
    return all;
  }
  static const text& body() {
    static const text eight = [] {
      replica writer(replica_id{1});
      return text().insert(writer, 0, "abcdefgh");
    }();
    return eight;
  }
};
/// @endcond

}  // namespace hearsay::laws
