// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <memory>
#include <new>
#include <vector>

#include <hearsay/crdt/detail/order_tree.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/detail/value_order.hpp>

namespace hearsay::detail {

/// The slots of a table in the order of their keys. The first reader that needs the order sorts them, and
/// each later change keeps them sorted. So a map pays nothing unless the program asks for its order.
///
/// Readers may run concurrently, as they may on any const object.
class key_order {
 public:
  using tree = order_tree<weightless>;

  key_order() = default;
  key_order(const key_order&) noexcept {}  // a copy sorts again if it has to
  key_order& operator=(const key_order&) = delete;
  ~key_order() { delete sorted_.load(std::memory_order_relaxed); }

  /// The order. O(n log n) for the first call, and O(1) afterwards.
  template <class Entry>
  const tree& of(const slot_table<Entry>& slots) const {
    tree* known = sorted_.load(std::memory_order_acquire);
    if (known != nullptr) return *known;
    std::vector<slot_number> all;
    all.reserve(slots.size());
    for (auto slot = slots.next_alive(0); slot != no_slot; slot = slots.next_alive(slot + 1))
      all.push_back(slot);
    std::ranges::sort(
        all, ascending(), [&](slot_number slot) -> const auto& { return slots[slot].key; });
    auto made = std::make_unique<tree>();
    made->reserve(slots.end());
    for (const slot_number slot : all) made->paste(made->back(), made->part(slot, {}));
    return sorted_.compare_exchange_strong(known, made.get()) ? *made.release() : *known;
  }

  /// Call this after a slot was filled. O(log n) if the order is known.
  template <class Entry>
  void added(const slot_table<Entry>& slots, slot_number fresh) noexcept {
    tree* const known = sorted_.load(std::memory_order_relaxed);
    if (known == nullptr) [[likely]]
      return;
    try {
      known->reserve(fresh);
    } catch (const std::bad_alloc&) {
      delete sorted_.exchange(nullptr);
      return;
    }
    const auto less = [&](slot_number other, weightless) {
      return ascending()(slots[other].key, slots[fresh].key);
    };
    known->paste(known->last(less).first, known->part(fresh, {}));
  }
  /// Call this when a slot is emptied.
  void erased(slot_number slot) noexcept {
    if (tree* const known = sorted_.load(std::memory_order_relaxed)) known->cut(slot, slot);
  }

 private:
  mutable std::atomic<tree*> sorted_ = nullptr;
};

}  // namespace hearsay::detail
