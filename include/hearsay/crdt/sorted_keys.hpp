// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <cstddef>
#include <iterator>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/detail/value_order.hpp>
#include <hearsay/crdt/optional_copy.hpp>

namespace hearsay {
namespace detail {
struct key_sorter;
}

/// Some entries of a map by ascending key, as pairs of a key and its value. Valid until the map changes.
template <class Table>
class sorted_range {
 public:
  /// Iterates in both directions. A step takes O(1) on average, plus the tombstones that it passes.
  class iterator {
   public:
    using reference = typename Table::const_iterator::reference;  ///< a key and its value
    using pointer = typename Table::const_iterator;               ///< what `->` returns
    using value_type = std::remove_cvref_t<reference>;            ///< for algorithms
    using difference_type = std::ptrdiff_t;                       ///< for algorithms
    using iterator_category = std::bidirectional_iterator_tag;    ///< for algorithms, such as `std::prev`

    iterator() = default;
    reference operator*() const { return (*all_)[slot_].shown(); }
    pointer operator->() const { return all_->at((*all_)[slot_].key); }
    iterator& operator++() { return step(&Table::after); }
    iterator& operator--() { return step(&Table::before); }
    iterator operator++(int) { return std::exchange(*this, ++iterator(*this)); }
    iterator operator--(int) { return std::exchange(*this, --iterator(*this)); }
    friend bool operator==(const iterator& a, const iterator& b) { return a.slot_ == b.slot_; }

   private:
    friend sorted_range;
    iterator(const Table& all, detail::slot_number slot) : all_(&all), slot_(slot) {}

    iterator& step(detail::slot_number (Table::*next)(detail::slot_number) const) {
      do {
        slot_ = (all_->*next)(slot_);
      } while (slot_ != detail::no_slot && !(*all_)[slot_].live());
      return *this;
    }

    const Table* all_ = nullptr;
    detail::slot_number slot_ = detail::no_slot;
  };

  /// The entries from the first key for which `before_first` is false, to the first one for which
  /// `before_end` is.
  sorted_range(const Table& all, const auto& before_first, const auto& before_end)
      : begin_(all, all.first_live(before_first)),
        end_(all, all.first_live([&](const auto& key) { return before_first(key) || before_end(key); })) {}

  /// An iterator to the entry with the smallest key.
  iterator begin() const { return begin_; }
  /// The end of the range.
  iterator end() const { return end_; }
  /// An iterator to the entry with the largest key, which goes backwards.
  std::reverse_iterator<iterator> rbegin() const { return std::reverse_iterator(end_); }
  /// The end of that walk.
  std::reverse_iterator<iterator> rend() const { return std::reverse_iterator(begin_); }
  /// Whether there is no entry.
  bool empty() const { return begin_ == end_; }

 private:
  iterator begin_, end_;
};

/// The functions with which lww_map, or_map and counter_map offer their entries in the order of the keys:
///
///     for (const auto& [name, age] : ages.sorted()) ...
///     for (const auto& [path, size] : sizes.with_prefix("photos/2026/")) ...
///     const auto [time, reading] = *readings.sorted().rbegin();  // the latest one, if there is any
///
/// The first call sorts the n keys of a map, in O(n log n). The map then keeps this order, which takes 12
/// bytes for each key and O(log n) for each key that comes or goes. Later calls take O(log n). A copy of the
/// map does not have the order yet.
template <class Map, class K>
class sorted_keys {
 public:
  /// All entries.
  auto sorted() const& HEARSAY_LIFETIME_BOUND {
    return range([](const K&) { return false; }, [](const K&) { return true; });
  }
  /// The entries whose key is `from` or larger.
  auto sorted(const K& from) const& HEARSAY_LIFETIME_BOUND {
    return range(below(from), [](const K&) { return true; });
  }
  /// The entries whose key is `from` or larger, and smaller than `to`.
  auto sorted(const K& from, const K& to) const& HEARSAY_LIFETIME_BOUND {
    return range(below(from), below(to));
  }
  /// The entries whose key begins with these bytes.
  auto with_prefix(
      std::string_view prefix) const& HEARSAY_LIFETIME_BOUND requires std::same_as<K, std::string> {
    return range([&](const K& key) { return key < prefix; },
                 [&](const K& key) { return key.starts_with(prefix); });
  }
  /// The range would outlive a temporary map.
  template <class... Keys>
  void sorted(const Keys&...) const&& = delete;
  /// The same.
  void with_prefix(std::string_view) const&& = delete;

 private:
  friend detail::key_sorter;
  const auto& sorted_slots() const noexcept { return static_cast<const Map&>(*this).entry_table(); }

  static auto below(const K& bound) {
    return [&bound](const K& key) { return detail::ascending()(key, bound); };
  }
  auto range(const auto& before_first, const auto& before_end) const {
    return sorted_range(sorted_slots(), before_first, before_end);
  }
};

}  // namespace hearsay
