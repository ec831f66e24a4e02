// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// The reason why a delta cannot be merged into its object yet.
enum class obstacle : std::uint8_t {
  unopened,    ///< the program has not opened the object, so its type is unknown
  future,      ///< its stamps are far ahead of this node's clock
  unreadable,  ///< it cannot be decoded as the object's type
  failed,      ///< merging it threw an exception
  busy,        ///< the program uses the object
};

/// Describes the obstacle. The text fits after the word "because".
std::string_view to_string(obstacle) noexcept;

/// A delta that is kept as bytes until its object can take it.
struct set_aside_delta {
  bytes body;  ///< the encoded delta
  dot batch;   ///< origin and sequence of its batch; (0, 0) for a part of an object that a peer has sent
  obstacle reason = obstacle::unopened;  ///< why it is set aside
  instant retry = instant::max();        ///< when to try again; `max()`: when the object is opened
  bool kept = false;                     ///< true: it comes from this node's storage, and is never dropped
};

/// The deltas that are set aside for one object, without duplicates.
class set_aside_deltas {
 public:
  /// Adds a delta. Returns false if the same bytes are here already. O(1).
  bool add(set_aside_delta delta);

  /// All deltas in the order in which they were added.
  const std::vector<set_aside_delta>& all() const { return deltas_; }
  /// The size of the deltas that may be dropped.
  std::size_t size_bytes() const { return bytes_; }

 private:
  std::vector<set_aside_delta> deltas_;
  std::unordered_map<std::uint64_t, std::size_t> places_;  // keyed hash of the bytes -> index in `deltas_`
  std::size_t bytes_ = 0;
};

}  // namespace hearsay::gossip
