// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/postponed_deltas.hpp"
#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// Decides when, and with which peer, this node repairs and compacts the objects that it has not opened.
///
/// Without their types, the node can only collect deltas. When these fill half their room, a `comparison`
/// fetches the state of a peer that has opened the object, and this *snapshot* replaces deltas.
///
/// > A snapshot replaces only deltas that its peer is known to have merged.
///
/// The peer's version vector proves that for the delta of a batch. It proves nothing for an earlier snapshot,
/// or for an origin that was folded. So the node first asks the peer to fetch and merge such deltas.
class compaction {
 public:
  struct needs {
    const gossip::options& options;
    peer_table::generator& random;
    const version_vector& versions;
    object_table& objects;
    const gossip::gaps& gaps;
    postponed_deltas& postponed;
    peer_table& peers;
    outbox& out;
  };

  /// Objects to compare with a peer.
  struct job {
    replica_id peer;                  ///< the peer
    std::vector<object_key> objects;  ///< their names fit into a quarter of a frame
  };

  explicit compaction(const needs& with) : with_(with) {}

  /// When `take_job` must be called next.
  instant next() const;
  /// The comparison that should begin now, if there is one.
  std::optional<job> take_job(instant now);
  /// Notes the end of such a comparison. `wasted` bytes were fetched, and found no room.
  void finished(std::size_t wasted, instant now);
  /// Processes a peer's answer that it has merged the deltas.
  void on_merged(const peer& from, const offer& answer, instant now);
  /// Notes a new peer. It may be the first one that knows the type, and may not stay for long.
  void on_new_peer(instant now);

 private:
  struct request {
    replica_id peer;
    std::uint32_t number;
    std::uint64_t last_delta;  // see `set_aside_delta::number`
  };

  std::vector<object_key> choose_objects() const;
  const peer* choose_peer(const object_key& key, instant now) const;
  bool ask_to_merge(const peer& to, const std::vector<object_key>& objects);

  const needs with_;
  std::optional<request> asked_;
  replica_id chosen_{};  // the peer for the next job, which was asked to merge
  instant next_{0};
  instant rest_until_{0};                           // after bytes were wasted
  duration pause_{0};                               // doubles while jobs do not help
  std::size_t bytes_before_ = 0, gaps_before_ = 0;  // the last job
};

}  // namespace hearsay::gossip
