// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include <hearsay/gossip/detail/object/any_value.hpp>

namespace hearsay::gossip {

/// Entries that a node has removed because their deadline had passed on its clock. See `expired_entries`.
struct expiry_note {
  std::uint64_t until = 0;  ///< none of the deadlines is later, in milliseconds since the Unix epoch
  bytes removals;           ///< the encoded result of `hearsay::expire`

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(until, removals);
  }
};

/// Notes about the entries of one object that have ended by this node's clock.
///
/// An entry that has ended looks like one that was erased, and a comparison would remove it on other nodes.
/// So a wrong clock would end entries everywhere. The node therefore leaves the noted removals out of all
/// that it sends or saves, until its peers have confirmed the time. Times are milliseconds since the Unix
/// epoch.
class expired_entries {
 public:
  /// A note covers the deadlines of one minute.
  static constexpr std::uint64_t span = 60'000;
  /// Beyond this number of notes, the two oldest become one.
  static constexpr std::size_t most_notes = 16;
  /// Beyond this size, the oldest notes are dropped without a confirmation.
  static constexpr std::size_t most_bytes = 1 << 20;

  /// Removes the entries of a state whose deadline has passed, notes them, and merges the delta into `all`.
  void expire(any_value& state, std::uint64_t wall, any_value& all);
  /// Notes removals of entries whose deadlines are not after `until`.
  void add(std::uint64_t until, const any_value& removals);
  /// A delta has arrived. What it removes is removed whatever the time is, and needs no note.
  void on_delta(const any_value& delta);

  /// The latest time of a note, or 0 if there is none.
  std::uint64_t until() const;
  /// Makes a state, or a part of it, forget the removals in the notes after the time `wall`.
  void hide(any_value& state, std::uint64_t wall) const;
  /// Drops the notes for which `which(until)` is true.
  void drop(hearsay::detail::function_ref<bool(std::uint64_t)> which);
  /// All notes, encoded.
  std::vector<expiry_note> saved() const;

 private:
  struct note {
    std::uint64_t until = 0;
    value_ptr removals;
  };

  void shrink();

  std::map<std::uint64_t, note> notes_;  // by minute
};

}  // namespace hearsay::gossip
