// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/unordered/unordered_flat_set.hpp>

#include <array>
#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/hash.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>

namespace hearsay::detail {

/// Finds the entries of a slot_table by their member `key`. It holds the fingerprints of the keys, so that it
/// can grow without touching them. The fingerprint of a number is the number, so a lookup touches nothing
/// else.
///
/// A hash table moves everything when it grows. So that no insertion takes long, a large index consists of
/// many tables, which grow one at a time.
template <class Entry>
class key_index {
  using key_type = decltype(Entry::key);
  using table = slot_table<Entry>;
  static constexpr bool exact =
      sizeof(key_type) <= 8 && (std::integral<key_type> || std::is_enum_v<key_type>);

 public:
  /// The slot of a key with this fingerprint, or no_slot. O(1).
  template <class Key>
  slot_number find(const table& slots, const Key& key, std::uint64_t code) const {
    const std::uint64_t hashed = keyed_hash(code);
    const refs& some = const_cast<key_index&>(*this).refs_of(hashed);
    const auto found = some.find(wanted<Key>{code, hashed, slots, key});
    return found == some.end() ? no_slot : found->slot;
  }
  /// Adds the fingerprint of a new key. Strong exception guarantee. O(1).
  void insert(std::uint64_t code, slot_number slot) {
    if (many_.empty() && few_.size() == most_in_one) divide();
    refs_of(keyed_hash(code)).insert({code, slot});
  }
  /// Removes the fingerprint of a key that has this slot. O(1).
  void erase(std::uint64_t code, slot_number slot) { refs_of(keyed_hash(code)).erase(ref(code, slot)); }

  /// Makes room for as many keys, unless that would move many.
  void reserve(std::size_t count) {
    if (count <= most_in_one && many_.empty()) return few_.reserve(count);
    if (!many_.empty() || !few_.empty()) return;
    divide();
    for (refs& each : many_) each.reserve(count / tables + count / tables / 8);
  }

  /// The approximate heap memory in bytes. The real number depends on the hashes, which differ from process
  /// to process, but the metrics of a state must not. So this is the memory for as many keys as there ever
  /// were slots.
  static std::size_t heap(const table& slots) noexcept {
    const auto groups = std::bit_ceil(slots.end() / 13 + std::size_t{1});  // of 15 places, at most 7/8 full
    return groups * (15 * sizeof(ref) + 16);
  }

 private:
  struct ref {
    ref(std::uint64_t code, slot_number s) : halves(std::bit_cast<decltype(halves)>(code)), slot(s) {}
    std::uint64_t code() const noexcept { return std::bit_cast<std::uint64_t>(halves); }

    std::array<std::uint32_t, 2> halves;  // of the fingerprint, so that there is no padding
    slot_number slot;
  };
  template <class Key>
  struct wanted {
    std::uint64_t code() const noexcept { return of_key; }

    std::uint64_t of_key;
    std::uint64_t hashed;
    const table& slots;
    const Key& key;
  };
  struct hash {
    using is_avalanching = void;
    using is_transparent = void;
    std::size_t operator()(const ref& key) const { return static_cast<std::size_t>(keyed_hash(key.code())); }
    template <class Key>
    std::size_t operator()(const wanted<Key>& key) const {
      return static_cast<std::size_t>(key.hashed);
    }
  };
  struct equal {
    using is_transparent = void;
    template <class Key>
    bool operator()(const wanted<Key>& a, const ref& b) const {
      return a.code() == b.code() && (exact || a.slots[b.slot].key == a.key);
    }
    bool operator()(const ref& a, const ref& b) const { return a.slot == b.slot; }
  };

  using refs = boost::unordered_flat_set<ref, hash, equal>;
  static constexpr std::size_t most_in_one = std::size_t{1} << 14, tables = 256;

  // Boost places a value by the upper bits of its hash, and compares the lowest eight.
  refs& refs_of(std::uint64_t hashed) noexcept {
    return many_.empty() ? few_ : many_[hashed >> 8 & (tables - 1)];
  }
  void divide() {
    std::vector<refs> all(tables);
    for (const ref& each : few_) all[keyed_hash(each.code()) >> 8 & (tables - 1)].insert(each);
    many_ = std::move(all);
    few_ = {};
  }

  refs few_;
  std::vector<refs> many_;  // instead, once there were too many for one table
};

}  // namespace hearsay::detail
