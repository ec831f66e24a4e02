// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/delta_intake.hpp"
#include "transport/gossip/ledger/direct_writes.hpp"
#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/merger.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/postponed_deltas.hpp"
#include "transport/gossip/ledger/recorder.hpp"
#include "transport/gossip/ledger/trains.hpp"

namespace hearsay::gossip {

/// Takes the batches of other nodes: checks their order, collects trains, and merges, saves and logs them. It
/// keeps no state.
///
/// > The version vector advances by whole trains, except where the event `partial_copy` says so. It also
/// > advances if an object cannot merge its delta, or one stamp from the future would silence its writer.
class batch_intake {
 public:
  struct needs {
    const gossip::options& options;
    counters& stats;
    event_list& events;
    const gossip::identity& identity;
    unfinished_trains& trains;
    gossip::origins& origins;
    const object_table& objects;
    std::optional<gossip::recorder>& recorder;
    own_writes& written;
    const flush_queue& flushes;
    own_batches& own;
    const postponed_deltas& postponed;
    gossip::merger& merger;
    delta_intake& deltas;
    direct_writes& direct;
  };

  explicit batch_intake(const needs& with) : with_(with) {}

  /// The result of `add`.
  enum class outcome : std::uint8_t {
    added,       ///< this node has the batch now
    known,       ///< this node had the batch already
    gap,         ///< the batch before it is missing
    no_room,     ///< its origin is new, and the version vector has `max_origins` entries; or its train has to
                 ///< wait
    unreadable,  ///< the batch cannot be decoded
  };

  /// Adds a batch that `sender` has sent. The batches of a train take effect with the last one. A batch that
  /// cannot be decoded counts as empty if its origin sent it. Another sender may have damaged it, so this
  /// node waits for a copy from elsewhere.
  outcome add(replica_id origin, std::uint64_t sequence, bytes body, replica_id sender, instant now);
  /// Continues merges, and gives up trains, when that is due.
  void retry(instant now);
  /// When `retry` must be called next.
  instant next_retry() const { return std::min(with_.postponed.next_retry(), with_.trains.next()); }

 private:
  /// Merges, saves and logs the next batches of an origin.
  outcome add_whole(train whole, instant now);
  void commit(train whole, instant now);
  void commit_part(train part, const char* why, instant now);

  const needs with_;
};

}  // namespace hearsay::gossip
