// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <string_view>

namespace hearsay {
class node;
}

namespace hearsay::detail {

/// What follows from the role of a node. Bindings and programs read it here, and not from the options.
struct role_traits {
  std::string_view source = "seed";   ///< what messages call the peer from which a new node gets its data
  std::size_t copies_to_survive = 1;  ///< with so many copies, updates outlive the process
  std::size_t copies_for_child = 0;   ///< to wait for, so that a child process begins with the updates
  bool standalone = false;            ///< true while the node has neither a disk nor a peer to wait for
  bool resumes = false;               ///< true if the next process finds the data in a folder
  bool majority_is_stored = true;     ///< false if all copies of a majority may be in memory
  bool needs_leave = true;            ///< false if `stop` loses nothing, and leaves no dead member behind
  bool interchangeable = false;       ///< true if any process with the same options starts with all its data
  bool cannot_catch_up = false;       ///< see `gossip::engine`; only for a member without a disk
};

/// Waits for the node's thread.
role_traits traits_of(const node& of);

}  // namespace hearsay::detail
