// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <iterator>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/key_index.hpp>
#include <hearsay/crdt/detail/key_order.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/detail/value_order.hpp>
#include <hearsay/crdt/metrics.hpp>

namespace hearsay::detail {

struct key_sorter;

/// A hash map whose entries keep their slots. A single entry is stored in place, in slot 0, so that a delta
/// allocates no memory. There is no index until more than `few_slots` are needed.
///
/// An `Entry` is constructed from a key and other arguments, and has the key as its member `key`. Iterators
/// visit the entries that are `live()` and return `shown()`.
template <class Entry>
class keyed_slots {
 public:
  using key_type = decltype(Entry::key);

  /// A forward iterator, valid until the map changes.
  class const_iterator {
   public:
    using reference = decltype(std::declval<const Entry&>().shown());
    static constexpr bool plain = std::is_reference_v<reference>;
    using iterator_category = std::conditional_t<plain, std::forward_iterator_tag, std::input_iterator_tag>;
    using iterator_concept = std::forward_iterator_tag;
    using value_type = std::remove_cvref_t<reference>;
    using difference_type = std::ptrdiff_t;
    using pointer = std::conditional_t<plain, std::add_pointer_t<reference>, void>;

    const_iterator() = default;
    reference operator*() const { return (*all_)[slot_].shown(); }
    auto operator->() const {
      if constexpr (plain) {
        return std::addressof(**this);
      } else {
        struct arrow {
          reference entry;
          const reference* operator->() const noexcept { return &entry; }
        };
        return arrow{**this};
      }
    }
    const_iterator& operator++() {
      slot_ = all_->next_live(slot_ + 1);
      return *this;
    }
    const_iterator operator++(int) {
      auto before = *this;
      ++*this;
      return before;
    }
    friend bool operator==(const const_iterator& a, const const_iterator& b) { return a.slot_ == b.slot_; }

   private:
    friend keyed_slots;
    const_iterator(const keyed_slots* all, slot_number slot) : all_(all), slot_(slot) {}

    const keyed_slots* all_ = nullptr;
    slot_number slot_ = no_slot;
  };

  keyed_slots() = default;
  keyed_slots(const keyed_slots&) = default;
  keyed_slots(keyed_slots&& other) noexcept { *this = std::move(other); }
  keyed_slots& operator=(const keyed_slots& other) { return *this = keyed_slots(other); }
  keyed_slots& operator=(keyed_slots&& other) noexcept {
    if (this == &other) return *this;
    one_.reset();
    if (other.one_) one_.emplace(std::move(*other.one_));
    other.one_.reset();
    many_ = std::move(other.many_);
    return *this;
  }

  std::size_t size() const noexcept { return many_ ? many_->entries.size() : one_ ? 1 : 0; }
  bool empty() const noexcept { return size() == 0; }
  /// Heap memory in bytes, without what the entries own.
  std::size_t heap() const noexcept {
    if (!many_) return 0;
    return sizeof *many_ + many_->entries.heap() + index::heap(many_->entries.end());
  }

  const_iterator begin() const { return {this, next_live(0)}; }
  const_iterator end() const { return {this, no_slot}; }
  /// An iterator to the entry with a key, or `end()` if there is none that is live.
  template <class Key>
  const_iterator at(const Key& key) const {
    const auto slot = find(key);
    return {this, slot != no_slot && (*this)[slot].live() ? slot : no_slot};
  }

  Entry& operator[](slot_number slot) noexcept { return many_ ? many_->entries[slot] : *one_; }
  const Entry& operator[](slot_number slot) const noexcept { return many_ ? many_->entries[slot] : *one_; }

  /// The first slot from `from` on that has an entry, or no_slot.
  slot_number next(slot_number from) const noexcept {
    if (many_) return many_->entries.next_alive(from);
    return one_ && from == 0 ? 0 : no_slot;
  }
  /// @name The slots by ascending key. `no_slot` is before the first one and after the last one.
  /// @{
  slot_number after(slot_number slot) const {
    if (many_) return many_->order.of(many_->entries).next(slot);
    return slot == no_slot ? next(0) : no_slot;
  }
  slot_number before(slot_number slot) const {
    if (!many_) return after(slot);
    const auto& order = many_->order.of(many_->entries);
    return slot == no_slot ? order.back() : order.previous(slot);
  }
  /// The first live slot for whose key `is_before` is false. It must be true for no later key. O(log n).
  template <class Before>
  slot_number first_live(const Before& is_before) const {
    slot_number slot = one_ && is_before(one_->key) ? 0 : no_slot;
    if (many_) {
      const auto holds = [&](slot_number each, weightless) { return is_before(many_->entries[each].key); };
      slot = many_->order.of(many_->entries).last(holds).first;
    }
    do {
      slot = after(slot);
    } while (slot != no_slot && !(*this)[slot].live());
    return slot;
  }
  /// @}
  /// Calls `f(entry)` for each entry, by ascending slot.
  template <class F>
  void for_each(F&& f) const {
    for (auto slot = next(0); slot != no_slot; slot = next(slot + 1)) f((*this)[slot]);
  }

  /// Calls `f(entry)` for the entries from the cursor on, by ascending slot, until it returns false. The
  /// cursor is then at this entry.
  template <class F>
  void walk(cursor& at, F&& f) const {
    for (;; ++at.first) {
      const auto slot = at.first < no_slot ? next(static_cast<slot_number>(at.first)) : no_slot;
      at.end = slot == no_slot;
      if (at.end) return;
      at.first = slot;
      if (!f((*this)[slot])) return;
    }
  }

  /// The result of a search, with which `add` need not search again.
  struct spot {
    slot_number slot = no_slot;  ///< of the key, if it has an entry
    std::uint64_t code = 0;      ///< its fingerprint, if there is an index
  };
  /// Searches for a key. O(1).
  template <class Key>
  spot locate(const Key& key) const {
    if (!many_) return {one_ && detail::same(one_->key, key) ? 0 : no_slot};
    if (!many_->keys) return {many_->search(key)};
    const std::uint64_t code = fingerprint(key);
    return {many_->find(key, code), code};
  }
  /// The slot of a key, or no_slot. O(1).
  template <class Key>
  slot_number find(const Key& key) const {
    return locate(key).slot;
  }

  /// Adds an entry for a key that `locate` has just not found. Strong exception guarantee. O(1).
  template <class... Content>
  slot_number add(spot missing, key_type&& key, Content&&... content) {
    if (!one_ && !many_) {
      one_.emplace(std::move(key), std::forward<Content>(content)...);
      return 0;
    }
    if (!many_) grow();
    auto& [entries, keys, order] = *many_;
    if (!keys && entries.size() == few_slots) {
      many_->make_index();
      missing.code = fingerprint(key);
    }
    const slot_number slot = entries.emplace(std::move(key), std::forward<Content>(content)...);
    try {
      if (keys) keys->insert(missing.code, slot);
    } catch (...) {
      entries.erase(slot);
      throw;
    }
    order.added(entries, slot);
    return slot;
  }
  /// Adds an entry, unless its key has one. Returns the slot of the key, and whether it was added. Strong
  /// exception guarantee. O(1).
  template <class K, class... Content>
  std::pair<slot_number, bool> emplace(K&& key, Content&&... content) {
    const spot found = locate(key);
    if (found.slot != no_slot) return {found.slot, false};
    if constexpr (std::is_same_v<K, key_type>) {
      return {add(found, std::forward<K>(key), std::forward<Content>(content)...), true};
    } else {
      return {add(found, key_type(std::forward<K>(key)), std::forward<Content>(content)...), true};
    }
  }

  /// Makes room in the index for more keys, so that it grows only once.
  void reserve(std::size_t more) {
    if (size() + more <= few_slots) return;
    if (!many_) grow();
    if (!many_->keys) many_->make_index();
    many_->keys->reserve(size() + more);
  }

  void erase(slot_number slot) noexcept {
    if (many_) {
      if (many_->keys) many_->keys->erase(fingerprint(many_->entries[slot].key), slot);
      many_->order.erased(slot);
      many_->entries.erase(slot);
      if (many_->entries.size() == 0) many_.reset();
    } else {
      one_.reset();
    }
  }

  /// Whether both have the same keys, and entries that are `alike`. O(n).
  friend bool operator==(const keyed_slots& a, const keyed_slots& b) {
    if (a.size() != b.size()) return false;
    for (auto slot = a.next(0); slot != no_slot; slot = a.next(slot + 1)) {
      const auto other = b.find(a[slot].key);
      if (other == no_slot || !a[slot].alike(b[other])) return false;
    }
    return true;
  }

 private:
  friend struct key_sorter;
  using index = key_index<!std::is_integral_v<key_type> && !std::is_enum_v<key_type>>;
  struct body {
    template <class Key>
    slot_number find(const Key& key, std::uint64_t code) const {
      return keys->find(code,
                        [&](slot_number slot) { return exact || detail::same(entries[slot].key, key); });
    }
    template <class Key>
    slot_number search(const Key& key) const {
      auto slot = entries.next_alive(0);
      while (slot != no_slot && !detail::same(entries[slot].key, key)) slot = entries.next_alive(slot + 1);
      return slot;
    }
    [[gnu::cold, gnu::noinline]] void make_index() {
      boxed<index> made;
      made.make();
      for (auto slot = entries.next_alive(0); slot != no_slot; slot = entries.next_alive(slot + 1))
        made->insert(fingerprint(entries[slot].key), slot);
      keys = std::move(made);
    }

    slot_table<Entry> entries;
    boxed<index> keys;
    key_order order;
  };
  // Whether different keys have different fingerprints.
  static constexpr bool exact =
      sizeof(key_type) <= 8 && (std::is_integral_v<key_type> || std::is_enum_v<key_type>);

  slot_number next_live(slot_number from) const {
    do {
      from = next(from);
    } while (from != no_slot && !(*this)[from].live() && ++from != no_slot);
    return from;
  }

  void grow() {
    boxed<body> grown;
    grown.make();
    if (one_) grown->entries.emplace(std::move(*one_));
    many_ = std::move(grown);
    one_.reset();
  }

  std::optional<Entry> one_;
  boxed<body> many_;  // all entries, if there were ever two
};

}  // namespace hearsay::detail
