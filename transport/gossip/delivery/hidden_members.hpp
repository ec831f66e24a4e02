// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/ledger/set_aside.hpp>
#include <hearsay/membership/members.hpp>

namespace hearsay::gossip {

/// Finds the voters that the list of members lacks, because their clocks are so far ahead that their
/// announcements are set aside.
class hidden_members {
 public:
  struct voter {
    replica_id id;
    timestamp stamp;  ///< of its last announcement
    instant heard;    ///< its last frame, or when this process last set a delta about it aside
  };

  /// One process for each name that has not left, and that no `listed` one has replaced.
  std::vector<voter> find(const set_aside_deltas& waiting, const membership::members& listed,
                          const wire::limits& limits);
  /// Notes a frame of one of them.
  void on_heard(replica_id who, instant when) { all_.at(who).heard = std::max(all_.at(who).heard, when); }

 private:
  struct record {
    instant heard = instant::min();
    bool is_replaced = false;  // the list forgets its successor a day after that has left
  };

  void read(const set_aside_delta& delta, const wire::limits& limits);

  membership::members announced_;  // the join of the deltas that wait for their time
  std::map<replica_id, record> all_;
  std::pair<std::size_t, std::uint64_t> read_;  // how many deltas these are, and the highest of their numbers
};

}  // namespace hearsay::gossip
