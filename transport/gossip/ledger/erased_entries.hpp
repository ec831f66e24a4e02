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

}  // namespace hearsay::gossip
