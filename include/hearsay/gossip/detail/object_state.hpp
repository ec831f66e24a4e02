// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <vector>

#include <hearsay/gossip/detail/any_value.hpp>
#include <hearsay/gossip/detail/ended_entries.hpp>
#include <hearsay/gossip/detail/listeners.hpp>
#include <hearsay/gossip/detail/object_interface.hpp>
#include <hearsay/gossip/detail/pending_updates.hpp>
#include <hearsay/gossip/detail/receipts.hpp>
#include <hearsay/gossip/detail/sweeper.hpp>

namespace hearsay::gossip {

/// Everything that the lock of an object guards: the state, the updates that wait for a flush, the parts
/// that wait for a merge, and the news for the listeners.
class object_state : public object::content {
 protected:
  using merged = object::merged;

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
  /// Begins a new era with another state.
  void restart(any_value& fresh);
  /// Schedules the whole state for the next flush.
  void add_all_to_pending();

  any_value& state_;
  std::uint64_t version_ = 0;  // rises with each change of the state
  pending_updates pending_;
  causal_context noted_;  // the dots of recent updates whose deltas were not copied; see `slice`
  struct arriving_part {
    std::shared_ptr<object::decoded> part;  // null if a delta has only a receipt
    bool with_receipt = false;              // true if its delta has one
    causal_context receipt{};               // in the last part of that delta
  };
  std::list<arriving_part> arriving_;  // parts of deltas that are not merged yet
  merged outcome_;                     // since the engine last asked
  inboxes listeners_;
  receipts receipts_;
  gossip::authors authors_;

 private:
  merged merge(object::decoded_parts parts, std::uint64_t wall, std::size_t budget,
               const causal_context& receipt) override;
  const causal_context& all_receipts() override { return receipts_.all(); }
  bool knows(const object::decoded& delta) const override;
  bool empty() const override;
  bool has_pending() const override;
  std::unique_ptr<object::decoded> part(cursor& at, std::size_t max_bytes, const causal_context& seen,
                                        std::uint64_t wall) const override;

  object::progress prepare_hash(const expiry& expired) override;
  std::optional<std::uint64_t> hash(const expiry& expired) override;
  void add_hash(state_hash& to, const expiry& expired) override;
  void add_events(cursor& at, causal_context& to) const override;
  void add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to,
                const expiry& expired) const override;
  void add_sums(const object::decoded& part, const strips& all, std::vector<strips::tally>& to,
                const expiry& expired) const override;
  std::unique_ptr<object::decoded> difference(cursor& at, const strips& all,
                                              std::vector<strips::tally>& unequal, const expiry& expired,
                                              std::uint64_t wall) const override;

  deadline next_deadline() const override;
  merged expire(std::uint64_t wall) override;
  std::uint64_t ended_until() const override;
  void confirm_endings(std::uint64_t wall) override;
  void undo_endings(std::uint64_t wall) override;
  std::vector<ended_note> endings() const override;
  void restore(const ended_note& note) override;

  void adopt(duration keep_removals) override;
  object::tidied tidy(const expiry& expired, instant now) override;
  const bytes& ages() const override { return sweeper_.saved(); }
  void restore_ages(bytes saved) override { sweeper_.restore(std::move(saved)); }

  // Calls `make(changes)`, which changes the state for another node or for a deadline.
  void change(hearsay::detail::function_ref<void(any_value&)> make);
  void merge_part(any_value& part, bool with_receipt);
  void end_entries(std::uint64_t wall);
  merged take_outcome();

  std::uint64_t wall_ = 0;  // at the last call of `merge`
  std::size_t spent_ = 0;   // bytes that were merged beyond the last budget
  state_hash hash_;         // of the state, or of an earlier one
  ended_entries ended_;
  sweeper sweeper_;
  duration keep_removals_{0};
  std::size_t wasted_ = 0;  // see `tidied`
  value_ptr erased_again_;  // tombstones that are not pending yet, or null
};

}  // namespace hearsay::gossip
