// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>

#include <hearsay/gossip/detail/ledger/object_table.hpp>

namespace hearsay::gossip {

/// A hash of all objects and their states. See `object_state::hash`. Returns nothing while an object is
/// unopened, in use or waiting for a flush. A delta that waits for its time is left out. O(writers, and the
/// states that changed since the last call).
std::optional<std::uint64_t> hash_of_all(const object_table& objects, const cutoffs& expired);

/// Does a part of the work for `hash_of_all`, which then takes a moment. Returns `changed` if an object is in
/// use.
object_state::progress prepare_hash_of_all(const object_table& objects, const cutoffs& expired);

}  // namespace hearsay::gossip
