// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <vector>

#include <hearsay/crdt/replica_id.hpp>

namespace hearsay::gossip {

/// Chooses the `replica::author` for a node's updates of one object.
///
/// > No author writes to an object in two eras.
///
/// An author is derived from the id of the writer and a *generation*, which rises when an object is erased
/// after an update. In generation 0 it is the id itself. The caller holds the lock of the object. The id of
/// the node stays, because rights belong to it, and a new id would add a sum to every other counter.
/// Continuing the numbers of dots in the new era would not help counters.
class authors {
 public:
  /// The author for an update of this writer.
  replica_id of(replica_id writer) const { return {writer.value + generation_ * spread}; }
  /// The same, and notes that the update happens.
  replica_id use(replica_id writer) {
    const replica_id author = of(writer);
    if (used_.empty() || used_.back() != author) {
      used_.push_back(author);
      assume_used();
    }
    return author;
  }
  /// Notes that the current generation is used, for example by an earlier process with the same id.
  void assume_used() { unused_ = generation_ + 1; }
  /// The authors of this node's events in the state.
  const std::vector<replica_id>& used() const { return used_; }

  /// The lowest generation above all that were used. Needs no lock.
  std::uint64_t unused() const { return unused_; }
  /// Leaves out the generations below this one.
  void skip_to(std::uint64_t generation) {
    generation_ = std::max(generation_, generation);
    unused_ = std::max(unused(), generation_);
  }
  /// Begins an era. `keeps_events` is true if the events of this node outlive the erasure.
  void begin_era(bool keeps_events) {
    generation_ = unused();
    if (!keeps_events) used_.clear();
  }
  /// Gives two objects the same author, because an update of both has a single replica.
  friend void agree(authors& a, authors& b) {
    a.skip_to(b.generation_);
    b.skip_to(a.generation_);
  }

 private:
  // Odd, so no two generations meet. A `product` shifts the ids of its fields by another number.
  static constexpr std::uint64_t spread = 0xd6e8'feb8'6659'fd93;

  std::uint64_t generation_ = 0;
  std::atomic<std::uint64_t> unused_ = 0;
  std::vector<replica_id> used_;
};

}  // namespace hearsay::gossip
