// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include <hearsay/crdt/replica_id.hpp>

namespace hearsay::gossip {

/// The state of a wait for copies, which the engine keeps current while the caller holds it.
struct copy_count {
  /// Stands for more than half of the members; see `node::majority`.
  static constexpr std::size_t majority = 0;

  std::size_t own = 0;               ///< 1 if this node counts, and has saved the updates
  std::size_t wanted = 0;            ///< how many copies are enough
  std::vector<replica_id> others{};  ///< the members that keep the updates
  bool enough = false;               ///< true if these are enough; the wait has ended then
  std::size_t voters = 0;            ///< for a majority: the number of members of which it is one
  /// Names the objects of which an erasure has discarded updates. If it is not empty, the wait has failed.
  std::string discarded{};
};

/// The beginning of a wait; see `engine::take_discarded`.
struct wait_start {
  std::uint64_t writes = 0;    ///< counts the writes until then
  std::uint64_t discards = 0;  ///< counts the times that an erasure had discarded some
  std::uint64_t reported = 0;  ///< how many of these a wait had reported
};

/// The state of a wait for certain members, which the engine keeps current until it is complete.
struct roll_call {
  std::set<std::string> names{};  ///< of the members that have to confirm the updates
  bool complete = false;          ///< true if all have done so, or there are no updates
};

}  // namespace hearsay::gossip
