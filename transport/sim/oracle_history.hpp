// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <hearsay/sim/detail/subject.hpp>
#include <hearsay/sim/link.hpp>

namespace hearsay::sim::detail {

/// Updates of one object, by their index in its history.
using update_set = std::set<std::size_t>;

/// One call of `update`.
struct past_update {
  std::size_t node = 0;
  replica_id writer{};
  instant at{0};
  std::size_t changes = 0;
  std::uint64_t started = 0;    // when its process began, by the wall clock of its node
  std::uint64_t own_since = 0;  // of its object then; see `object_table::entry`
  std::uint64_t sealed = 0;     // the batches of its writer before it
  std::uint64_t era = 0;
  state_ptr delta;
  timestamp newest{};
  std::map<deadline, state_ptr> endings{};  // the deltas that end its entries
  state_ptr tombstones{};                   // of its lww_maps, or null
  bool early = false;      // its stamps were too far ahead of a node's clock, so its entries may wait
  bool forfeited = false;  // a fast clock may have ended the only copy of its entries
  bool carried = false;    // it was made in an earlier era, and may have outlived the erasure
  bool erased = false;     // it was carried, but has not outlived the erasure
};

/// One call of `erase`.
struct past_erasure {
  instant at{0};
  std::uint64_t made = 0;  // by the wall clock of its node
};

/// What a state may have or lack. A check merges these deltas into both states that it compares.
struct leeway {
  std::uint64_t ended = 0;                     // entries that end up to this time
  std::uint64_t forfeited = 0;                 // entries of forfeited updates that end up to this time
  std::optional<std::uint64_t> early_after{};  // early updates with stamps after this time
};

/// All updates of one object.
class history {
 public:
  explicit history(const subject& of) : object(of) {}

  /// Adds an update and returns its index. Throws `violation` if a new entry ends later than `asked`, or at
  /// a time that no update has asked for.
  std::size_t add(past_update made, std::optional<deadline> asked);
  /// Adds a copy of an update to a later era, and returns the index of the copy. With `authors`, the copy
  /// has only their events.
  std::size_t carry(std::size_t index, std::uint64_t era, const std::vector<replica_id>& authors = {});

  /// Adds the tidying of the events of these authors to a later era, like a carried update.
  void carry_tidying(std::uint64_t from, std::uint64_t to, const std::vector<replica_id>& authors);

  /// Accepts what a state has beyond all updates, if that changes nothing for a reader of their join: removed
  /// sums, for example. Every later update is checked against it. Entries may have ended up to `ended`.
  /// Returns true if it has accepted something.
  bool accept_tidying(const any_state& state, std::uint64_t era, std::uint64_t ended);

  /// The removal of the sums that are erased without the updates that contain a part of `removal`.
  state_ptr removable_sums(const any_state& removal, std::uint64_t era) const;

  /// The join of the deltas that `allowed` names, the expired tombstones and the accepted tidying. Null if
  /// there are none.
  state_ptr delta_of(const leeway& allowed, std::uint64_t era) const;
  /// The updates of an era that `state` contains, apart from those in `known`.
  update_set contained(const any_state& state, std::uint64_t era, const update_set& known = {}) const;
  /// Names an update for a message.
  std::string describe(std::size_t index) const;

  const subject& object;
  std::vector<past_update> updates;
  std::map<std::uint64_t, past_erasure> eras;  // that erasures have begun
  bool excused = false;                        // an event has announced that nodes may show half an update
  timestamp expired{};                         // some node may have removed the tombstones before this time

 private:
  state_ptr all_updates(std::uint64_t era) const;

  std::set<deadline> asked_;
  std::map<std::uint64_t, state_ptr> endings_;  // the join of all endings, by era
  std::map<std::uint64_t, state_ptr> tidied_;   // see `accept_tidying`, by era
};

/// The stamps of the live lww_map entries of a state.
std::set<stamp> live_stamps(const any_state& state);
/// The join of a state and a delta, which may be null.
std::shared_ptr<const any_state> joined(std::shared_ptr<const any_state> state, const state_ptr& delta);
/// Shows the sizes of two states, and the first place where they differ.
std::string difference(const any_state& found, const any_state& expected);
/// Prints a virtual time.
std::string seconds_of(instant time);

}  // namespace hearsay::sim::detail
