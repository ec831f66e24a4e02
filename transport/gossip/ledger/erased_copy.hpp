// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "transport/gossip/ledger/records.hpp"

namespace hearsay::gossip {

/// True if a client's records look like those that version 0.4 leaves of a deleted space. That version erases
/// all objects with ordinary updates, which would empty a restored space. See docs/internals/spaces.md.
bool is_erased_copy(const records::content& found);

}  // namespace hearsay::gossip
