// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include <hearsay/gossip/detail/peers/peers.hpp>

#include "transport/gossip/delivery/group.hpp"
#include "transport/gossip/delivery/holders.hpp"
#include "transport/gossip/peers/seed_list.hpp"
#include "transport/gossip/rounds/joining.hpp"

namespace hearsay::gossip {

/// Tells `sync` and `leave` which members there are, also while the list of members lacks some, because this
/// node is new or has a wrong clock. It has no state. All functions but `are_known` need a `group`.
class member_view {
 public:
  struct needs {
    const postponed_deltas& postponed;
    peer_table& peers;
    const seed_list& seeds;
    const gossip::standings& standings;
    const gossip::joining& joining;
    const gossip::holders& holders;
    const std::unique_ptr<gossip::group>& group;
  };

  explicit member_view(const needs& with) : with_(with) {}

  /// See `engine::knows_members`.
  bool are_known() const;
  /// True if the list of members may be empty only because the clock of this node is behind those of the
  /// others.
  bool is_blind() const;
  /// The other members. If this node is blind, they are not in the list.
  std::vector<replica_id> others() const;
  /// True if this node counts in a majority.
  bool has_vote() const;
  /// True for a member whose copy counts neither in a majority nor for `leave`.
  bool is_transient(replica_id who) const;
  /// The number of voters that there may be, whatever the list says.
  std::size_t least_voters() const;

 private:
  std::vector<replica_id> unlisted() const;

  const needs with_;
};

}  // namespace hearsay::gossip
