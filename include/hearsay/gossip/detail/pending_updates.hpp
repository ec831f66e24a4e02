// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>

#include <hearsay/gossip/detail/any_value.hpp>

namespace hearsay::gossip {

/// The updates of one object since the last flush. The latest ones are still in the `replicated`, until
/// `object_state::gather` moves them here.
struct pending_updates final : object::taken_updates {
  value_ptr joined;         ///< the join of the deltas that are not encoded yet, or null
  causal_context receipt;   ///< for `joined`
  std::size_t written = 0;  ///< about how many bytes the mutators have written since the last `encode`
  std::size_t updates = 0;  ///< how many updates there were

  /// True if there is nothing to flush.
  bool empty() const { return !joined && deltas.empty() && failure.empty(); }
  /// Adds a delta.
  void add(const any_value& delta);
  /// Merges all updates into a state.
  void merge_into(any_value& state) const;

  void encode(std::size_t max_bytes, std::size_t update_bytes, const wire::limits& limits) override;
};

}  // namespace hearsay::gossip
