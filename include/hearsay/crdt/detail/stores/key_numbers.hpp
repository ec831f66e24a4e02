// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include <array>
#include <cstddef>

#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>

namespace hearsay::detail {

/// Numbers the keys of a map, from 1, in the order in which an encoding meets them. The memory depends on the
/// number of these keys, and not on the size of the map, of which a delta has only a few.
class key_numbers {
 public:
  /// The number of the key in a slot. A new key gets the next one.
  std::size_t of(slot_number slot) {
    for (slot_number i = 0; i < few_slots; ++i) {
      if (i == size_) first_[size_++] = slot;
      if (first_[i] == slot) return i + std::size_t{1};
    }
    return of_later(slot);
  }

 private:
  std::size_t of_later(slot_number slot);

  slot_number size_ = 0;
  std::array<slot_number, few_slots> first_{};
  boxed<boost::unordered_flat_map<slot_number, slot_number>> later_;
};

}  // namespace hearsay::detail
