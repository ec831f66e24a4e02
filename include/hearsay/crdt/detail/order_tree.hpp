// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/hash.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>

namespace hearsay::detail {

/// A weight that is always 0.
struct weightless {
  friend constexpr weightless operator+(weightless, weightless) noexcept { return {}; }
  friend constexpr weightless operator-(weightless, weightless) noexcept { return {}; }
};

/// Slots in an order that only their insertion defines. Each slot has a weight, and the tree knows the sum of
/// the weights before a slot. A place is the slot before it, or `no_slot` for the beginning. All functions
/// take O(log n).
///
/// This is a treap (Seidel and Aragon, 1996), so a part of any length can be cut out and pasted elsewhere.
/// Only `reserve` allocates memory.
/// Texts and lists use this tree for all their orders. A std::map would take more memory.
template <class Weight>
class order_tree {
 public:
  /// Makes room for this slot number and all below. Call it before a slot is inserted.
  void reserve(slot_number slot) {
    if (slot < nodes_.size()) return;
    if (slot >= nodes_.capacity()) nodes_.reserve(slot + slot / 4 + std::size_t{1});
    nodes_.resize(slot + std::size_t{1});
  }

  bool empty() const noexcept { return root_ == no_slot; }
  std::size_t heap() const noexcept { return nodes_.capacity() * sizeof(node); }
  /// The sum of all weights.
  Weight total() const noexcept { return sum(root_); }
  /// The sum of the weights before a slot.
  Weight before(slot_number x) const noexcept {
    Weight sum_before = sum(nodes_[x].left);
    for (auto up = nodes_[x].up; up != no_slot; x = std::exchange(up, nodes_[up].up)) {
      if (nodes_[up].right == x) sum_before = sum_before + (nodes_[up].sum - nodes_[x].sum);
    }
    return sum_before;
  }
  void set_weight(slot_number x, Weight weight) noexcept {
    const auto more = weight - (nodes_[x].sum - sum(nodes_[x].left) - sum(nodes_[x].right));
    for (; x != no_slot; x = nodes_[x].up) nodes_[x].sum = nodes_[x].sum + more;
  }

  slot_number next(slot_number x) const noexcept {
    if (x == no_slot) return outermost(root_, &node::left);
    return neighbour(x, &node::right, &node::left);
  }
  slot_number previous(slot_number x) const noexcept { return neighbour(x, &node::left, &node::right); }
  slot_number back() const noexcept { return outermost(root_, &node::right); }

  /// The last slot for which `holds(slot, sum of the weights before it)` is true, and this sum. It has to be
  /// true for all slots up to some place, and for none after it.
  template <class Holds>
  std::pair<slot_number, Weight> last(Holds&& holds) const {
    std::pair<slot_number, Weight> found{no_slot, {}};
    Weight before{};
    for (auto x = root_; x != no_slot;) {
      const node& here = nodes_[x];
      const auto through = before + sum(here.left);
      if (holds(x, through)) {
        found = {x, through};
        before = before + (here.sum - sum(here.right));
        x = here.right;
      } else {
        x = here.left;
      }
    }
    return found;
  }

  /// Returns a part with one slot, for which there must be room.
  slot_number part(slot_number x, Weight weight) noexcept {
    nodes_[x] = {no_slot, no_slot, no_slot, weight};
    return x;
  }
  /// Removes the slots from `first` to `last`. Returns them as a part.
  slot_number cut(slot_number first, slot_number last) noexcept {
    const auto [before, from] = split_after(previous(first));
    const auto [part, after] = split_after(last);
    root_ = join(before, after);
    return part;
  }
  /// Inserts a part.
  void paste(slot_number place, slot_number part) noexcept {
    const auto [before, after] = split_after(place);
    root_ = join(join(before, part), after);
  }
  /// Whether a slot is in the tree. There has to be room for it.
  bool contains(slot_number x) const noexcept { return is_within(x, root_); }
  /// Whether a slot is in a part that is not in the tree.
  bool is_within(slot_number x, slot_number part) const noexcept {
    while (nodes_[x].up != no_slot) x = nodes_[x].up;
    return x == part;
  }

 private:
  struct node {
    slot_number up = no_slot, left = no_slot, right = no_slot;
    [[no_unique_address]] Weight sum{};  // of this slot and all below it
  };
  using side = slot_number node::*;

  Weight sum(slot_number x) const noexcept { return x == no_slot ? Weight{} : nodes_[x].sum; }

  slot_number outermost(slot_number x, side there) const noexcept {
    while (x != no_slot && nodes_[x].*there != no_slot) x = nodes_[x].*there;
    return x;
  }
  slot_number neighbour(slot_number x, side there, side back) const noexcept {
    if (nodes_[x].*there != no_slot) return outermost(nodes_[x].*there, back);
    auto up = nodes_[x].up;
    while (up != no_slot && nodes_[up].*there == x) x = std::exchange(up, nodes_[up].up);
    return up;
  }

  void hang(slot_number up, side there, slot_number x) noexcept {
    nodes_[up].*there = x;
    if (x != no_slot) nodes_[x].up = up;
  }

  // Splits the tree that contains `x` into the slots up to `x` and those after it.
  std::pair<slot_number, slot_number> split_after(slot_number x) noexcept {
    if (x == no_slot) return {no_slot, std::exchange(root_, no_slot)};
    auto before = x, after = nodes_[x].right, up = nodes_[x].up;
    auto was = nodes_[x].sum;
    nodes_[x].sum = was - sum(after);
    nodes_[x].right = no_slot;
    while (up != no_slot) {
      node& here = nodes_[up];
      const bool on_right = here.right == x;
      auto& part = on_right ? before : after;
      const auto all = here.sum;
      here.sum = all - was + sum(part);
      hang(up, on_right ? &node::right : &node::left, part);
      was = all;
      part = x = std::exchange(up, here.up);
    }
    nodes_[before].up = no_slot;
    if (after != no_slot) nodes_[after].up = no_slot;
    return {before, after};
  }

  // Joins two trees. Returns the root.
  slot_number join(slot_number a, slot_number b) noexcept {
    if (a == no_slot || b == no_slot) return a == no_slot ? b : a;
    auto root = no_slot, up = no_slot;
    side there = nullptr;
    while (a != no_slot && b != no_slot) {
      const bool first = keyed_hash(std::uint64_t{a}) > keyed_hash(std::uint64_t{b});
      const auto top = first ? a : b;
      nodes_[top].sum = nodes_[a].sum + nodes_[b].sum;
      if (up == no_slot) {
        root = top;
        nodes_[top].up = no_slot;
      } else {
        hang(up, there, top);
      }
      up = top;
      there = first ? &node::right : &node::left;
      (first ? a : b) = nodes_[top].*there;
    }
    hang(up, there, a == no_slot ? b : a);
    return root;
  }

  std::vector<node> nodes_;  // by slot
  slot_number root_ = no_slot;
};

}  // namespace hearsay::detail
