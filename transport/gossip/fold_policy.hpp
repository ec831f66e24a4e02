// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>

#include "transport/gossip/delivery/group.hpp"
#include "transport/gossip/ledger/folds.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/rounds/fold_gossip.hpp"

namespace hearsay::gossip {

/// Chooses the origins that this node folds. It owns the times since which they have been idle.
///
/// > Any choice is safe. A bad one costs traffic: a live origin returns to all vectors with its next batch.
class fold_policy {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const version_vector& versions;
    const object_table& objects;
    gossip::folds& folds;
    const own_writes& written;
    peer_table& peers;
    const fold_gossip& spread;
    const std::unique_ptr<gossip::group>& group;
  };

  /// A node folds the origins that have ended when there are so many.
  static constexpr std::size_t least_ended = 32;
  /// It waits for so many origins of which it does not know that, and which have been idle for `long_idle`.
  static constexpr std::size_t least_unknown = 1024;
  static constexpr duration long_idle = std::chrono::minutes(10);

  explicit fold_policy(const needs& with) : with_(with) {}

  /// Notes that an origin has sent its own batches, so that this node will notice its end.
  void met(replica_id origin) { seen_[origin].was_peer = true; }

  /// True if the vector is large enough for a fold to be likely.
  bool is_large() const { return with_.versions.entries().size() >= enough(); }

  /// True if it is half full. Then any origin is folded that is no peer.
  bool is_crowded() const { return with_.versions.entries().size() >= with_.options.max_origins / 2; }

  /// Makes a fold if one is due. `alone` is true if this node expects no peer. O(origins log origins).
  void fold_due(bool alone, instant now);

 private:
  struct history {
    std::uint64_t sequence = 0;
    instant since{0};  // when this node first saw that sequence
    bool was_peer = false;
  };
  enum class life : std::uint8_t { running, ended, unknown };

  std::size_t enough() const;
  life life_of(replica_id origin, const history& seen) const;
  causal_context unsettled() const;

  const needs with_;
  std::map<replica_id, history> seen_;
};

}  // namespace hearsay::gossip
