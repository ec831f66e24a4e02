// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <stdexcept>

#include <hearsay/crdt/tree.hpp>

namespace hearsay::detail {

void refuse_missing_item(dot id) {
  if (id.counter == 0) throw std::out_of_range("tree: the root and the trash are no items");
  throw std::out_of_range(fmt::format("tree: there is no item {}", id));
}

void refuse_child_position(std::size_t position, std::size_t children) {
  throw std::out_of_range(fmt::format("tree: there is no position {} among {} children", position, children));
}

void refuse_cycle(dot item) {
  throw std::invalid_argument(
      fmt::format("tree: cannot move the item {} into itself; choose a parent outside of it", item));
}

void refuse_tree_depth() {
  throw std::length_error(fmt::format("tree: an item can be put at most {} levels deep", most_tree_levels));
}

}  // namespace hearsay::detail
