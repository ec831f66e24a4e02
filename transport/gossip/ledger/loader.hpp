// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>

#include "transport/gossip/ledger/ledger.hpp"

namespace hearsay::gossip {

/// What a storage had for the parts of an engine outside of its ledger.
struct loaded {
  saved_contacts contacts{};  ///< see `durability::save_contacts`
  std::uint64_t deltas = 0;   ///< the last `set_aside_delta::number` from the storage
};

/// Reads the state that an earlier process has left in `options::storage` into a new ledger. Its batches are
/// relayed like those of other origins. Does nothing without a storage. If the node has the id of that
/// process, pass `new_id`: it continues under this id if it can, and otherwise takes a new one.
loaded load(ledger& into, instant now, const std::function<replica_id()>& new_id = {});

}  // namespace hearsay::gossip
