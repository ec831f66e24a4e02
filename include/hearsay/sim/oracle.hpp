// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/sim/choice.hpp>
#include <hearsay/sim/detail/subject.hpp>
#include <hearsay/sim/invariants.hpp>

namespace hearsay::sim {

/// What the seeds of an `oracle` may draw. Turn a feature off to narrow down a failure. About two of three
/// storms have absences; after a stop in good order, the next process is a new writer or continues the last
/// one. A quarter has nodes behind a NAT, and another quarter a node that gets new addresses.
struct oracle_options {
  std::size_t most_changes = 1000;  ///< the most changes in one update; most updates have few
  bool small_limits = true;         ///< small frames, batches, chunks, logs and room for set-aside deltas
  bool members = true;              ///< clusters with membership
  bool crashes = true;              ///< crashes, and restarts with and without data
  bool busy_objects = true;         ///< long reads and updates
  bool erases = true;               ///< calls of `engine::erase`
  bool wrong_clocks = true;         ///< one clock at a time that is wrong by seconds, hours or a year
  bool mixed_deadlines = true;      ///< updates of one object with different times to live
  bool listeners = true;            ///< listeners on all objects
  bool absences = true;  ///< absences of hours to months, stops in good order, restored and copied disks
  bool networks = true;  ///< nodes behind a NAT, and addresses that change
};

/// What happened in the storms of an `oracle`. A run that met no fault proves nothing.
struct oracle_counts {
  std::uint64_t storms = 0;                ///< calls of `run`
  std::uint64_t updates = 0;               ///< updates that changed an object
  std::uint64_t cut_updates = 0;           ///< updates that took several batches
  std::uint64_t pairs = 0;                 ///< updates of two objects at once
  std::uint64_t crashes = 0;               ///< crashed processes
  std::uint64_t busy_objects = 0;          ///< long reads and updates
  std::uint64_t erases = 0;                ///< calls of `engine::erase`
  std::uint64_t corrected_clocks = 0;      ///< nodes that followed a wrong clock, and then the right one
  std::uint64_t states = 0;                ///< states that were compared with the updates
  std::uint64_t excused = 0;               ///< storms in which an event excused half an update
  std::uint64_t storms_with_absences = 0;  ///< storms in which hours or months have passed
  std::uint64_t stops = 0;                 ///< processes that have stopped in good order
  std::uint64_t restores = 0;              ///< processes that have started from a backup of some node
  std::uint64_t tidyings = 0;              ///< states in which a node had removed sums, or changed stamps
  std::uint64_t storms_with_nats = 0;      ///< storms in which some nodes could only dial out
  std::uint64_t moves = 0;                 ///< processes that have got a new endpoint
  std::uint64_t fragments = 0;             ///< frames with a part of a large batch or chunk
  /// A checksum of all frames, with their senders, receivers and times. The same seeds give the same checksum
  /// on every machine.
  std::uint64_t checksum = 0;
};

/// Runs storms in which an oracle keeps every update, and checks the states of all nodes against them:
///
/// 1. A state is the join of whole updates. An entry with a TTL ends no earlier than its deadline, and at
///    most three seconds later.
/// 2. A node never loses an update. After a restart, it has all updates that its disk had confirmed. When an
///    object is erased, this check starts again with no updates.
/// 3. Listeners see whole updates, and miss no change: a copy that is kept from `on_change` or `watch` equals
///    the object. `on_erase` reports exactly the keys that existed and are gone.
/// 4. In the end, all nodes have all updates that any remaining node or disk had, show the same values, and
///    fall silent. An update of two objects has changed both or neither, unless a node has copied objects
///    from a peer. No entry has a deadline later than `draw.until()`.
/// 5. An update of a small object reaches all connected nodes within five minutes, whatever the other objects
///    do.
/// 6. What a node has seen erased or overwritten never comes back, and what nodes forget changes no value.
///
///     using tags = hearsay::or_set<std::uint64_t>;
///     hearsay::sim::oracle oracle;
///     oracle.add<tags>("tags", [](tags& set, hearsay::replica& me, hearsay::sim::choice& draw) {
///       return draw.one_in(3) ? set.remove(me, draw.key()) : set.add(me, draw.key());
///     });
///     for (const std::uint64_t seed : hearsay::sim::seeds(200, 20'000)) oracle.run(seed);
///
/// Each seed draws up to three of the objects, and its own sizes, limits, links and faults. It has 3 to 5
/// nodes, and absences of up to 90 days. If a type has no member `part`, the engine cannot split its states,
/// so storms with that type keep the default `update_bytes`. Storms do not cover a time in `keep_removals`,
/// imports, nodes of version 0.2, single values that are too large for a frame, or meaningless frames.
///
/// The oracle relaxes the checks in these situations:
///
/// - An update of an `lww_map` or an `lww_register`, alone or in a `product`, is more than `max_clock_lead`
///   ahead of a node's clock. Nodes may have any part of it, and may keep sending until its time has come.
/// - A clock is or was ahead. Its node may end entries early, and other nodes may receive them late. In the
///   end all nodes must have them, unless there was a moment when no node with a correct clock had them.
/// - A node reports `partial_copy` or `update_split`. Checks 1 and 2 stop for that object, but the nodes must
///   still converge.
/// - A tombstone of an `lww_map` is older than six hours. A node may lack it. An older put that no node with
///   the tombstone has seen may then stay, but it must do so on all nodes.
/// - A disk is restored. Checks 2 and 6 continue from what the node had at the time of the backup.
class oracle {
 public:
  /// An oracle without objects.
  explicit oracle(const oracle_options& options = {}) : options_(options) {}

  /// Adds an object that storms can use. `change(state, me, draw)` makes one random change, and returns its
  /// delta. An update calls it once or many times. All its randomness has to come from `draw`. Throws
  /// `std::invalid_argument` if the name is in use.
  template <hearsay::detail::checked_crdt T>
  void add(const std::string& name, detail::change_of<T> change) {
    add(detail::subject_of<T>(name, std::move(change)));
  }

  /// Runs one storm, which is a pure function of the seed, the options and the objects. Throws `violation`
  /// if a check fails. The text names the node, the object, the time, the update and the seed's settings.
  void run(std::uint64_t seed);

  /// The totals of all storms, including those that failed.
  const oracle_counts& totals() const noexcept { return totals_; }

 private:
  void add(detail::subject object);

  oracle_options options_;
  std::vector<detail::subject> subjects_;
  oracle_counts totals_;
};

}  // namespace hearsay::sim
