// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <bit>
#include <cstddef>
#include <new>
#include <stdexcept>

#include <hearsay/crdt/detail/slot_table.hpp>

namespace hearsay::detail {
namespace {

// How many blocks are allocated at once, from this one on: an eighth of the table at most. On all threads but
// the first, glibc makes a system call for each small allocation that needs a new page.
std::size_t blocks_together(std::size_t first) noexcept {
  return std::clamp<std::size_t>(std::bit_floor(first) / 8, 1, 128);
}

bool is_special(std::align_val_t alignment) {
  return alignment > std::align_val_t{__STDCPP_DEFAULT_NEW_ALIGNMENT__};
}

}  // namespace

slot_blocks::~slot_blocks() {
  for (std::size_t i = 0; i < blocks.size(); i += blocks_together(i)) {
    if (is_special(aligned)) {  // with `?:`, Clang 14 makes both calls
      ::operator delete(blocks[i], aligned);
    } else {
      ::operator delete(blocks[i]);
    }
  }
}

void slot_blocks::make_room(boxed<slot_blocks>& in, slot_number slot, std::size_t size,
                            std::size_t alignment) {
  if (slot == no_slot) throw std::length_error("hearsay: more than 2^32 - 1 items in one state");
  slot_blocks& all = in.make();
  if (slot % 64 == 0) all.alive.resize(slot / 64);
  if ((slot - few_slots) / block < all.blocks.size()) return;
  const std::size_t count = blocks_together(all.blocks.size());
  all.blocks.reserve(std::bit_ceil(all.blocks.size() + count));
  all.aligned = std::align_val_t{alignment};
  const std::size_t bytes = count * block * size;
  auto* const made = static_cast<std::byte*>(is_special(all.aligned) ? ::operator new(bytes, all.aligned)
                                                                     : ::operator new(bytes));
  for (std::size_t i = 0; i < count; ++i) all.blocks.push_back(made + i * block * size);
}

}  // namespace hearsay::detail
