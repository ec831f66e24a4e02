// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>

#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/recorder.hpp"

namespace hearsay::gossip {

/// Replaces entries of the version vector by one entry, a *fold*, whose origin is their hash. It owns the
/// lists of the latest folds. docs/internals/churn.md has the reasons.
///
/// > A node has the entry of a fold only if it has all batches in its list. An object that lacks one of these
/// > batches lacks the fold.
///
/// A node does not know for long which fold has replaced an origin. So it assumes the worst: an object that
/// lacks one fold lacks all later ones, and the origins that return from them. Otherwise the node would
/// confirm updates that it has refused.
class folds {
 public:
  struct needs {
    counters& stats;
    gossip::origins& origins;
    const version_vector& versions;
    gossip::gaps& gaps;
    std::optional<gossip::recorder>& recorder;
  };
  using list = std::vector<version_vector::entry>;

  explicit folds(const needs& with) : with_(with) {}

  /// Adds the fold of these entries to the vector, and saves it. The node must have reached all of them.
  /// Without `replace`, they stay in the vector.
  void add(list entries, bool replace, instant now);

  /// The same for a fold from the storage. Does nothing if the node lacks some of its batches.
  void restore(list entries, instant now);

  /// Folds entries for which the folds in the vector stand already.
  void cover(std::span<const version_vector::entry> entries, instant now);

  /// Notes that a folded origin has returned to the vector.
  void on_unfolded(const version_vector::entry& last, instant now);

  /// The list of a fold, or null if the node has got it in a comparison or long ago.
  const list* find(replica_id fold) const;

  /// Forgets old folded entries; see `origins::forget_folded`.
  void forget_old(instant now);

 private:
  void replace_entries(std::span<const version_vector::entry> entries, instant now);
  void enter(list entries, bool replace, instant now);
  causal_context all_folds() const { return version_vector::batches(with_.versions.folds()); }

  const needs with_;
  std::map<replica_id, list> lists_;
};

}  // namespace hearsay::gossip
