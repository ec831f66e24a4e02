// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/postponed_deltas.hpp"

namespace hearsay::gossip {

/// What a peer had when it showed its version vector. A peer that is being written to is always a little
/// ahead, so later vectors usually do not count.
struct goal {
  explicit goal(std::span<const version_vector::entry> theirs = {});

  /// True if a later vector of that peer has to replace this goal, because it may have folded an entry.
  bool is_outdated_by(std::span<const version_vector::entry> theirs) const;

  std::vector<version_vector::entry> lacking;
  std::uint64_t folds;  ///< the sum of the origins of its folds
};

/// Compares goals with what the objects of this node show.
class goals {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::origins& origins;
    const object_table& objects;
    const postponed_deltas& postponed;
  };

  explicit goals(const needs& with) : with_(with) {}

  /// Removes what has arrived. Returns true if that is all, and the objects have refused nothing.
  bool reach(goal& wanted) const;
  /// True if this node has to ask the peer for its vector again, since folds have replaced some entries.
  bool is_outdated(const goal& wanted) const;
  /// True if this node has the same version vector, and shows all its batches.
  bool is_own(std::span<const version_vector::entry> vector) const;
  /// How many batches of an origin a reader sees.
  std::uint64_t visible(replica_id origin) const;

 private:
  const needs with_;
};

}  // namespace hearsay::gossip
