// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>

#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/event.hpp>

#include "transport/gossip/ledger/erased_names.hpp"
#include "transport/gossip/ledger/late_erasures.hpp"
#include "transport/gossip/ledger/merger.hpp"
#include "transport/gossip/ledger/opener.hpp"
#include "transport/gossip/ledger/postponed_deltas.hpp"
#include "transport/gossip/ledger/stamp_check.hpp"
#include "transport/gossip/ledger/unbatched_changes.hpp"

namespace hearsay::gossip {

/// The only way for a delta from outside into an object. It owns the deltas that have overtaken an erasure.
///
/// > Each delta of a batch is merged, set aside, or noted in the `gaps`, unless its object was erased.
class delta_intake {
 public:
  struct needs {
    const gossip::options& options;
    counters& stats;
    event_list& events;
    object_table& objects;
    gossip::gaps& gaps;
    unbatched_changes& unbatched;
    stamp_check& stamps;
    postponed_deltas& postponed;
    gossip::merger& merger;
    unused_objects& unused;
    erased_names& erased;
    gossip::opener& opener;
    late_erasures& late;
    own_writes& written;
  };

  explicit delta_intake(const needs& with) : with_(with) {}

  /// Where a delta comes from.
  enum class source : std::uint8_t {
    peer,     ///< a batch of another node
    log,      ///< such a batch, after the delta was refused
    storage,  ///< a batch that an earlier process has accepted; no limit applies
    own,      ///< a batch of this node; no limit applies
    copy,     ///< a peer's copy, after which this node will claim more batches
    check,    ///< any other copy; stamps in the future are left out, since the node has or gets their batches
    server,   ///< such a copy, for a reader whose server has the same batches
  };
  /// What became of a delta.
  struct taken {
    bool news = false;                   ///< the object has changed, or the delta was set aside
    bool busy = false;                   ///< the program uses the object, and the caller keeps the copy
    std::optional<gap_cause> refused{};  ///< why the delta is neither merged nor set aside
  };

  /// Merges a delta, sets it aside, or refuses it. `batch` is the origin and the sequence of its batch, which
  /// a refusal adds to the `gaps`, or (0, 0) for a copy. A `snapshot` of an unopened object replaces the
  /// deltas that it contains.
  taken take(const object_key& key, delta_parts& parts, dot batch, source from, instant now,
             const snapshot_source* snapshot = nullptr);
  /// The same after following the era and the name of the type in a batch. `rest` are the later deltas of
  /// that batch or train.
  taken apply(whole_delta delta, dot batch, source from, instant now, std::span<whole_delta> rest = {});
  /// The deltas that wait for this erasure. They are valid until the next call of another function.
  std::vector<const whole_delta*> waiting_for(const object_key& erased) const;
  /// Returns true if these deltas have overtaken an erasure. Their object then waits for it.
  bool await_erasures(std::span<const whole_delta> deltas, instant now);
  /// Merges the deltas whose erasure has arrived.
  void take_early(instant now);

 private:
  struct early_deltas {
    std::vector<std::pair<whole_delta, dot>> all;
    causal_context batches;
    std::size_t size = 0;
  };

  void keep_early(whole_delta delta, dot batch, instant now);
  bool is_early(const object_key& key, instant now);

  const needs with_;
  std::map<object_key, early_deltas> early_;  // by the object that waits for the erasure
  std::size_t early_bytes_ = 0;
};

}  // namespace hearsay::gossip
