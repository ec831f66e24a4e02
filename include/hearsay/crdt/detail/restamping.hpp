// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/crdt/detail/process.hpp>

/// What a node needs of an lww_map, and of the types that contain one, to recognize an erased entry after its
/// tombstone has gone. See `gossip::receipts`.
namespace hearsay::detail {

/// An entry of an lww_map without its key and value.
struct stamped_write {
  stamp written;
  bool live = false;  ///< false for a tombstone
};

/// An entry of a delta, and the entry that a state has under the same key.
struct rival_writes {
  stamped_write theirs;
  std::optional<stamped_write> mine;
  std::uint64_t field = 0;  ///< tells the maps of one product apart; see `hearsay::place_fields`
};

/// Returns what to write under the key of `theirs`: its value with another stamp, or a tombstone.
using restamp_rule = function_ref<std::optional<stamped_write>(const rival_writes&)>;

/// A type whose tombstones all belong to lww_maps that `restamped` reaches. A type of a program is none.
template <class T>
concept restampable = requires(const T& x, restamp_rule rule) {
  { x.restamped(x, rule, std::uint64_t{0}) } -> std::same_as<T>;
};

/// Calls `rule` for each lww_map entry of `delta`, and returns the entries that it asks for. Bottom for other
/// types.
template <class T>
T restamped(const T& state, const T& delta, restamp_rule rule, std::uint64_t field = 0) {
  if constexpr (restampable<T>) {
    return state.restamped(delta, rule, field);
  } else {
    return T{};
  }
}

/// While it exists, an observer learns which entries the calling thread writes to the lww_maps within one
/// state, by a mutator, a merge or an assignment. The observers of a thread form a stack, because an update
/// can update other objects.
class write_observer {
 public:
  /// Receives a new entry, before it replaces `mine`.
  using function = function_ref<void(const rival_writes&)>;

  /// Calls `tell`, which must outlive the observer, for the maps within `state`.
  template <class T>
  write_observer(const T& state, function tell) noexcept
      : begin_(&state), end_(&state + 1), tell_(tell), outer_(std::exchange(top(), this)) {}
  write_observer(const write_observer&) = delete;
  write_observer& operator=(const write_observer&) = delete;
  ~write_observer() { top() = outer_; }

  /// The observer of a map, or null.
  static const write_observer* of(const void* map) noexcept {
    const write_observer* each = top();
    while (each != nullptr && !(std::less_equal<>()(each->begin_, map) && std::less<>()(map, each->end_)))
      each = each->outer_;
    return each;
  }
  /// A map calls this before it writes an entry.
  void tell(const rival_writes& next) const { tell_(next); }

 private:
  static write_observer*& top() noexcept { return this_thread_state().top_observer; }

  const void* begin_;
  const void* end_;
  function tell_;
  write_observer* outer_;
};

}  // namespace hearsay::detail
