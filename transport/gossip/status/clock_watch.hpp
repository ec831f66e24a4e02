// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/event.hpp>

#include "transport/gossip/ledger/stamp_check.hpp"
#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// Finds out whose clock is wrong when stamps are from the future, and warns that node. It owns the list of
/// peers that disagree with this node's clock.
///
/// > This node blames its own clock only if most other machines disagree with it, or most peers if there
/// are fewer than two of these.
class clock_watch {
 public:
  struct needs {
    event_list& events;
    const gossip::identity& identity;
    stamp_check& stamps;
    peer_table& peers;
    outbox& out;
  };

  explicit clock_watch(const needs& with) : with_(with) {}

  /// Warns the writers whose updates have to wait, or reports that this node's clock is behind.
  void report_clock_leads(instant now);
  /// Takes such a warning from a peer.
  void on_ahead(const peer& from, const ahead& body, instant now);
  /// Takes the wall clock of a peer, in milliseconds. Most digests have 0 in its place.
  void on_time(peer& from, std::uint64_t wall, instant now);

  /// True while this node's clock is assumed to be behind.
  bool is_behind(instant now) const { return behind_until_ > now; }
  /// True while peers are assumed to refuse this node's stamps.
  bool is_ahead(instant now) const { return refused_until_ > now; }

 private:
  /// Notes that a peer disagrees with this node's clock. Returns true if most peers have done so lately.
  bool most_disagree(std::map<replica_id, instant>& peers, replica_id by, instant now);

  const needs with_;
  std::map<replica_id, instant> ahead_, behind_;  // peers with such clocks, and until when that counts
  instant refused_until_{0}, behind_until_{0};
};

}  // namespace hearsay::gossip
