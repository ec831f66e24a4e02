// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/ledger/set_aside.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/membership/members.hpp>

namespace hearsay::gossip {

/// Finds the voters that the list of members lacks, because their clocks are so far ahead that their
/// announcements are set aside.
class hidden_members {
 public:
  struct voter {
    replica_id id;
    std::string name;
    timestamp stamp;  ///< of its last announcement
    instant heard;    ///< its last frame, or when this process last set a delta about it aside
  };

  /// One process for each name that has not left, and that no `listed` one has replaced. Call it regularly.
  std::vector<voter> find(const set_aside_deltas& waiting, const membership::members& listed,
                          peer_table& peers, const wire::limits& limits, instant now);

 private:
  struct record {
    instant set_aside = instant::min();
    instant last_frame = instant::min();
    instant namesake = instant::min();  // when the list last showed a live process of its name
  };

  void read(const set_aside_delta& delta, const wire::limits& limits);

  membership::members announced_;  // the join of the deltas that wait for their time
  std::map<replica_id, record> all_;
  std::pair<std::size_t, std::uint64_t> read_;  // how many deltas these are, and the highest of their numbers
};

}  // namespace hearsay::gossip
