// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>

#include <hearsay/gossip/copy_count.hpp>

#include "transport/node/runner.hpp"

/// The waits of a node for copies of its files.
namespace hearsay::transport {

/// No frame says that a peer has finished a file, so a thread that waits asks again after this time.
inline constexpr gossip::duration file_question_pause = std::chrono::milliseconds(50);

/// One wait for copies of files.
struct file_census {
  std::deque<file_id> left;                                ///< the files that lack copies
  std::function<bool(const file_holders::tally&)> enough;  ///< judges one of them
  gossip::instant since{0};                                ///< earlier answers do not count
};

/// Waits until a member that stays has each file whose bytes are here, as long as they make progress. Returns
/// whether that is so, or no member stays.
bool hand_over_files(runner& here);

/// Asks the members until `end` at the latest. Returns the number of files here that none is known to have.
std::size_t files_only_here(runner& here, gossip::instant end);

/// Asks for the files of a `node::sync` that wants so many `copies`, and removes those that have them.
/// Returns how many other members have all the rest. For the node's thread.
std::size_t sync_files(file_service& files, file_census& of, const gossip::engine& engine, std::size_t copies,
                       const gossip::copy_count& count);

}  // namespace hearsay::transport
