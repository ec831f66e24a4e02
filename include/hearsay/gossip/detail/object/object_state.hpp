// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <hearsay/gossip/detail/object/any_value.hpp>
#include <hearsay/gossip/detail/object/authors.hpp>
#include <hearsay/gossip/detail/object/expired_entries.hpp>
#include <hearsay/gossip/detail/object/listeners.hpp>
#include <hearsay/gossip/detail/object/pending_updates.hpp>
#include <hearsay/gossip/detail/object/receipts.hpp>
#include <hearsay/gossip/detail/object/sweeper.hpp>
#include <hearsay/gossip/object_key.hpp>

namespace hearsay::gossip {

/// Everything that the lock of an object guards: the state, the updates that wait for a flush, the parts
/// that wait for a merge, and the news for the listeners.
///
/// > Neither the program nor a listener sees only some of the parts that one call of `merge` has got.
class object_state {
 public:
  /// Describes how merges have changed the state since the object last returned a `merged`.
  struct merged {
    bool changed = false;     ///< true if the state has changed, or probably will
    bool updated = false;     ///< true if the object has answered with a write, so that it needs a flush
    bool unfinished = false;  ///< true if parts are left for further calls of `merge`
    std::string failure;      ///< the message of an exception that a listener threw
    std::string collision;    ///< why a delta was not fully merged: two replicas use the same id
    std::string error;        ///< the message of an exception that ended a merge; its other parts are dropped
  };
  /// The result of `sweep`.
  struct swept {
    bool updated = false;    ///< true if the object needs a flush
    bool aged = false;       ///< true if `ages` has changed
    std::size_t wasted = 0;  ///< the memory of its tombstones, if that exceeds `much_waste` and its live data
  };
  /// The result of `prepare_hash`.
  enum class progress : std::uint8_t {
    more,     ///< call it again
    done,     ///< `hash` takes a moment, until the next change
    changed,  ///< the state has changed meanwhile
  };

  /// What a merge does with an entry of an lww_map that the receipts show as erased; see `receipts::judge`.
  enum class dead_entry_rule : std::uint8_t {
    erase_again,  ///< it makes a tombstone, and sends that to all peers
    erase_here,   ///< it sends nothing
    take,         ///< it merges the entry like any other
  };

  /// Tombstones that take less memory are no problem to report.
  static constexpr std::size_t much_waste = std::size_t{16} << 20;
  /// A budget for `merge` that leaves nothing.
  static constexpr std::size_t all_at_once = (std::numeric_limits<std::size_t>::max)();

  /// Takes over the parts of a delta, and merges about `budget` bytes of all parts that are left. Neither the
  /// program nor a listener sees the state before all are merged: a thread of the program that locks the
  /// object earlier merges the rest itself. After the last part, the entries end whose deadline has passed at
  /// `wall`, and the object adds the `receipt`. The program never sees such an entry, or an expired token
  /// would be valid again after each restart. The stamps in `erased` count as receipts before the first part.
  merged merge(decoded_parts parts, std::uint64_t wall, std::size_t budget = all_at_once,
               const causal_context& receipt = {}, const causal_context& erased = {});
  /// Says whether the next merges may answer with repairs, if `options::repair_merges` is on.
  void allow_repairs(bool allowed);
  /// Says what the next merges do with an entry that was erased before.
  void treat_dead_entries(dead_entry_rule rule) { dead_entries_ = rule; }
  /// All receipts of the object; see `gossip::receipts`.
  const causal_context& all_receipts() { return receipts_.all(); }
  /// See `any_value::restamped`.
  value_ptr restamped(const any_value& delta, hearsay::detail::restamp_rule rule) const {
    return state_.restamped(delta, rule);
  }
  /// True if merging the delta would change nothing. O(state).
  bool knows(const any_value& delta) const;
  /// The size of the state in memory. O(state).
  std::size_t memory() const { return state_.memory(); }
  /// See `any_value::entries`.
  std::uint64_t entries() const { return state_.entries(); }

  /// True if the state is bottom.
  bool empty() const;
  /// True if the state contains updates that wait for a flush.
  bool has_pending() const;
  /// The next part of the state without the events in `seen`; see `hearsay::part`. Null if `seen` covers
  /// it. The part does not show that entries have ended whose deadline may be after the time `wall`.
  value_ptr part(cursor& at, std::size_t max_bytes, const causal_context& seen = {},
                 std::uint64_t wall = 0) const;

  /// Does a step of the work for `hash`.
  progress prepare_hash(const cutoffs& expired);
  /// The `state_hash`. Nothing while updates wait for a flush, or if encoding the state throws. O(state)
  /// after a change.
  std::optional<std::uint64_t> hash(const cutoffs& expired);

  /// @name Steps of a comparison with the state of a peer; see `hearsay::comparable`
  /// Each takes less than a millisecond.
  /// @{
  /// Hashes the next entries. Throws what encoding them throws.
  void add_hash(state_hash& to, const cutoffs& expired);
  /// Adds events that the state has seen.
  void add_events(cursor& at, causal_context& to) const;
  /// Adds live entries to the sums of their pieces.
  void add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to, const cutoffs& expired) const;
  /// Changes the sums as if the state had merged a part that it lacks.
  void add_sums(const any_value& part, const strips& all, std::vector<strips::tally>& to,
                const cutoffs& expired) const;
  /// Returns what the asker lacks in the pieces whose sums differ, or null. `wall` is as in `part`.
  value_ptr difference(cursor& at, const strips& all, std::vector<strips::tally>& unequal,
                       const cutoffs& expired, std::uint64_t wall) const;
  /// @}

  /// @name Entries with deadlines; see `expired_entries`. Times are milliseconds since the Unix epoch.
  /// @{
  /// The first deadline of an entry; see `hearsay::next_deadline`.
  deadline next_deadline() const;
  /// Removes the entries whose deadline has passed at `wall`, and calls the listeners.
  merged expire(std::uint64_t wall);
  /// The latest time of a note about ended entries, or 0 if there is no note.
  std::uint64_t expired_until() const;
  /// Drops the notes up to this time. Their entries then count as removed, on other nodes too.
  void confirm_expiries(std::uint64_t wall);
  /// Forgets the events in the notes after this time, so that a peer can send their entries again.
  void undo_expiries(std::uint64_t wall);
  /// The notes, for the storage.
  std::vector<expiry_note> expiry_notes() const;
  /// Takes over a note from the storage. Throws `decode_error`.
  void restore(const expiry_note& note);
  /// @}

  /// Removes the tombstones that are due; see `sweeper`. O(state) if there are tombstones.
  swept sweep(const cutoffs& expired, instant now);
  /// Makes the next call of `sweep` look for erased sums, if this node has written to the object.
  void hurry_sweep();
  /// True if `sweep` may have dropped tombstones of an lww_map since the last call of `on_checkpoint_due`.
  bool has_dropped_tombstones() const { return has_dropped_; }
  /// Notes that the storage is about to drop them, too.
  void on_checkpoint_due() { has_dropped_ = false; }

  /// @name Writer ids that pass from one process to the next; see `ticket`
  /// `name` is `writer_trace::object`.
  /// @{

  /// Prepares updates under a ticket with these traces. Returns false if the state lacks dots that they name.
  bool resume(std::uint64_t name, std::span<const writer_trace> traces);

  /// Brings the traces up to date with the updates of this node. `own` is true if the ticket is the node's
  /// own id. Returns false if nobody may continue the writer.
  bool leave_traces(std::uint64_t name, bool own, std::vector<writer_trace>& traces) const;

  /// @}

  /// True if the object has nothing that a new one lacks: no content, receipt, update or listener.
  bool is_blank();

  /// The ages of the tombstones, for the storage.
  const bytes& ages() const { return sweeper_.saved(); }
  /// Takes them over from the storage, before the first call of `sweep`.
  void restore_ages(bytes saved) { sweeper_.restore(std::move(saved)); }

 protected:
  /// The derived class owns the state, and may construct it later.
  object_state(any_value* state, const any_value::traits& type);
  ~object_state();

  /// True if the program has made updates that are not in `pending_` yet. They keep their type until then, so
  /// that an update makes no virtual call and allocates no memory for its delta.
  virtual bool has_recent() const = 0;
  /// Joins these updates into a delta, and forgets them. If that throws, they remain.
  virtual void take_recent(any_value& into) = 0;
  /// Copies the deltas for which `noted_` stands out of the state. Anything but an update has to call this
  /// before it changes the state. A flush reads the state without its lock, so the first call after an update
  /// has to come from the engine.
  virtual void copy_noted() = 0;
  /// Moves these updates to `pending_`, if there are any.
  void gather();
  /// The same, and adds their receipt. Call it before `pending_` is encoded. Deltas that are only noted are
  /// encoded at once, in parts of about `max_bytes`.
  void close_delta(std::size_t max_bytes, const wire::limits& limits);
  /// Ends an update of a type with lww_map entries; see `receipts::rename`.
  void rename_foreign();
  /// Calls `make(delta)`, which changes the state as this node, outside of the program's updates. Returns
  /// false if the delta is bottom.
  bool update_itself(hearsay::detail::function_ref<void(any_value&)> make);

  /// Merges parts of deltas. After the last one, the state is whole again.
  void merge_arriving(std::size_t budget);
  /// Takes over `options::keep_removals`.
  void keep_removals_for(duration time);
  /// Begins a new era with another state, which the next flush sends. Listeners hear of it once `content` is
  /// merged, too.
  void restart(any_value& fresh, const decoded_parts& content);
  /// Schedules the whole state for the next flush.
  void add_all_to_pending();

  any_value& state_;
  std::uint64_t version_ = 0;  // rises with each change of the state
  pending_updates pending_;
  causal_context noted_;  // the dots of recent updates whose deltas were not copied; see `slice`
  struct arriving_part {
    std::shared_ptr<any_value> part;         // null if a delta has only a receipt
    bool with_receipt = false;               // true if its delta has one
    causal_context receipt{};                // in the last part of that delta
    bool is_first = false, is_last = false;  // of its delta
  };
  std::list<arriving_part> arriving_;  // parts of deltas that are not merged yet
  merged outcome_;                     // since the engine last asked
  inboxes listeners_;
  receipts receipts_;
  gossip::authors authors_;
  bool rescues_ = false;       // see `options::repair_merges`
  bool repairs_ = false;       // see `allow_repairs`
  bool wrote_itself_ = false;  // some deltas of this era are no updates of the program

 private:
  // Calls `make(changes)`, which changes the state for another node or for a deadline.
  void change(hearsay::detail::function_ref<void(any_value&)> make);
  void merge_part(any_value& part, bool with_receipt);
  value_ptr find_rescue(const arriving_part& first) const;
  void repair();
  void end_restart();
  void answer_with(const any_value& delta);
  void expire_entries(std::uint64_t wall);
  merged take_outcome();

  std::uint64_t wall_ = 0;  // at the last call of `merge`
  std::size_t spent_ = 0;   // bytes that were merged beyond the last budget
  state_hash hash_;         // of the state, or of an earlier one
  expired_entries expired_;
  bool has_expired_ = false;  // some entry has ended here
  bool has_dropped_ = false;  // see `has_dropped_tombstones`
  dead_entry_rule dead_entries_ = dead_entry_rule::erase_again;
  sweeper sweeper_;
  duration keep_removals_{0};
  std::size_t wasted_ = 0;     // see `swept`
  value_ptr answers_;          // what merges have made this node write, until it is pending; or null
  value_ptr replaced_;         // the state before a restart whose content is still being merged, or null
  value_ptr rescued_;          // the answer to the delta that is being merged, or null
  causal_context unresolved_;  // the events of its parts so far
};

}  // namespace hearsay::gossip
