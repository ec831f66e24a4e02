// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// The kinds of problems, the most urgent first. `explain` describes each.
enum class problem_kind : std::uint8_t {
  node_failed,        ///< see `node::error`
  cannot_save,        ///< the disk is full, fails or hangs
  disk_nearly_full,   ///< less than a tenth of the disk, and less than 1 GiB, is free
  no_room_for_files,  ///< this node does not fetch some files, because they would fill its disk
  files_unavailable,  ///< no peer has the bytes of some files
  update_unsent,      ///< an update cannot be encoded
  own_clock,          ///< the clock of this node is wrong
  member_clock,       ///< the clock of a member differs from that of this node
  member_dead,        ///< a member that counts in majorities is believed to be dead
  member_silent,      ///< a member is suspected
  member_behind,      ///< a member answers, but cannot save, or lacks updates that are 30 s old
  member_refused,     ///< two members have the same name or address
  seed_silent,        ///< a seed does not answer
  unreadable_peer,    ///< a peer has sent a frame that cannot be read
  object_incomplete,  ///< an object lacks updates
  updates_set_aside,  ///< updates of an object cannot be merged yet
  table_nearly_full,  ///< a table is near its limit
  tombstones,         ///< the tombstones of an object outweigh its live data
  server_silent,      ///< the client of a space reaches no server
  server_refuses,     ///< the server refuses its token, or its updates
  rolled_back,        ///< a late erasure has removed much newer writes; see `event_kind::rolled_back`
};
/// The number of these kinds.
inline constexpr std::size_t problem_kinds = static_cast<std::size_t>(problem_kind::rolled_back) + 1;

/// What all problems of one kind have in common. None of the texts contains a name.
struct explanation {
  std::string_view code;     ///< the name of the enumerator
  std::string_view summary;  ///< what is wrong
  std::string_view remedy;   ///< what to do
};
/// Describes a kind of problem.
const explanation& explain(problem_kind kind) noexcept;

/// A problem with its kind.
struct diagnosis : problem {
  problem_kind kind;  ///< for `explain`
};

/// Another member that has not left, or a peer of a node without members.
struct member_status {
  std::string name;      ///< of the member, or the endpoint of the peer
  std::string endpoint;  ///< its address
  std::string state;     ///< "alive", "suspect", "dead" or "refused"
  bool leaf = false;     ///< see `membership::member::is_leaf`
  /// Of its library, such as "0.4.0". Empty until it has answered.
  std::string version{};
  /// The age of the oldest update that this node has and the member lacks, when the member last showed what
  /// it has. For a member that does not answer, the time since then is added. Nothing if it is unknown.
  std::optional<duration> lag{};
  /// By how much its clock is at least ahead of this node's, or behind it if this is negative.
  std::optional<duration> clock_offset{};
};

/// A member that has left within the last hour, and has not come back.
struct departed_member {
  std::string name;  ///< of the member
  duration ago{0};   ///< by its own clock
};

/// The size of an object, and how much is written to it.
struct object_usage {
  std::string name;  ///< of the object
  std::string type;  ///< see `object_info`
  /// The size of its encoded state. It takes several times as much memory. For `files`, a node adds
  /// their bytes.
  std::uint64_t bytes = 0;
  /// False if `bytes` is only an upper bound, because the node has not measured all of the object yet.
  bool measured = false;
  /// The bytes of the updates of all nodes in the last minute, divided by 60.
  double bytes_per_second = 0;
};

/// An object that has lost half of its entries or more within ten minutes, and has not regained them.
struct shrunk_object {
  std::string name;          ///< of the object
  std::uint64_t before = 0;  ///< the number of its entries, at least 20
  std::uint64_t after = 0;   ///< the same now
  duration ago{0};           ///< since the node has noticed it; at most a day
};

/// What an engine knows about its own condition. See `node_status`.
struct engine_status {
  /// The most objects in each list, and the most problems of one kind.
  static constexpr std::size_t most_listed = 10;

  /// True once this node has the data of its cluster; see docs/operating/monitoring.md.
  bool ready = false;
  std::vector<diagnosis> problems{};                        ///< the most urgent first
  std::array<std::size_t, problem_kinds> problem_counts{};  ///< by kind, with those that are not listed
  std::vector<member_status> members{};                     ///< in the order of their names
  std::vector<departed_member> left{};                      ///< the latest first

  std::size_t objects = 0;              ///< without those of the library
  std::vector<object_usage> largest{};  ///< the largest first
  std::vector<object_usage> busiest{};  ///< the busiest first
  std::vector<shrunk_object> shrunk{};  ///< the latest first

  /// The number of objects with updates or erasures that no live member is known to have. Updates of the last
  /// second count as being on their way.
  std::size_t objects_only_here = 0;
  std::vector<std::string> names_only_here{};  ///< some of these objects

  /// Counts a problem, and lists it in its place if there is room.
  void add(diagnosis found);
};

}  // namespace hearsay::gossip
