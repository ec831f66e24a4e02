// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <limits>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/detail/restamping.hpp>

namespace hearsay::gossip {

/// A later stamp that still loses to every later write, because only its id is higher.
inline stamp raised(stamp written, std::uint64_t by) {
  written.by.value += by;
  const bool has_wrapped = written.by.value < by;
  if (has_wrapped && written.time.value != std::numeric_limits<std::uint64_t>::max()) ++written.time.value;
  return written;
}

/// The tombstone that erases the entry with this stamp, and no later one. All nodes choose the same.
inline hearsay::detail::stamped_write tombstone_for(stamp written) { return {raised(written, 1), false}; }

/// True if some of the receipts are for writes before this time.
inline bool has_stamp_before(const causal_context& receipts, timestamp time) {
  constexpr std::uint64_t least_stamp = std::uint64_t{1} << 40;  // lower numbers count the deltas with sums
  bool found = false;
  receipts.for_each_interval(
      [&](replica_id, interval each) { found |= each.lo >= least_stamp && each.lo < time.value; });
  return found;
}

}  // namespace hearsay::gossip
