// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/unbatched_changes.hpp"

#include <cstddef>

namespace hearsay::gossip {

std::uint64_t unbatched_changes::calm_since(std::uint64_t strays) const {
  std::uint64_t groups = 0;
  for (std::size_t i = 0; i < last_in_group_.size(); ++i)
    groups |= std::uint64_t{last_in_group_[i] < strays} << i;
  return groups;
}

}  // namespace hearsay::gossip
