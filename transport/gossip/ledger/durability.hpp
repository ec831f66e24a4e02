// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/copy_intake.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/recorder.hpp"
#include "transport/gossip/ledger/stamp_check.hpp"

namespace hearsay::gossip {

/// Keeps the storage up to date with the ledger, and knows what would survive a crash. It owns the last
/// reported failure of the storage.
///
/// > `saved` never names a batch that a restart could lose, or of which an object lacks a delta.
class durability {
 public:
  struct needs {
    const gossip::options& options;
    event_list& events;
    const gossip::identity& identity;
    const gossip::origins& origins;
    const version_vector& versions;
    const batch_log& log;
    object_table& objects;
    const gossip::gaps& gaps;
    std::optional<gossip::recorder>& recorder;
    own_writes& written;
    own_batches& own;
    const stamp_check& stamps;
    const copy_intake& copied;
  };

  static constexpr std::size_t most_sources = 8;

  explicit durability(const needs& with) : with_(with) {}

  /// Publishes the batches of this node that the storage has confirmed.
  void publish(instant now);
  /// Continues a checkpoint, or begins one that is due; see `recorder`. Must not be called during a
  /// comparison.
  void checkpoint(bool expects_peers, instant now);
  /// Saves the contacts of this node, if there is a storage.
  void save_contacts(const saved_contacts& all) {
    if (with_.recorder) with_.recorder->save(all);
  }
  /// Notes that this node has caught up. The storage gets the note after the data. Otherwise a node that
  /// restarts during its first copy would count as one that had caught up.
  void note_caught_up();
  /// True after that call, also if an earlier process on this storage has made it.
  bool had_caught_up() const;
  /// Until then, what is known about the data that the storage lacks. Otherwise null.
  const records::completeness* lack() const;
  /// The first `most_sources` seeds that were seen to have data, also by earlier processes on this
  /// storage. Empty once the node has caught up, or has copied such a seed. The node is not settled while one
  /// of them is down. Otherwise two seeds with half a copy would found an empty cluster.
  const seed_addresses& sources() const { return sources_; }
  void note_sources(const seed_addresses& more);
  /// Notes that this node has all that one of them has shown, although that may be less than the cluster has.
  void forget_source(const seed_addresses::value_type& where);
  /// Notes the copy of a seed that has the data of the cluster. The storage forgets the sources after it has
  /// the data.
  void note_copied();
  /// True until then if the storage has lost records.
  bool has_lost_records() const;
  /// True if there is a storage, and the program has written, in this process or an earlier one.
  bool has_own_writes() const { return with_.recorder && !with_.written.origins.empty(); }
  /// Notes that an object has taken receipts whose tombstones may be gone. The storage gets the note first.
  void note_dead_entries();
  /// True from then on, also in later processes; see `gossip::dead_entries`.
  bool may_have_dead_entries() const { return dead_entries_; }
  /// Ends that. The storage forgets the note after it has the data.
  void forget_dead_entries();
  /// After that call: true until the storage has done so.
  bool may_load_dead_entries() const {
    return outdated_.contains(records::kind::dead_entries) || confirmed() < last_forgetting_;
  }
  /// Continues with the notes of an earlier process.
  void restore(const records::content& saved);
  /// Continues with the damage that this or an earlier process has found. Call it when all is loaded.
  void restore_damage(std::optional<records::damage> found);
  /// Removes the record of that damage once the storage has all batches again that it has had.
  void check_repair();
  /// Notes that the empty storage of a server is about to get an incomplete copy.
  void note_lack();
  /// The sequence up to which this node will keep all batches of `origin`: on the disk, if it has one.
  std::uint64_t saved(replica_id origin);
  /// The same, whatever the objects lack.
  std::uint64_t stored(replica_id origin) {
    return with_.recorder ? with_.recorder->saved(origin, with_.origins.reached(origin))
                          : with_.origins.reached(origin);
  }
  /// True if `stored` has reached all of these batches.
  bool has_stored(std::span<const version_vector::entry> batches) {
    return std::ranges::all_of(batches,
                               [&](const auto& each) { return stored(each.origin) >= each.sequence; });
  }
  /// True if the storage works, and has yet to confirm some of these batches that came with a copy, or more
  /// than a second ago. A large copy takes many seconds to save.
  bool is_behind(std::span<const version_vector::entry> batches, instant now);

  /// Ends the time in which the storage collects the batches of other nodes, because a peer waits for them.
  void hurry() {
    if (with_.recorder) with_.recorder->hurry();
  }
  /// True if the storage has writes to confirm, and does not fail.
  bool is_writing() const {
    return with_.recorder && confirmed() < with_.recorder->writes() && storage_failure_.empty();
  }
  /// Rises with each write that the storage confirms.
  std::uint64_t confirmed() const { return with_.recorder ? with_.recorder->confirmed() : 0; }

  /// Reports it if the storage has begun or ceased to fail.
  void report_failure();
  /// Why the storage fails, as last reported. Empty if it works.
  const std::string& failure() const { return storage_failure_; }

 private:
  bool is_repaired() const;
  void save_again();
  void save_notes();
  void save_sources();

  const needs with_;
  std::string storage_failure_;
  bool caught_up_ = false;
  seed_addresses sources_;
  bool copied_ = false;  // see `note_copied`
  bool dead_entries_ = false;
  std::optional<records::damage> damage_;  // until it is repaired
  bool can_prove_repair_ = false;
  std::set<records::kind> outdated_;   // notes that the storage keeps until it has the data
  std::uint64_t last_forgetting_ = 0;  // the write that has removed such notes
  instant next_delivered_{0};
};

}  // namespace hearsay::gossip
