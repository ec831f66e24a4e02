// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <type_traits>
#include <utility>
#include <vector>

namespace hearsay::detail {

/// The `erase_if` of all sets and maps. Calls the mutator `erase(key)` for each entry that `matches`, and
/// returns the join of the deltas. It tests all entries first, because an erase invalidates the iterators.
template <class Key, class T, class Matches, class Erase>
T erase_matching(const T& all, Matches& matches, const Erase& erase) {
  std::vector<Key> keys;
  for (const auto& each : all) {
    if constexpr (!requires { typename T::key_type; }) {
      if (matches(each)) keys.push_back(each);
    } else if constexpr (std::is_invocable_v<Matches&, const Key&, decltype(each.second)>) {
      if (matches(each.first, each.second)) keys.push_back(each.first);
    } else {
      if (matches(each)) keys.push_back(each.first);
    }
  }
  T delta;
  for (const auto& each : keys) delta.merge(erase(each));
  return delta;
}

}  // namespace hearsay::detail
