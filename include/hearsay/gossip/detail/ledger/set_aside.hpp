// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/gossip/detail/ledger/delta_parts.hpp>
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

/// Why a delta was not merged.
struct refusal {
  obstacle reason;                           ///< the obstacle
  std::string text{};                        ///< for the event
  instant retry = (instant::max)();          ///< when to try again
  std::optional<std::vector<bytes>> rest{};  ///< what has to wait, if something was merged
};

/// A delta that is kept until its object can take it. It is merged as a whole.
struct set_aside_delta {
  delta_parts parts;  ///< the delta
  /// The origin and the sequence of its batch, or of the first batch of its train. (0, 0) for parts of an
  /// object that a peer has sent.
  dot batch;
  obstacle reason = obstacle::unopened;  ///< why it is set aside
  instant retry = (instant::max)();      ///< when to try again; `max()`: when the object is opened
  instant since{0};                      ///< when it was set aside
  /// True for a part of a state from this node's storage. An earlier process has merged it, so its stamps are
  /// accepted, and it counts against no limit.
  bool merged_before = false;
  std::uint64_t number = 0;  ///< rises with each delta that the node sets aside; 0 before that
  replica_id holder{};       ///< a peer that is known to have merged it; see `compaction`

  /// The memory that it takes, as far as that counts against `options::set_aside_bytes`. O(parts).
  std::size_t memory() const;
  /// True for a receipt without parts. It covers all deltas before it, and so has to wait for them.
  bool is_receipt() const { return parts.encoded.empty(); }
  /// True if this delta came in a batch whose origin is still in the version vector.
  bool is_named_in(const version_vector& versions) const {
    return batch != dot() && versions.at(batch.by) != 0;
  }
};

/// A peer that has sent its whole state of an object, a *snapshot*.
struct snapshot_source {
  replica_id peer;           ///< the peer
  causal_context batches;    ///< those that it had before it read the first part
  causal_context meanwhile;  ///< those that it got while it read, of which the parts may have a half

  /// True if the snapshot makes this delta superfluous.
  bool contains(const set_aside_delta& delta) const {
    return batches.contains(delta.batch) || (delta.holder == peer && !meanwhile.contains(delta.batch));
  }
};

/// The deltas that are set aside for one object, without duplicates.
class set_aside_deltas {
 public:
  /// Adds a delta. Returns false if the same bytes are here already. O(1).
  bool add(set_aside_delta delta);

  /// Removes from a peer's copy the parts and receipts that are here already. O(deltas).
  void remove_known(delta_parts& copy) const;
  /// The receipts of all deltas. O(deltas).
  causal_context receipts() const;
  /// Those of the deltas without parts. O(1).
  const causal_context& waiting_receipts() const { return waiting_receipts_; }
  /// True if nothing but their time keeps the deltas waiting. O(deltas).
  bool are_all_early() const;
  /// Notes that a peer has merged the deltas up to this `set_aside_delta::number`.
  void set_holder(replica_id peer, std::uint64_t number);
  /// All deltas in the order in which they were added.
  const std::vector<set_aside_delta>& all() const { return deltas_; }
  /// Removes and returns all deltas.
  std::vector<set_aside_delta> take() { return std::exchange(*this, {}).deltas_; }
  /// The sum of `set_aside_delta::memory`.
  std::size_t size_bytes() const { return bytes_; }

 private:
  bool contains(const bytes& part) const;

  std::vector<set_aside_delta> deltas_;
  // By the keyed hash of a part: the index of its delta, and its index there.
  std::unordered_map<std::uint64_t, std::pair<std::size_t, std::size_t>> places_;
  causal_context waiting_receipts_;
  std::size_t bytes_ = 0;
};

}  // namespace hearsay::gossip
