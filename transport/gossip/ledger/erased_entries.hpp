// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/gossip/detail/ledger/set_aside.hpp>
#include <hearsay/gossip/detail/object/untyped_object.hpp>

namespace hearsay::gossip {

/// Returns the stamps of the entries in `parts` that were erased according to the receipts that still wait.
///
/// The receipts of a copy cannot count while one of its entries waits for its time, since they also cover
/// that entry and the ones that it has replaced. But they hold for all other keys, and may be all that is
/// left of an erase.
///
/// > A receipt that waits holds for the state together with the deltas that wait before it.
causal_context erased_entries(const decoded_parts& parts, const object& type, const object_state& state,
                              const set_aside_deltas& waiting);

/// The entries of a delta that are older than any tombstone that a comparison would send.
struct late_entries {
  /// `expired` is the time of such tombstones.
  late_entries(const decoded_parts& parts, const object_state& state, timestamp expired);

  causal_context erased;     ///< the stamps of those that lose to such a tombstone, which the state still has
  bool has_new_key = false;  ///< true if the state has nothing under one of their keys
};

}  // namespace hearsay::gossip
