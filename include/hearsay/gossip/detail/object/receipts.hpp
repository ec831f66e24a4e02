// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/detail/restamping.hpp>
#include <hearsay/crdt/replica.hpp>

namespace hearsay::gossip {

/// Records which writes an object has merged, in about one interval for each writer. With this, a node can
/// remove tombstones without knowing that everybody has them. docs/internals/absence.md has the reasons.
///
/// A writer sends a *receipt* with each delta, and an object adds it after it has merged the whole delta. A
/// receipt is a set of dots with two meanings:
///
/// - Under the writer's author: "this delta has all my lww_map entries with these times". An entry whose
///   stamp is here, and that would still win, has lost to a tombstone that is gone.
/// - Under the complement of its author: "this is my delta with this number", for a type with sums. The last
///   receipt of a writer has all remaining numbers. So an object with all numbers has the writer's final
///   sums. A hash of these sums would take a walk over all of them, and would change when an entry ends.
///
/// > A stamp is here only if the object has merged its entry, or a later write to the same key exists.
///
/// The caller holds the lock of the object. `issue` needs only the lock that keeps updates out.
class receipts {
 public:
  using rival_writes = hearsay::detail::rival_writes;
  using stamped_write = hearsay::detail::stamped_write;

  /// `sums` is true for a type with sums.
  explicit receipts(bool sums) : sums_(sums) {}

  /// True: an entry that no receipt covers leaves its own stamp here when it loses. That takes memory for
  /// each such entry, which a program that has set `options::keep_removals` does not need to spend.
  bool keeps_losers = true;

  /// The dot that stands for a stamp in a receipt.
  static dot event_of(stamp written);

  /// Adds receipts, and the stamps of the entries that have lost since the last call.
  void add(const causal_context& more = {});
  /// All receipts, including those for updates of this node that wait for a flush.
  const causal_context& all();
  /// True if the writer has stopped, and the object has all its sums. O(log writers).
  bool finished(replica_id writer) const;
  /// About how much memory single stamps and gaps take.
  std::size_t scattered_bytes() const;
  /// Forgets everything, for a new era. The writer stays the same.
  void clear();

  /// A `restamp_rule` for a delta from elsewhere: returns a tombstone if its entry was erased before.
  /// `with_receipt` is true if the delta has one. Tombstones before `expired` are in no comparison.
  std::optional<stamped_write> judge(const rival_writes& pair, bool with_receipt, timestamp expired);

  /// @name Updates of this node
  /// @{

  /// True if `begin` was called for this writer last.
  bool writes_as(const replica& writer) const { return writer.author() == author_ && begun_; }
  /// The author of the last call of `begin`.
  replica_id author() const { return author_; }

  /// Begins the receipts of a writer, before its first update. Those of the one before must have been issued.
  void begin(replica& writer);
  /// Lets the first receipt of an author begin where the last one of an earlier process has ended.
  void resume(replica_id author, timestamp after) { resumed_ = {after, author}; }

  /// The time after which the next process with this author can resume: `before` if this one has written no
  /// entry, and 0 if the time is unknown.
  timestamp resumable(replica_id author, timestamp before) const;

  /// True if this node has written a stamp in the future, which its clock does not show.
  bool wrote_ahead() const { return wrote_ahead_; }

  /// Notes an entry that an update writes.
  void observe(const rival_writes& pair, replica& writer);
  /// True if `observe` has seen an entry that the next receipt cannot cover: one from another map or writer,
  /// or with a stamp in the future.
  bool has_foreign() const { return !foreign_.empty(); }
  /// Removes and returns the stamps of these entries, in ascending order.
  std::vector<stamp> take_foreign();
  /// What such an entry becomes: the same value under an id that no writer has. Otherwise a receipt for other
  /// entries could cover it, and a node that lacks it would erase it.
  stamped_write rename(const rival_writes& pair) const;
  /// The receipt for a delta that has all updates since the last call.
  causal_context issue();
  /// The same for the last delta of this writer. Empty if another one has written last, or there are no sums.
  causal_context finish(replica_id writer);

  /// The same for an author of which the object has all deltas, and under which nobody will write again.
  causal_context finish_author(replica_id author);
  /// @}

 private:
  bool contains(stamp written) const;
  void lost(stamp written);

  bool sums_;
  causal_context all_;
  std::vector<stamp> losers_;   // since the last `add`
  std::vector<stamp> foreign_;  // since the last `take_foreign`

  replica_id writer_{};
  replica_id author_{};  // of stamps and sums
  stamp resumed_{};      // see `resume`
  bool wrote_ahead_ = false;
  bool begun_ = false;
  // Three readings of the writer's clock: before its first update, for the last receipt, and at its last
  // entry.
  std::uint64_t first_ = 0, issued_ = 0, reached_ = 0;
  std::uint64_t deltas_ = 0;  // the number in the last receipt
};

}  // namespace hearsay::gossip
