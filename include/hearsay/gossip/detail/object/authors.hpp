// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <vector>

#include <hearsay/crdt/replica.hpp>

namespace hearsay::gossip {

/// Chooses the `replica::author` for a node's updates of one object.
///
/// > No author writes to an object in two eras.
///
/// An author is derived from the id of the writer and a *generation*, which rises when an object is erased
/// after an update. In generation 0 it is the id itself. The caller holds the lock of the object. The id of
/// the node stays, because rights belong to it, and a new id would add a sum to every other counter.
/// Continuing the numbers of dots in the new era would not help counters.
///
/// A writer with a `ticket` does not know which generations the earlier holders have used. So its generation
/// is the number of the era, which is above all that these can have counted to.
class authors {
 public:
  /// Without `takes_tickets`, the node writes to this object under its own id, even if it has a ticket. That
  /// is for a type that does not show its totals, whose deltas could bring back erased counts.
  explicit authors(bool takes_tickets) : takes_tickets_(takes_tickets) {}

  /// The author for an update of this writer.
  replica_id of(replica_id writer) const { return {writer.value + generation_ * spread}; }

  /// The same for the holder of a ticket.
  replica_id of_ticket(replica_id ticket) const { return {ticket.value + era_ * spread}; }

  /// The author for an update of a node's replica. Notes that the update happens.
  replica_id use(const replica& writer) {
    const bool has_ticket = takes_tickets_ && writer.author() != writer.id();
    const replica_id author = has_ticket ? of_ticket(writer.author()) : of(writer.id());
    std::vector<replica_id>& all = has_ticket ? continued_ : used_;
    if (all.empty() || all.back() != author) {
      all.push_back(author);
      assume_used();
    }
    return author;
  }

  /// Notes that the current generation is used, for example by an earlier process with the same id.
  void assume_used() { unused_ = generation_ + 1; }

  /// The authors of this node's events in the state, without the `continued` ones.
  const std::vector<replica_id>& used() const { return used_; }

  /// The authors under which this node has written with a ticket.
  const std::vector<replica_id>& continued() const { return continued_; }

  /// The lowest generation above all that were used. Needs no lock.
  std::uint64_t unused() const { return unused_; }

  /// Leaves out the generations below this one.
  void skip_to(std::uint64_t generation) {
    generation_ = (std::max)(generation_, generation);
    unused_ = (std::max)(unused(), generation_);
  }

  /// Chooses a generation that no other process uses. It is far above those of the `objects` that this one
  /// has made before, since one of them may have had the same name.
  void set_process(replica_id id, std::uint64_t objects) { private_ |= (id.value >> 3) + (objects << 28); }

  /// Begins an era. `keeps_events` is true if the events of this node outlive the erasure.
  void begin_era(std::uint64_t era, bool keeps_events) {
    generation_ = unused();
    era_ = era_ >= private_ ? era_ + 1 : era;
    if (!keeps_events) used_.clear(), continued_.clear();
  }

  /// Gives two objects the same author, because an update of both has a single replica.
  friend void agree(authors& a, authors& b) {
    a.skip_to(b.generation_);
    b.skip_to(a.generation_);
    a.takes_tickets_ = b.takes_tickets_ = a.takes_tickets_ && b.takes_tickets_;
    // An earlier holder of the ticket may have used the other object's era in an earlier era of this one.
    if (a.era_ != b.era_) a.era_ = b.era_ = (std::max)({a.era_, b.era_, a.private_, b.private_});
  }

 private:
  // Odd, so no two generations meet. A `product` shifts the ids of its fields by another number.
  static constexpr std::uint64_t spread = 0xd6e8'feb8'6659'fd93;

  std::uint64_t generation_ = 0;
  std::uint64_t era_ = 0;                           // the generation with a ticket
  std::uint64_t private_ = std::uint64_t{1} << 63;  // above all eras
  std::atomic<std::uint64_t> unused_ = 0;
  bool takes_tickets_;
  std::vector<replica_id> used_, continued_;
};

}  // namespace hearsay::gossip
