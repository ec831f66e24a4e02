// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <unordered_set>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/ledger/set_aside.hpp>
#include <hearsay/gossip/detail/object/untyped_object.hpp>

namespace hearsay::gossip {

/// An object on its way into the table. It merges copies of the deltas that are set aside for it, in `work`,
/// which needs no engine. So the engine goes on while a large object is opened.
///
/// Each copy passes four stages: `copy`, decoding in `work`, `check`, and merging in the next `work`. The
/// `opener` merges the rest itself: the last few deltas, and those with which anything went wrong.
///
/// > Until the object is in the table, all its deltas stay set aside, and the engine treats it as unopened.
class opening {
 public:
  explicit opening(std::shared_ptr<gossip::object> fresh) : object_(std::move(fresh)) {}

  /// Calls `step(steps)` and `work` in turn, until the first one returns the open object.
  static std::shared_ptr<gossip::object> run(std::shared_ptr<gossip::object> fresh, const auto& step) {
    std::shared_ptr<gossip::object> open;
    for (opening steps(std::move(fresh)); !open; steps.work()) open = step(steps);
    return open;
  }
  /// Decodes and merges what the last step of the engine has handed over, and frees what it has left.
  void work();

  /// @name For the `opener`
  /// @{

  const std::shared_ptr<gossip::object>& object() const { return object_; }
  /// Returns true on the first call for an object.
  bool begin() { return !std::exchange(begun_, true); }
  /// True after that call, when the object may have content.
  bool has_begun() const { return begun_; }
  /// Begins anew with an empty object, because the name was erased.
  void restart();
  /// Lets `accepts(parts, merged_before)` decide on the deltas that `work` has decoded.
  void check(hearsay::detail::function_ref<bool(delta_parts&, bool)> accepts);
  /// Copies the next deltas, unless so few are left that the engine can merge them at once. Returns true if
  /// there is work. `wall` is the time for `object_state::merge`.
  bool copy(const set_aside_deltas& from, const options& limits, std::uint64_t wall,
            hearsay::detail::function_ref<bool(const set_aside_delta&)> may_repair);
  /// True if the object has merged this delta.
  bool has_merged(const set_aside_delta& delta) const { return merged_.contains(delta.number); }
  /// What these merges have done.
  const object_state::merged& outcome() const { return outcome_; }
  /// Takes deltas that nobody needs any more.
  void discard(std::vector<set_aside_delta> deltas) { discarded_ = std::move(deltas); }
  /// @}

 private:
  struct copied_delta {
    std::uint64_t number = 0;  // see `set_aside_delta`
    bool merged_before = false;
    bool repairs = false;
    bool is_copy = false;
    delta_parts parts{};
    bool whole = false;  // it has all its parts
    bool failed = false;
  };

  void merge(copied_delta& delta);

  std::shared_ptr<gossip::object> object_;
  bool begun_ = false;
  wire::limits limits_ = wire::limits::none();
  std::uint64_t wall_ = 0;
  std::vector<copied_delta> copied_, checked_;
  std::unordered_set<std::uint64_t> taken_, merged_;  // the numbers of deltas
  std::size_t copied_bytes_ = 0;                      // of deltas that are not from a checkpoint
  bool all_merged_ = true;
  bool receipts_wait_ = false;  // those of a copy
  object_state::merged outcome_;
  std::vector<set_aside_delta> discarded_;
  std::shared_ptr<gossip::object> erased_;  // the object before `restart`
};

}  // namespace hearsay::gossip
