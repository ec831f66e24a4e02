// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <vector>

#include <hearsay/gossip/churn.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>

#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/ledger/folds.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// Sends folds to peers, and takes theirs. It owns the folds that wait for their batches, and knows whether
/// an older node takes part.
///
/// > While an older node takes part, no entry leaves the vector. That node would offer its batches for ever.
class fold_gossip {
 public:
  struct needs {
    const gossip::options& options;
    gossip::origins& origins;
    const version_vector& versions;
    const gossip::gaps& gaps;
    gossip::folds& folds;
    peer_table& peers;
    outbox& out;
    gossip::comparison& comparison;
  };

  /// The neighbour of an older node asks the other nodes to keep all entries for this time.
  static constexpr duration hold_time = std::chrono::hours(1);
  /// A node compares its objects if the batches of a fold do not arrive within this time.
  static constexpr duration patience = std::chrono::seconds(5);

  explicit fold_gossip(const needs& with) : with_(with) {}

  /// The most entries in a frame.
  std::size_t most_entries() const;

  /// True while an older node takes part. O(peers).
  bool is_held(instant now) const { return held_for(now) > duration{0}; }

  /// Sends the list of a fold that a peer lacks. Returns false if the peer has to compare its objects.
  bool send_list(const peer& to, replica_id fold);

  /// Tells a peer that the folds of this node stand for these entries, if there are any.
  void send_cover(const peer& to, folds::list entries);

  /// The entries that this node has folded, of the origins that a peer still lists.
  folds::list folded_among(std::span<const version_vector::entry> theirs) const;

  /// Looks for folded origins in the version vector of a peer. The peer has to fold them, too, or else this
  /// node has to restore them.
  void on_vector(const peer& from, std::span<const version_vector::entry> theirs, instant now);

  /// Takes a fold. Returns the batches that this node has to request. Throws `decode_error`.
  folds::list on_fold(const peer& from, fold body, instant now);

  /// Takes the answer of a peer that keeps all entries.
  void on_unfold(const unfold& body, instant now);

  /// Adds the folds whose batches have arrived.
  void tick(instant now);

  /// When `tick` must be called next, unless a frame arrives.
  instant next() const;

  /// Calls `folds::forget_old`, unless a comparison still needs the entries.
  void forget_old(instant now) const;

 private:
  struct waiting {
    folds::list entries;
    replica_id from;
    instant until;
  };

  duration held_for(instant now) const;
  bool must_wait() const;
  void send(const peer& to, fold body);
  /// Returns true if the fold has got further.
  bool proceed(replica_id name, waiting& fold, instant now);

  const needs with_;
  std::map<replica_id, waiting> waiting_;  // with at most `max_origins` entries, and one more list
  instant held_until_{0};
};

}  // namespace hearsay::gossip
