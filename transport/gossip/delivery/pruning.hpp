// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <set>

#include <hearsay/gossip/options.hpp>
#include <hearsay/membership/members.hpp>

namespace hearsay::gossip {

/// Decides when the list of members may drop the processes that have left or were replaced. It owns what the
/// list no longer shows of them. docs/internals/churn.md describes the steps.
///
/// In all functions, a member is *established* if it has started at the time `established`, or earlier.
class pruning {
 public:
  /// The list keeps fewer processes that have ended until `forget_after` has passed.
  static constexpr std::size_t least_ended = 32;
  /// The age at which a member is established.
  static constexpr duration established_after = std::chrono::minutes(5);

  /// Stamps of the processes that the list could drop.
  struct stamps {
    timestamp enough;  ///< a horizon is worth its cost from here on
    timestamp renew;   ///< a live member renews its own stamps unless they are later
    timestamp last;    ///< this horizon passes all of the processes
  };

  /// Returns nothing unless the list is to be pruned. O(n log n).
  std::optional<stamps> due(const membership::members& list, timestamp established) const;

  /// True if a member has left, but another node has pruned the list without knowing that, and so has renewed
  /// it as dead. This node then repeats that the member has left, or pruning would undo a `leave` or a
  /// `forget`.
  bool is_revived(const membership::members& list, replica_id who) const;

  /// Notes that the entry of a member has changed.
  void observe(const membership::members& list, replica_id who, timestamp established);

  /// Forgets the members that the list has dropped.
  void sweep(const membership::members& list);

 private:
  bool has_majority(const membership::members& list, timestamp established) const;

  std::set<replica_id> brief_;  // listed members that have died before they were established
  std::set<replica_id> left_;   // listed members that have left
};

}  // namespace hearsay::gossip
