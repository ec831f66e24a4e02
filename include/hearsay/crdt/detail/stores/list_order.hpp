// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/order_tree.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/dot.hpp>

namespace hearsay::detail {

/// The place of an element in a list is a fraction between 0 and 1. In memory it is a string, whose order is
/// that of the fractions. Its digits have 64 bits each.
std::vector<std::uint64_t> digits_of(std::string_view place);
std::string place_with(const std::vector<std::uint64_t>& digits);

/// Whether these are the digits of a place.
bool is_place(const std::vector<std::uint64_t>& digits) noexcept;

/// An element beside a new one in a list, or the beginning or the end of the list.
struct neighbour {
  std::string_view place{};  // empty at the beginning and at the end
  // How many dots the same replica has used since it inserted this element, if they are few.
  std::uint64_t age = std::numeric_limits<std::uint64_t>::max();
};

/// The neighbour that the dot `inserted` has put at a place. Fewer than `few` dots ago counts as in a row.
neighbour neighbour_of(std::string_view place, dot inserted, dot fresh, std::uint64_t few) noexcept;

/// The most digits of a place.
inline constexpr std::size_t most_digits = 128;
/// A place for the element `fresh` between two others.
std::string place_between(const neighbour& before, const neighbour& after, dot fresh);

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
    if (place == nullptr) return;
    const auto before = tree_->last([&](slot_number other, std::uint32_t) {
      const auto& entry = entries[other];
      const auto order = entry.cell.place()->compare(*place);
      return order < 0 || (order == 0 && entry.key < fresh.key);
    });
    tree_->paste(before.first, tree_->part(slot, 1));
  }
  void gone(slot_number slot, const auto&) noexcept {
    if (tree_ && tree_->contains(slot)) tree_->cut(slot, slot);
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

 private:
  boxed<tree> tree_;
};

}  // namespace hearsay::detail
