// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/node/node.hpp>

namespace hearsay::detail {

/// The scope of a `node::sync` that hearsay makes by itself, as before a fork. It waits for everything, but
/// leaves a `gossip::discarded_error` to the next wait of the program. For one copy, it works like
/// `node::sync()`. No release promises it.
inline constexpr sync_scope internal_sync{127};

}  // namespace hearsay::detail
