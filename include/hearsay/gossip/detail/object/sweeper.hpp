// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>

#include <hearsay/crdt/detail/collection.hpp>
#include <hearsay/gossip/detail/object/any_value.hpp>
#include <hearsay/gossip/detail/object/state_hash.hpp>

namespace hearsay::gossip {

/// Decides when an object removes the tombstones of its counters and texts, which all nodes have to remove
/// together.
///
/// About once an hour, it removes the erased sums that no writer can continue unnoticed. With a time in
/// `options::keep_removals`, all tombstones also grow older and go; see `hearsay::collect`. Their ages are
/// saved, because no process may run for that long.
class sweeper {
 public:
  /// True if `sweep` has something to do.
  bool due(const cutoffs& expired, instant now) const { return now >= next_sweep_ || ages_due(expired); }
  /// Removes tombstones from a state, and merges the delta into `removed`. Returns true if `saved()` has
  /// changed. `is_final(author)` is true if that author adds nothing unnoticed to its sums. O(state).
  bool sweep(any_value& state, const std::function<bool(replica_id)>& is_final, const cutoffs& expired,
             instant now, any_value& removed);
  /// Makes a sweep due.
  void hurry() { next_sweep_ = (instant::min)(); }

  /// About how much memory the tombstones took after the last sweep.
  std::size_t kept_bytes() const { return kept_bytes_; }

  /// The ages of the tombstones, encoded. Empty if none has an age.
  const bytes& saved() const { return saved_; }
  /// Takes over what an earlier process has saved. Ignores bytes that cannot be decoded.
  void restore(bytes saved);

 private:
  bool ages_due(const cutoffs& expired) const;

  instant next_sweep_ = (instant::min)();
  std::uint64_t aged_at_ = 0;  // when the tombstones last grew older, in ms since 1970
  bytes saved_;
  bool restored_ = true;  // false until the tombstones have the ages in `saved_`
  std::size_t kept_bytes_ = 0;
};

}  // namespace hearsay::gossip
