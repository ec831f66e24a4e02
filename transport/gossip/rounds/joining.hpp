// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <map>
#include <span>

#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>

#include "transport/gossip/ledger/late_erasures.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/peers/seed_list.hpp"
#include "transport/gossip/roles/rules.hpp"
#include "transport/gossip/rounds/goals.hpp"

namespace hearsay::gossip {

/// Knows whether this node has got everything that its first peer had. That becomes true once, and stays
/// true. The protocol then goes on with what it knows, even if it never gets further; programs wait for
/// `catching_up`.
class joining {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::gaps& gaps;
    own_writes& written;
    late_erasures& late;
    peer_table& peers;
    const seed_list& seeds;
    const gossip::goals& goals;
  };

  explicit joining(const needs& with) : with_(with), done_(role_rules(with.options).starts_caught_up) {
    if (done_) with_.written.eras_known(true);
  }

  /// Notes the entries in which the version vector of a peer may differ from this node's.
  void on_vector(const peer& from, std::span<const version_vector::entry> theirs);
  /// True if that call would change the goal.
  bool takes_vector(const peer& from, std::span<const version_vector::entry> theirs) const {
    if (role_rules(with_.options).has_keeper && !with_.seeds.nodes().contains(from.id)) return false;
    return needs_vector(from.last_heard) || is_folded(from, theirs);
  }
  /// Drops the promises of `show` for the origins that a peer with this whole vector has folded.
  void forget_folded(const peer& by, std::span<const version_vector::entry> theirs);
  /// True if the node has to ask for a vector. A peer with the same one answers no digest.
  bool needs_vector(instant now) const;
  /// The first peer, if this node has to ask it for its vector again; see `goals::is_outdated`.
  const peer* has_new_goal() const;
  /// Looks whether the node has joined.
  void check();
  /// Notes that the node has all that a better peer had. A mirror still has to keep its promises.
  void on_other_goal();
  /// For an `options::mirror`: how many batches of this origin its program will see. The program reads
  /// nothing before the node has joined. If its keeper has brought the question (`via`), it has these
  /// batches. They then become part of the goal, and all of them count. Otherwise every write would wait
  /// while a new process copies the data.
  std::uint64_t show(const version_vector::entry& batches, replica_id via);
  /// The result of the last `check`.
  bool done() const { return done_; }

 private:
  bool is_folded(const peer& from, std::span<const version_vector::entry> theirs) const {
    return !done_ && from.id == first_peer_ && goal_.is_outdated_by(theirs);
  }
  void finish();

  const needs with_;
  replica_id first_peer_{};
  goal goal_;
  std::map<replica_id, version_vector> promised_;  // by `show`, for each keeper; until the node has joined
  bool done_;
};

}  // namespace hearsay::gossip
