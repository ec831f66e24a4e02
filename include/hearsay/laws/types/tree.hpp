// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include <hearsay/crdt/tree.hpp>
#include <hearsay/laws/mutate.hpp>

namespace hearsay::laws {

/// @cond

/// There is no model here, because the items that an operation can name depend on the state.
template <class T>
struct mutate<tree<T>> {
  static tree<T> apply(tree<T>& x, replica& me, source& c) {
    std::vector<dot> items;
    for (const dot top : {tree_root, tree_trash})
      x.walk(top, [&](dot item, std::size_t) { items.push_back(item); });
    const auto draw = [&](std::size_t bound) {
      return static_cast<std::size_t>(c.below(2 * c.elements()) % bound);
    };
    const auto change = [&](T& content) { return mutate<T>::apply(content, me, c); };
    enum kind : std::size_t { insert, move, update, erase, empty_trash };
    const auto what = items.empty() ? insert : c.weighted(std::array<std::uint64_t, 5>{4, 6, 2, 1, 1});
    if (what == empty_trash) {
      c.note("empty_trash()");
      return x.empty_trash(me);
    }
    const dot item = what == insert ? x.next_id(me) : items[draw(items.size())];
    if (what == update || what == erase) {
      c.note("{}({}) ", what == update ? "update" : "erase", item);
      return what == update ? x.update(me, item, change) : x.erase(me, item);
    }
    std::erase_if(items, [&](dot each) { return x.is_within(each, item); });
    items.push_back(tree_root);
    const dot parent = items[draw(items.size())];
    const std::size_t position = draw(x.count(parent) + (what == move && x.parent(item) == parent ? 0 : 1));
    c.note("{}({}, {}, {}) ", what == insert ? "insert" : "move", item, parent, position);
    return what == insert ? x.insert(me, parent, position, change) : x.move(me, item, parent, position);
  }
};

/// @endcond
}  // namespace hearsay::laws
