// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/ledger/set_aside.hpp>
#include <hearsay/membership/members.hpp>

namespace hearsay::gossip {

/// Finds the voters that the list of members lacks, because their clocks are so far ahead that their
/// announcements are set aside.
class hidden_members {
 public:
  /// One process for each name that is not `listed`, and has not left. Deltas that were set aside before
  /// `since` do not count, or a member that is gone would vote until its time comes.
  std::vector<replica_id> find(const set_aside_deltas& waiting, const membership::members& listed,
                               instant since, const wire::limits& limits);

 private:
  membership::members announced_;               // the join of the deltas that count
  std::pair<std::size_t, std::uint64_t> read_;  // how many these are, and the highest of their numbers
};

}  // namespace hearsay::gossip
