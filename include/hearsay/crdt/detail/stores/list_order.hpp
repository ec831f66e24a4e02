// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <new>
#include <set>

#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/order_tree.hpp>
#include <hearsay/crdt/detail/places.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/dot.hpp>

namespace hearsay::detail {

/// The `Order` of a list in its dot_map: by the places of the elements, then by their keys. `place()` of an
/// element can be null, and then it is not in the list.
class list_order {
 public:
  using tree = order_tree<std::uint32_t>;

  void reserve(slot_number slot) { tree_.make().reserve(slot); }
  void changed(slot_number slot, const auto& entries) noexcept {
    gone(slot, entries);
    const auto& fresh = entries[slot];
    const auto* const place = fresh.cell.place();
    if (place == nullptr) {
      if (only_shifts(fresh.cell.writes())) note_stray(slot);
      return;
    }
    const auto before = tree_->last([&](slot_number other, std::uint32_t) {
      const auto& entry = entries[other];
      const auto order = entry.cell.place()->compare(*place);
      return order < 0 || (order == 0 && entry.key < fresh.key);
    });
    tree_->paste(before.first, tree_->part(slot, 1));
  }
  void gone(slot_number slot, const auto&) noexcept {
    if (tree_ && tree_->contains(slot)) tree_->cut(slot, slot);
    if (strays_) strays_->erase(slot);
  }

  std::size_t size() const noexcept { return tree_ ? tree_->total() : 0; }
  std::size_t heap() const noexcept { return tree_ ? sizeof *tree_ + tree_->heap() : 0; }
  /// The slot of an element by its position.
  slot_number at(std::size_t position) const {
    return tree_->last([&](slot_number, std::uint32_t before) { return before <= position; }).first;
  }
  bool contains(slot_number slot) const noexcept { return slot != no_slot && tree_->contains(slot); }
  std::size_t position(slot_number slot) const noexcept { return tree_->before(slot); }
  /// The first slot after another one, or no_slot.
  slot_number next(slot_number slot) const noexcept { return tree_ ? tree_->next(slot) : no_slot; }

  /// The slots of the elements of which only shifts are here.
  std::set<slot_number> strays() const { return strays_ ? *strays_ : std::set<slot_number>(); }

 private:
  void note_stray(slot_number slot) noexcept {
    try {
      strays_.make().insert(slot);
    } catch (const std::bad_alloc&) {  // it stays hidden
    }
  }

  boxed<tree> tree_;
  boxed<std::set<slot_number>> strays_;
};

}  // namespace hearsay::detail
