// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/rounds/rounds.hpp"

namespace hearsay::gossip {

/// Tells the peers that only dial out of each change.
///
/// Rounds rely on each node passing an update on to a few others. Peers that only dial out cannot reach each
/// other, so the node to which they are connected sends a digest to every one of them. A leaf with three hubs
/// thus gets three digests. If only the first hub sent one, updates would be late while that hub is failing.
///
/// A server sends its clients small batches in place of the digest, and so does a keeper for its mirrors.
class pushes {
 public:
  struct needs {
    const gossip::options& options;
    const version_vector& versions;
    peer_table& peers;
    gossip::rounds& rounds;
    batch_sender& sender;
  };

  /// The most digests in the time `options::round_min`.
  static constexpr std::size_t most_at_once = 100;

  explicit pushes(const needs& with) : with_(with) {}

  /// Tells a peer of the latest change at once, because another node waits until it has that.
  void hurry(peer& to, instant now);
  /// Sends the digests that are due.
  void tick(instant now);
  /// When `tick` must be called next. A change of the version vector makes it earlier.
  instant next() const { return std::min(next_push(), recheck_at_); }

 private:
  instant next_push() const;
  void recheck(instant now);

  const needs with_;
  std::uint64_t done_ = 0;  // the hash of the last version vector that all of them were told
  version_vector told_;     // that vector, if some of them take batches
  replica_id last_{};       // the peer that was told last
  instant earliest_{0};
  instant recheck_at_ = instant::max();
};

}  // namespace hearsay::gossip
