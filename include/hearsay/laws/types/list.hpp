// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include <hearsay/crdt/list.hpp>
#include <hearsay/laws/alphabet.hpp>
#include <hearsay/laws/mutate.hpp>
#include <hearsay/laws/print.hpp>

namespace hearsay::laws {

/// @cond

/// There is no model, because the order of elements that were inserted concurrently at one place is random.
template <class T>
struct mutate<list<T>> {
  static list<T> apply(list<T>& x, replica& me, source& c) {
    enum kind : std::size_t { insert, change, erase, move };
    const auto what = x.empty() ? insert : c.weighted(std::array<std::uint64_t, 4>{4, 2, 2, 2});
    const auto position =
        static_cast<std::size_t>(c.below(2 * c.elements()) % (x.size() + (what == insert ? 1 : 0)));
    if (what == erase) {
      c.note("erase({})", position);
      return x.erase(me, position);
    }
    if (what == move) {
      const auto to = static_cast<std::size_t>(c.below(2 * c.elements()) % x.size());
      c.note("move({}, {})", position, to);
      return x.move(me, position, to);
    }
    if constexpr (hearsay::detail::causal_type<T>) {
      c.note("{}({}) ", what == insert ? "insert" : "update", position);
      const auto change = [&](T& element) { return mutate<T>::apply(element, me, c); };
      if (what != insert) return x.update(me, position, change);
      if constexpr (hearsay::detail::has_required<T>) {
        return x.insert(me, position, change);
      } else {
        return x.insert(me, position);
      }
    } else {
      const auto value = c.item<T>();
      if (c.verbose()) c.note("{}({}, {})", what == insert ? "insert" : "set", position, print(value));
      return what == insert ? x.insert(me, position, value) : x.set(me, position, value);
    }
  }
};

/// @endcond
}  // namespace hearsay::laws
