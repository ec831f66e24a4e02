// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/order_tree.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/detail/value_order.hpp>

namespace hearsay::detail {

/// Sorts pointers to keys, each with a number.
template <class Key>
void sort_by_key(std::vector<std::pair<const Key*, std::size_t>>& all) {
  std::sort(all.begin(), all.end(),
            [](const auto& a, const auto& b) { return ascending()(*a.first, *b.first); });
}

/// The same for strings, in half the time.
void sort_by_key(std::vector<std::pair<const std::string*, std::size_t>>& all);

/// The slots of a table in the order of their keys. The first reader that needs the order sorts them, and
/// each later change keeps them sorted. So a map pays nothing unless the program asks for its order.
///
/// Readers may run concurrently, as they may on any const object.
class key_order {
 public:
  using tree = order_tree<weightless>;
  /// The slots that were filled or emptied since some moment.
  using changes = std::shared_ptr<std::vector<slot_number>>;

  key_order() = default;
  key_order(const key_order&) noexcept {}  // a copy sorts again if it has to
  key_order& operator=(const key_order&) = delete;
  ~key_order() { delete known_.load(std::memory_order_relaxed); }

  /// The order. O(n log n) for the first call, and O(1) afterwards.
  template <class Entry>
  const tree& of(const slot_table<Entry>& entries) const {
    state* before = known_.load(std::memory_order_acquire);
    if (before != nullptr && !before->noted) return before->sorted;
    std::vector<std::pair<const decltype(Entry::key)*, std::size_t>> all;
    all.reserve(entries.size());
    for (auto slot = entries.next_alive(0); slot != no_slot; slot = entries.next_alive(slot + 1))
      all.emplace_back(&entries[slot].key, slot);
    auto made = std::make_unique<state>();
    made->sorted = sort(all, entries.end());
    if (!known_.compare_exchange_strong(before, made.get())) return before->sorted;
    made->replaced.reset(before);
    return made.release()->sorted;
  }
  /// The order of some keys, each with its slot, which is below `end`.
  template <class Key>
  static tree sort(std::vector<std::pair<const Key*, std::size_t>>& all, slot_number end) {
    sort_by_key(all);
    tree made;
    made.reserve(end);
    for (const auto& each : all)
      made.paste(made.back(), made.part(static_cast<slot_number>(each.second), {}));
    return made;
  }

  /// @name For a thread that sorts copies of the keys while others change the table; see `key_sorter`
  /// No other thread may use the order during these calls.
  /// @{

  /// Notes all changes from now on, for as long as the caller keeps the result. Null if the order is known.
  changes note_changes() const {
    if (known_ == nullptr) known_ = new state{{}, std::make_shared<std::vector<slot_number>>(), {}};
    return known_.load()->noted;
  }
  /// True if this order still notes its changes there.
  bool notes(const changes& in) const { return known_ != nullptr && known_.load()->noted == in; }
  /// Takes over an order that is right except for the noted slots.
  template <class Entry>
  void adopt(const slot_table<Entry>& entries, tree sorted) const {
    state& mine = *known_;
    sorted.reserve(entries.end());
    for (const slot_number slot : *mine.noted) {
      if (sorted.contains(slot)) sorted.cut(slot, slot);
    }
    for (const slot_number slot : *mine.noted) {
      if (entries.alive(slot) && !sorted.contains(slot)) insert(sorted, entries, slot);
    }
    mine.sorted = std::move(sorted);
    mine.noted.reset();
  }
  /// @}

  /// Call this after a slot was filled. O(log n) if the order is known.
  template <class Entry>
  void added(const slot_table<Entry>& entries, slot_number fresh) noexcept {
    if (tree* const sorted = on_change(fresh)) insert(*sorted, entries, fresh);
  }
  /// Call this when a slot is emptied.
  void erased(slot_number slot) noexcept {
    if (tree* const sorted = on_change(slot)) sorted->cut(slot, slot);
  }

 private:
  struct state {
    tree sorted;                      // unless changes are `noted`
    changes noted;                    // null once the order is known
    std::unique_ptr<state> replaced;  // other readers may still be looking at it
  };
  static constexpr std::size_t most_noted = 1 << 20;  // inserting more takes longer than sorting

  template <class Entry>
  static void insert(tree& sorted, const slot_table<Entry>& entries, slot_number fresh) noexcept {
    const auto less = [&](slot_number other, weightless) {
      return ascending()(entries[other].key, entries[fresh].key);
    };
    sorted.paste(sorted.last(less).first, sorted.part(fresh, {}));
  }
  // Returns the order, with room for the slot, if it is known.
  tree* on_change(slot_number slot) noexcept {
    return known_.load(std::memory_order_relaxed) == nullptr ? nullptr : note(slot);
  }
  tree* note(slot_number slot) noexcept;

  mutable std::atomic<state*> known_ = nullptr;
};

}  // namespace hearsay::detail
