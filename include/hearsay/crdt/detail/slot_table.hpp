// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <new>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/boxed.hpp>

namespace hearsay::detail {

/// Numbers a slot; `no_slot` is none.
using slot_number = std::uint32_t;
inline constexpr slot_number no_slot = (std::numeric_limits<slot_number>::max)();

/// This many entries are searched one by one. A small set in a map would spend more memory on indexes than on
/// its elements.
inline constexpr slot_number few_slots = 4;

/// Whether so many slots are free that it pays to rebuild a store. That costs O(1) for each removal.
constexpr bool is_sparse(std::size_t used, std::size_t all) noexcept { return all > 1024 && used < all / 2; }

/// What a slot_table keeps on the heap. It does not name the type of the values, so all tables share its
/// code.
struct slot_blocks {
  static constexpr slot_number block = 8;  // slots

  slot_blocks() = default;
  slot_blocks(const slot_blocks&) = delete;
  slot_blocks& operator=(const slot_blocks&) = delete;
  ~slot_blocks();

  /// Makes room for the slot after the last one. Throws std::length_error if it would be `no_slot`.
  static void make_room(boxed<slot_blocks>& in, slot_number slot, std::size_t size, std::size_t alignment);

  std::vector<void*> blocks;         // of the slots after the first few
  std::vector<std::uint64_t> alive;  // a bit for each slot after the first 64
  std::align_val_t aligned{};        // of the blocks
};

/// Values in numbered slots. Nothing moves when the table grows, and the last erased slot is used again
/// first. The first `few_slots` are stored in place.
template <class T>
class slot_table {
 public:
  slot_table() = default;

  /// Every value keeps its number.
  // It delegates, so that the destructor cleans up if a copy throws.
  [[gnu::noinline]] slot_table(const slot_table& other) : slot_table() {
    for (slot_number i = 0; i < other.end(); ++i) {
      add_slot();
      if (other.alive(i)) {
        make(i, other[i]);
      } else {
        at(i).next_free = other.at(i).next_free;
      }
    }
    free_ = other.free_;
  }
  slot_table& operator=(const slot_table&) = delete;

  [[gnu::noinline]] ~slot_table() {
    for (auto i = next_alive(0); i != no_slot; i = next_alive(i + 1)) std::destroy_at(&at(i).value);
  }

  T& operator[](slot_number i) noexcept { return at(i).value; }
  const T& operator[](slot_number i) const noexcept { return at(i).value; }

  /// How many values there are.
  std::size_t size() const noexcept { return size_; }
  /// All slots that have a value are below this one.
  slot_number end() const noexcept { return used_; }

  /// Whether a slot below `end()` has a value.
  bool alive(slot_number i) const noexcept { return (alive_word(i / 64) & bit(i)) != 0; }

  /// Makes a value in a free slot. Strong exception guarantee. O(1).
  template <class... Args>
  slot_number emplace(Args&&... args) {
    if (free_ == no_slot) {
      add_slot();
      at(used_ - 1).next_free = no_slot;
      free_ = end() - 1;
    }
    const auto slot = free_, next = at(slot).next_free;
    try {
      make(slot, std::forward<Args>(args)...);
    } catch (...) {
      at(slot).next_free = next;
      throw;
    }
    free_ = next;
    return slot;
  }

  /// O(1).
  void erase(slot_number slot) noexcept {
    std::destroy_at(&at(slot).value);
    alive_word(slot / 64) &= ~bit(slot);
    --size_;
    at(slot).next_free = std::exchange(free_, slot);
  }

  /// The first slot from `from` on that has a value, or no_slot.
  slot_number next_alive(slot_number from) const noexcept {
    auto left = ~std::uint64_t{0} << from % 64;
    for (std::size_t word = from / 64; word * 64 < used_; ++word, left = ~std::uint64_t{0}) {
      const auto found = alive_word(word) & left;
      if (found != 0)
        return static_cast<slot_number>(word * 64) + static_cast<slot_number>(std::countr_zero(found));
    }
    return no_slot;
  }

  /// Heap memory in bytes.
  std::size_t heap() const noexcept {
    if (!rest_) return 0;
    return sizeof *rest_ + rest_->blocks.size() * block * sizeof(storage) +
           rest_->blocks.capacity() * sizeof(void*) + rest_->alive.capacity() * sizeof(std::uint64_t);
  }

 private:
  union storage {
    storage() noexcept {}
    ~storage() {}
    slot_number next_free;
    T value;
  };
  static constexpr slot_number block = slot_blocks::block;

  storage& at(slot_number i) noexcept {
    if (i < few_slots) return first_[i];
    return static_cast<storage*>(rest_->blocks[(i - few_slots) / block])[(i - few_slots) % block];
  }
  const storage& at(slot_number i) const noexcept { return const_cast<slot_table&>(*this).at(i); }
  std::uint64_t& alive_word(std::size_t i) noexcept { return i == 0 ? first_alive_ : rest_->alive[i - 1]; }
  std::uint64_t alive_word(std::size_t i) const noexcept {
    return const_cast<slot_table&>(*this).alive_word(i);
  }
  static constexpr std::uint64_t bit(slot_number i) noexcept { return std::uint64_t{1} << i % 64; }

  void add_slot() {
    if (used_ >= few_slots) slot_blocks::make_room(rest_, used_, sizeof(storage), alignof(storage));
    ++used_;
  }
  template <class... Args>
  void make(slot_number i, Args&&... args) {
    ::new (&at(i).value) T(std::forward<Args>(args)...);
    alive_word(i / 64) |= bit(i);
    ++size_;
  }

  boxed<slot_blocks> rest_;
  std::uint64_t first_alive_ = 0;  // a bit for each of the first 64 slots
  slot_number size_ = 0;
  slot_number used_ = 0;
  slot_number free_ = no_slot;  // the erased slots: each holds the number of the next one
  storage first_[few_slots];
};

}  // namespace hearsay::detail
