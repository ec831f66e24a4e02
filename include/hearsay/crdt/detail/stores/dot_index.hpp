// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/range.hpp>

namespace hearsay::detail {

/// Finds slots by dot. A chunk covers 64 counters of a replica. It has a bit for each counter that is in the
/// index, and the slots of these. A block is a sorted array of at most 256 chunks. Where most counters are in
/// the index, this takes about 5 bytes per dot.
/// A hash table would lose the order. A tree of single chunks removes more slowly, and one array for each
/// replica makes merges into gaps quadratic.
class dot_index {
 public:
  /// Adds dots that are not in the index. O(log n) for each.
  void insert(replica_id by, interval dots, slot_number slot);

  /// Removes the dots of the interval that are in the index. O(log n) plus their number.
  void erase(replica_id by, interval dots) noexcept;

  /// Calls `f(interval, slot)` for each dot of `by` in the interval, in ascending order. Stops when `f`
  /// returns false, and then returns false. O(log n) plus the number of dots.
  template <class F>
  bool for_each(replica_id by, interval within, F&& f) const {
    return for_each_chunk(by, within, [&](const chunk& each, std::uint64_t bits) {
      for (; bits != 0; bits &= bits - 1) {
        const int i = std::countr_zero(bits);
        const auto counter = each.number * 64 + static_cast<unsigned>(i);
        if (!f(interval{counter, counter}, each.targets.begin()[each.place(i)])) return false;
      }
      return true;
    });
  }

  /// The sum of keyed hashes of the dots of `by` in an interval. O(log n) plus their number divided by 64.
  hearsay::summary summary(replica_id by, interval within, const summary_key& key) const;
  /// The same for some of the counters 64 * number to 64 * number + 63. There is a bit for each.
  static hearsay::summary summary(replica_id by, std::uint64_t number, std::uint64_t bits,
                                  const summary_key& key) {
    return key(by.value, number, std::uint64_t{1}) * bits;
  }

  /// The number of dots. O(1).
  std::uint64_t dots() const noexcept { return size_; }
  /// Heap memory in bytes.
  std::size_t heap() const noexcept;

 private:
  static constexpr std::uint64_t block_size = 64 * 256;  // counters

  struct chunk {
    std::uint64_t number;                // of the counters 64 * number to 64 * number + 63
    std::uint64_t live = 0;              // bit i: counter 64 * number + i is in the index
    std::vector<slot_number> targets{};  // of these, in ascending order; or a place for each of the 64

    // The bits of those that are in an interval, which has one of these 64 counters.
    std::uint64_t bits(interval within) const noexcept {
      auto bits = live;
      if (number == within.lo / 64) bits &= ~std::uint64_t{0} << within.lo % 64;
      if (number == within.hi / 64) bits &= ~std::uint64_t{0} >> (63 - within.hi % 64);
      return bits;
    }
    // Where the slot of counter number i is, or belongs.
    std::ptrdiff_t place(int i) const noexcept {
      if (targets.size() == 64) return i;
      if (live >> i == 0) return static_cast<std::ptrdiff_t>(targets.size());
      return std::popcount(live & ((std::uint64_t{1} << i) - 1));
    }
    void insert(int i, slot_number slot);
    void erase(std::uint64_t gone) noexcept;
  };

  // The index of the first chunk whose number is not below `number`. Without gaps between the chunks, the
  // distance from the first one tells its place; with gaps, it is further to the front.
  static std::size_t seek(const std::vector<chunk>& chunks, std::uint64_t number) noexcept;

  // Calls `f(chunk, bits)` for each chunk that has dots of `by` in the interval, until it returns false.
  template <class F>
  bool for_each_chunk(replica_id by, interval within, F&& f) const {
    const dot last{by, within.hi / block_size};
    for (auto block = blocks_.lower_bound({by, within.lo / block_size});
         block != blocks_.end() && block->first <= last; ++block) {
      const auto& chunks = block->second;
      for (auto i = seek(chunks, within.lo / 64); i < chunks.size() && chunks[i].number <= within.hi / 64;
           ++i) {
        if (const auto bits = chunks[i].bits(within); bits != 0 && !f(chunks[i], bits)) return false;
      }
    }
    return true;
  }

  std::map<dot, std::vector<chunk>> blocks_;  // by replica and counter / block_size
  std::uint64_t size_ = 0;
  // The block of the last insertion, or null. Most insertions continue there.
  struct last_block {
    last_block() = default;
    last_block(const last_block&) noexcept {}
    last_block(last_block&& other) noexcept { other.at = nullptr; }
    last_block& operator=(const last_block&) noexcept { return at = nullptr, *this; }
    last_block& operator=(last_block&& other) noexcept { return at = other.at = nullptr, *this; }
    ~last_block() = default;
    std::pair<const dot, std::vector<chunk>>* at = nullptr;
  } last_;
};

}  // namespace hearsay::detail
