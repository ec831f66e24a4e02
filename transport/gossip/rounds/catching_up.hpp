// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <map>
#include <span>
#include <vector>

#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/late_erasures.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/postponed_deltas.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

/// Knows whether this node has got everything that its first peer had. That becomes true once, and stays
/// true.
class catching_up {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::origins& origins;
    const object_table& objects;
    const gossip::gaps& gaps;
    own_writes& written;
    const postponed_deltas& postponed;
    peer_table& peers;
    late_erasures& late;
  };

  explicit catching_up(const needs& with) : with_(with), done_(role_rules(with.options).starts_caught_up) {
    if (done_) with_.written.eras_known(true);
  }

  /// Notes the entries in which the version vector of a peer may differ from this node's.
  void on_vector(const peer& from, std::span<const version_vector::entry> theirs);
  /// True if the node has to ask for a vector. A peer with the same one answers no digest.
  bool needs_vector(instant now) const;
  /// The first peer, if this node has to ask it for its vector again, since folds have replaced some entries.
  const peer* has_new_goal() const;
  /// Looks whether the node has caught up.
  void check();
  /// For an `options::mirror`: how many batches of this origin its program will see. The program reads
  /// nothing before the node has caught up. Until then, these batches become part of the goal, and all of
  /// them count. `via` is the peer that has brought the question.
  std::uint64_t show(const version_vector::entry& batches, replica_id via);
  /// The result of the last `check`.
  bool done() const { return done_; }

 private:
  const needs with_;
  replica_id first_peer_{};
  std::vector<version_vector::entry> goal_;        // what it had, and this node still lacks
  std::uint64_t folds_ = 0;                        // the sum of the origins of its folds
  std::map<replica_id, version_vector> promised_;  // by `show`, for each peer; until the node has caught up
  bool done_;
};

}  // namespace hearsay::gossip
