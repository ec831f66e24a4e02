// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <deque>
#include <functional>

#include "transport/node/runner.hpp"

/// The waits of an operator's commands for a majority, as `engine::count_all_voters` counts it. The node has
/// members or a server. Both functions throw `gossip::storage_error` if its disk fails.
namespace hearsay::transport {

/// Asks the members anew, and waits at most `patience` for the answers of a majority.
gossip::copy_count reach_majority(runner& here, gossip::duration patience);

/// Waits until a majority has all earlier updates, and the bytes of these `files`. Returns false after
/// `patience` without progress, or when the wait `is_abandoned`.
bool deliver_to_majority(runner& here, std::deque<file_id> files, gossip::duration patience,
                         const std::function<bool()>& is_abandoned);

}  // namespace hearsay::transport
