// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/log_reader.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/recorder.hpp"
#include "transport/gossip/ledger/ticket_pool.hpp"
#include "transport/gossip/ledger/write_notes.hpp"

namespace hearsay::gossip {

/// Finds the writes of this node that outlive an erasure: those that it made after the erasure, but before it
/// learned of it. It owns the `offline_writes` of earlier processes.
///
/// > Each such write is sent again in the new era, or the event `updates_lost` reports it.
class surviving_writes {
 public:
  struct needs {
    const gossip::options& options;
    event_list& events;
    const gossip::identity& identity;
    const batch_log& log;
    object_table& objects;
    std::optional<gossip::recorder>& recorder;
    own_writes& written;
    const write_notes& notes;
    own_batches& own;
    const log_reader& logged;
    const ticket_pool& tickets;
  };

  explicit surviving_writes(const needs& with) : with_(with) {}

  /// Call it for an object that an erasure ends, with the new era. Returns the updates that an open object
  /// has to keep, if there are any. Those of an unopened object wait for `take`.
  std::optional<own_updates> outliving(const object_key& key, const object_table::entry& of,
                                       std::uint64_t era);
  /// Removes and returns the writes that have to be sent again, object by object.
  std::vector<std::vector<object_delta>> take() { return std::exchange(to_repeat_, {}); }
  /// True if writes may have to outlive an erasure without the log, which a restart or later writes empty.
  /// The node then has to learn their eras before it merges a batch.
  bool needs_eras(instant now);

  /// Takes over the writes of earlier processes. Some may wait for `take` then.
  void restore(offline_writes saved);
  /// Forgets those that concern a name, because this node erases it.
  void forget(const std::string& name) { offline_.forget(name); }

 private:
  void report_lost(const object_key& key, std::uint64_t era, const std::string& reason);
  void repeat(const object_key& key, std::vector<bytes> deltas);
  bool repeat_offline(const object_key& key, std::uint64_t era);

  const needs with_;
  std::vector<std::vector<object_delta>> to_repeat_;
  offline_writes offline_;
};

}  // namespace hearsay::gossip
