// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include <hearsay/gossip/detail/object/any_value.hpp>

namespace hearsay::gossip {

/// The updates of one object since the last flush. The latest ones are still in the `replicated`, until
/// `object_state::gather` moves them here.
struct pending_updates {
  /// An encoded delta.
  struct encoded {
    std::vector<bytes> parts;  ///< one or more; those with removals come last
    causal_context receipt;    ///< see `gossip::receipts`
  };
  std::vector<encoded> deltas;  ///< the encoded deltas
  /// Why an element could not be encoded. It is left out, and stays on this node.
  std::string failure;
  value_ptr joined;                ///< the join of the deltas that are not encoded yet, or null
  causal_context receipt;          ///< for `joined`
  std::size_t written = 0;         ///< about how many bytes the mutators have written since the last `encode`
  std::size_t next_look = 0;       ///< the value of `written` at which to check whether they fill a batch
  std::size_t updates = 0;         ///< how many updates there were
  bool whole_state = false;        ///< true if `joined` has more than these updates have written
  bool discarded = false;          ///< true if an erasure has discarded an update, wholly or in part
  bool discarded_pending = false;  ///< true if that update was in no batch yet

  /// True if there is nothing to flush.
  bool empty() const { return !joined && deltas.empty() && failure.empty(); }
  /// Adds a delta.
  void add(const any_value& delta);
  /// Merges all updates into a state.
  void merge_into(any_value& state) const;

  /// Encodes the updates that are not in `deltas` yet.
  void encode(std::size_t max_bytes, std::size_t update_bytes, const wire::limits& limits);
  /// Encodes a `slice` of the state, in parts of about `max_bytes`. Returns false, and changes
  /// nothing, if an element cannot be encoded or is very large.
  bool encode_slice(const any_value& state, const causal_context& dots, std::size_t max_bytes,
                    const wire::limits& limits);

 private:
  // The only part, if the delta is small enough.
  std::optional<bytes> in_one_part(hearsay::detail::function_ref<bytes()> encode_all,
                                   std::size_t max_bytes) const;
  void add_encoded(std::vector<bytes> parts);
};

}  // namespace hearsay::gossip
