// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <string_view>
#include <type_traits>
#include <vector>

#include "carry_out.hpp"
#include "structured.hpp"
#include "text_json.hpp"

/// The eight kinds as plain states that are read and changed as JSON. This needs no node, so the replica for
/// JavaScript uses it, too.
namespace hearsay::dynamic {

using json = any_object::json;

/// The one key of a counter, a text and a tree.
inline constexpr std::string_view only_key = "value";

template <class T>
concept single_value =
    std::same_as<T, common::counter> || std::same_as<T, common::text> || std::same_as<T, tree<document>>;
template <class T>
concept structured = std::same_as<T, document> || std::same_as<T, tree<document>>;

/// Returns `use(std::type_identity<T>())` for the type of a kind.
template <class Use>
auto with_type(kind of, const Use& use) {
  switch (of) {
    case kind::counter:
      return use(std::type_identity<common::counter>());
    case kind::counters:
      return use(std::type_identity<common::counters>());
    case kind::set:
      return use(std::type_identity<common::set>());
    case kind::map:
      return use(std::type_identity<common::map>());
    case kind::text:
      return use(std::type_identity<common::text>());
    case kind::expiring_map:
      return use(std::type_identity<common::expiring_map>());
    case kind::document:
      return use(std::type_identity<document>());
    case kind::tree:
      return use(std::type_identity<tree<document>>());
  }
  throw std::invalid_argument(fmt::format("there is no kind with the number {}", static_cast<int>(of)));
}

template <class Value>
json entry_json(const Value& value) {
  if constexpr (requires { value.until(); }) {
    return value.empty() ? json() : json(*value.get());
  } else {
    return value;
  }
}

inline json whole_json(const common::counter& state) { return state.value(); }
inline json whole_json(const common::text& state) { return state->text.str(); }
inline json whole_json(const document& state) { return state.get(); }
inline json whole_json(const tree<document>& state) { return items_below(state, tree_root); }
inline json whole_json(const common::set& state) {
  std::vector<std::string_view> elements(state.begin(), state.end());
  std::ranges::sort(elements);
  return elements;
}
template <class Map>
json whole_json(const Map& state) {
  auto all = json::object();
  for (const auto& [key, value] : state) all[key] = entry_json(value);
  return all;
}

template <class T>
json json_at(const T& state, std::string_view key) {
  if constexpr (single_value<T>) {
    return key == only_key ? whole_json(state) : json();
  } else if constexpr (std::same_as<T, document>) {
    return state.contains(key) ? state.get(key) : json();
  } else if constexpr (std::same_as<T, common::set>) {
    return state.contains(key) ? json(true) : json();
  } else {
    const auto found = state.get(key);
    return found ? entry_json(*found) : json();
  }
}

/// See `any_object::apply`.
template <class T>
any_object::outcome apply_to(T& state, replica& me, kind type, const json& given) {
  if constexpr (structured<T> || std::same_as<T, common::text>) {
    return carry_out(state, me, given);
  } else {
    const operation wanted = parse_operation(type, given);
    any_object::outcome result{.existed = true};
    if constexpr (!single_value<T>) result.existed = state.contains(wanted.key);
    carry_out(state, me, wanted);
    result.value = json_at(state, single_value<T> ? only_key : wanted.key);
    return result;
  }
}

/// The member "values" in the news of `any_object::watch`.
template <class T>
json values_in(const news<T>& changed) {
  auto values = json::object();
  for (const auto& each : changed.entries) {
    json& value = values[each.key];
    if (each.value) value = std::same_as<T, common::set> ? json(true) : entry_json(*each.value);
  }
  return values;
}

/// The same for `any_object::watch_items`. Brings a copy of the tree up to date.
inline json values_in(const gossip::copy_inbox<tree<document>>::news& changed, tree<document>& copy) {
  if (changed.again) copy = {};
  json values = merge_items(copy, changed.changes);
  for (auto each = values.begin(); changed.again && each != values.end();)
    each = each->is_null() ? values.erase(each) : std::next(each);
  return values;
}

}  // namespace hearsay::dynamic
