// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/discards.hpp"
#include "transport/gossip/ledger/erasure.hpp"
#include "transport/gossip/ledger/log_reader.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/recorder.hpp"
#include "transport/gossip/ledger/ticket_pool.hpp"

namespace hearsay::gossip {

/// Decides about the writes of this node when it learns that another node has erased their object. The writes
/// of a process outlive the erasure if it has opened the object later, and the erasure has seen none of them.
///
/// > A write that the erasure has not seen is sent again in the new era, or is among the `discards`.
class surviving_writes {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const gossip::origins& origins;
    object_table& objects;
    const flush_queue& flushes;
    own_writes& written;
    gossip::discards& discards;
    own_batches& own;
    const log_reader& logged;
    const ticket_pool& tickets;
  };

  explicit surviving_writes(const needs& with) : with_(with) {}

  /// True if an erasure of this node has failed, because another one that had not seen it begins a later era,
  /// and that era has older content.
  bool overrules(const std::string& name, std::uint64_t era, const erasure& cause) const;
  /// True if this process has erased the name since then, and only a wrong clock makes that era the later
  /// one.
  bool has_erased_after(const object_key& key, const erasure& cause) const;
  /// Call it for each key that such an erasure ends. Returns what an open object has to keep. All other
  /// writes that outlive the erasure wait for `take`.
  own_updates outliving(const object_key& key, const object_table::entry& of, std::uint64_t era,
                        const erasure& cause, bool overruled);
  /// Removes and returns the writes that have to be sent again, object by object.
  std::vector<std::vector<object_delta>> take() { return std::exchange(to_repeat_, {}); }
  bool has_repeats() const { return !to_repeat_.empty(); }
  /// True if the node has writes whose eras it should learn before it merges a batch. Otherwise, erased
  /// content would mix with them, and could push them out of the log.
  bool needs_eras(instant now);

  /// Takes over the writes of earlier processes. Some may wait for `take` then.
  void restore(const records::content& found, std::map<object_key, own_writes::to_object> written);
  /// Notes that a peer is older than version 0.4, and uses its dots again after an erasure.
  void on_old_peer() { reused_dots_ = true; }

 private:
  struct sight {  // how much of a run an erasure has seen
    bool some, all;
  };

  std::uint64_t clock_lead() const;
  sight sight_of(const records::run& writes, const erasure& cause) const;
  bool is_later(std::uint64_t time, const erasure& cause) const;
  bool is_in_cluster_of(const erasure& adoption) const;
  bool collect(const object_key& key, own_writes::to_object& mine, const erasure& cause,
               own_updates& into) const;
  void repeat(const object_key& key, std::vector<bytes> deltas);

  const needs with_;
  std::vector<std::vector<object_delta>> to_repeat_;
  std::map<replica_id, records::offline_process> offline_;
  const std::uint64_t started_ = with_.identity.wall();
  std::set<replica_id> stored_origins_;  // in the version vector of the earlier processes
  bool has_own_objects_ = false;         // of these; see `object_table::entry::own_since`
  bool reused_dots_ = false;
};

}  // namespace hearsay::gossip
