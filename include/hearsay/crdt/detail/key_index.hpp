// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/unordered/unordered_flat_set.hpp>

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

#include <hearsay/crdt/detail/hash.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>

namespace hearsay::detail {

/// Finds the entries of a slot_table by their keys. It holds the fingerprints of the keys, so that it
/// can grow without touching them. The fingerprint of a number is the number, so a lookup touches nothing
/// else.
///
/// A hash table moves everything when it grows. So that no insertion takes long, a large index consists of
/// many tables, which grow one at a time.
///
/// `Hashed` is true if the fingerprints are keyed hashes already. Those of numbers have to be hashed here.
template <bool Hashed>
class key_index {
 public:
  key_index();
  key_index(const key_index& other);
  key_index& operator=(const key_index&) = delete;
  ~key_index();

  /// The slot with this fingerprint for which `matches(slot)` is true, or no_slot. O(1).
  template <class Matches>
  slot_number find(std::uint64_t code, const Matches& matches) const {
    const std::uint64_t hashed = hash_of(code);
    const refs& some = const_cast<key_index&>(*this).refs_of(hashed);
    const auto found = some.find(wanted<Matches>{code, hashed, matches});
    return found == some.end() ? no_slot : found->slot;
  }
  /// Adds the fingerprint of a new key. Strong exception guarantee. O(1).
  void insert(std::uint64_t code, slot_number slot);
  /// Removes the fingerprint of a key that has this slot. O(1).
  void erase(std::uint64_t code, slot_number slot);
  /// Makes room for as many keys, unless that would move many.
  void reserve(std::size_t count);

  /// The approximate heap memory in bytes. The real number depends on the hashes, which differ from process
  /// to process, but the metrics of a state must not. So this is the memory for as many keys as there ever
  /// were slots.
  static std::size_t heap(slot_number slot_count) noexcept;

 private:
  static std::uint64_t hash_of(std::uint64_t code) { return Hashed ? code : keyed_hash(code); }

  struct ref {
    ref(std::uint64_t code, slot_number s) : halves(std::bit_cast<decltype(halves)>(code)), slot(s) {}
    std::uint64_t code() const noexcept { return std::bit_cast<std::uint64_t>(halves); }

    std::array<std::uint32_t, 2> halves;  // of the fingerprint, so that there is no padding
    slot_number slot;
  };
  template <class Matches>
  struct wanted {
    std::uint64_t code;
    std::uint64_t hashed;
    const Matches& matches;
  };
  struct hash {
    using is_avalanching = void;
    using is_transparent = void;
    std::size_t operator()(const ref& key) const { return static_cast<std::size_t>(hash_of(key.code())); }
    template <class Matches>
    std::size_t operator()(const wanted<Matches>& key) const {
      return static_cast<std::size_t>(key.hashed);
    }
  };
  struct equal {
    using is_transparent = void;
    template <class Matches>
    bool operator()(const wanted<Matches>& a, const ref& b) const {
      return a.code == b.code() && a.matches(b.slot);
    }
    bool operator()(const ref& a, const ref& b) const { return a.slot == b.slot; }
  };

  using refs = boost::unordered_flat_set<ref, hash, equal>;
  static constexpr std::size_t most_in_one = std::size_t{1} << 14, tables = 256;

  // Boost places a value by the upper bits of its hash, and compares the lowest eight.
  refs& refs_of(std::uint64_t hashed) noexcept {
    return many_.empty() ? few_ : many_[hashed >> 8 & (tables - 1)];
  }
  void divide();

  refs few_;
  std::vector<refs> many_;  // instead, once there were too many for one table
};
extern template class key_index<false>;
extern template class key_index<true>;

}  // namespace hearsay::detail
