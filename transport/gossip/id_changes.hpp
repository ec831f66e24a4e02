// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <utility>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/delivery/succession.hpp"
#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/retention.hpp"
#include "transport/gossip/ledger/stamp_check.hpp"
#include "transport/gossip/rounds/rounds.hpp"

namespace hearsay::gossip {

/// Draws an id for a node; see `options::make_id`.
replica_id new_id(const options& settings, peer_table::generator& random);

/// Decides when this node needs a new replica id, and changes it. It owns the pause between two changes.
///
/// > No dot, stamp or number of a batch is used twice. A node that cannot be sure of that takes a new id.
class id_changes {
 public:
  struct needs {
    const gossip::options& options;
    peer_table::generator& random;
    event_list& events;
    gossip::identity& identity;
    const object_table& objects;
    const gossip::gaps& gaps;
    flush_queue& flushes;
    own_writes& written;
    own_batches& own;
    stamp_check& stamps;
    gossip::retention& retention;
    const peer_table& peers;
    gossip::comparison& comparison;
    gossip::rounds& rounds;
    gossip::succession& succession;
  };

  /// Calls `introduce(now)` after each change. See `loaded` for `loaded_deltas`.
  id_changes(const needs& with, std::uint64_t loaded_deltas, std::function<void(instant)> introduce)
      : with_(with), introduce_(std::move(introduce)), loaded_deltas_(loaded_deltas) {}

  /// Takes a new id if peers know later batches of this one than the node has made.
  void check_witnesses(instant now);
  /// Takes a new id if the wall clock was set back.
  void check_clock(instant now);
  /// Takes a new id if the program opens an object that may lack events of an earlier process with this id.
  void check_opened(const object_key& key, instant now);
  /// Takes a new id, and sends all objects again, since peers may have ignored any update.
  void renew(instant now);
  /// See `engine::retire`.
  void retire(instant now);

 private:
  /// True if this process continues the id of an earlier one, although this open object may lack events of
  /// it.
  bool may_reuse_dots(const object_key& key) const;
  /// Continues under a new id with stamps of the present.
  void correct_clock(instant now);
  /// Continues under a new id with the same clock.
  void rename(instant now) {
    become(replica(new_id(with_.options, with_.random), with_.identity.time().successor()), now);
  }
  void become(replica fresh, instant now);

  const needs with_;
  std::size_t witnesses_ = 0;  // at the last look
  std::function<void(instant)> introduce_;
  const std::uint64_t loaded_deltas_;  // the last `set_aside_delta::number` from the storage
  instant next_identity_{0};           // earliest next change of the replica id by `check_witnesses`
  duration identity_pause_{0};         // before that change; doubles while they go on
};

}  // namespace hearsay::gossip
