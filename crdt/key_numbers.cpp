// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt/detail/stores/key_numbers.hpp>

namespace hearsay::detail {

std::size_t key_numbers::of_later(slot_number slot) {
  const auto [at, added] = later_.make().try_emplace(slot, size_ + 1);
  if (added) ++size_;
  return at->second;
}

}  // namespace hearsay::detail
