// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/object/any_value.hpp>

namespace hearsay::gossip {

/// What the earlier holders of a `ticket` have counted in one object. The deltas of this node contain these
/// counts. If its updates outlive an erasure, the counts must not. Each total takes 16 bytes.
class inherited_totals {
 public:
  /// Notes the totals of an author, before its first update. Does not change the state. O(state).
  void note(any_value& state, replica_id author);
  /// Subtracts them from the join of this node's deltas. O(deltas).
  void subtract_from(any_value& deltas) const;

 private:
  struct total {
    std::uint64_t name = 0, amount = 0;
  };

  std::vector<std::pair<replica_id, std::vector<total>>> by_author_;  // each in the order of the names
};

}  // namespace hearsay::gossip
