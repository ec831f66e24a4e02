// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/checkpoint.hpp"
#include "transport/gossip/ledger/records.hpp"

namespace hearsay::gossip {

/// Writes a ledger to a `storage`, and reads it back.
///
/// Each batch goes to the storage at once. When the batches take half as much room as the objects, a
/// *checkpoint* writes the objects that have changed, part by part, while they are in use. Its last write
/// replaces the older parts and removes the batches that the new ones contain. The parts are read at
/// different times, but together with the batches since the beginning of the checkpoint they yield a state
/// that existed.
///
/// > A write removes a batch only together with saving objects that contain it.
class recorder {
 public:
  /// Writes to `to`, and reads the objects of a ledger. `writes` is how often the ledger has written to it.
  recorder(const options& limits, storage& to, object_table& objects, std::uint64_t writes = 0);

  /// Reads everything. A client begins empty instead if `is_erased_copy` is true.
  records::content load();
  /// Replaces all records by a note that they were dropped. Later writes add no records.
  void drop();

  /// True if the storage has no room for the batches of other nodes. The node then leaves them to the next
  /// checkpoint, because a queue would cost memory.
  bool full() const { return storage_.full(); }
  /// Whether somebody waits for a write; see `storage::write_later`.
  enum class urgency : std::uint8_t { awaited, can_wait };
  /// Saves consecutive batches in one write, so that a crash leaves all of them or none. Returns the number
  /// of the write; see `storage::confirmed`.
  std::uint64_t add(dot first, std::span<const bytes> batches, timestamp last,
                    urgency how = urgency::awaited);
  /// Saves the list of a fold.
  void add_fold(const std::vector<version_vector::entry>& entries);

  /// Notes that a folded origin has returned to the version vector.
  void unfolded(replica_id origin);

  /// Notes that the node has forgotten a folded origin. The next checkpoint removes its batches.
  void forgotten(const version_vector::entry& last) { forgotten_.push_back({last.origin, last.sequence}); }

  /// @name Facts that are saved with the next write
  /// @{

  /// The deltas of these objects in a batch found no room. The next process may refuse them, too, while it
  /// has to keep all others.
  void note_refused(dot batch, const std::vector<object_key>& objects);
  /// The delta of an object in an own batch is no update of the program, but a sweep, a repair or a receipt.
  void note_tidying(dot batch, const object_key& key);
  /// An erasure with its content; see `records::copied_restores`. The next checkpoint replaces it.
  void note_restore(std::vector<object_delta> parts);
  /// Replaces the only record of a kind.
  void note(records::kind which, bytes value);
  /// The `write_times` of an object have changed, or the object is gone.
  void note_times(const object_key& key) { changed_times_.insert(key); }
  /// See `object_table::entry::own_since`.
  void note_own_since(const object_key& key, std::uint64_t time);
  /// Removes these times, because the objects are about to get writes of other nodes.
  void forget_own_since();
  /// This origin writes without knowing the eras. Only its first call counts.
  void note_offline(replica_id origin, records::offline_process since);
  /// @}

  /// Removes such a record with the next write.
  void forget(records::kind which) { noted_.erased.push_back(records::only(records::key(which))); }
  /// Saves these facts without waiting for another write.
  void write_notes() { write({}); }
  /// Removes all records of `note_offline`.
  void forget_offline();

  /// See `storage_write::rollbacks`.
  void roll_back(const object_key& key) { write({.erased = {}, .records = {}, .rollbacks = {key}}); }

  /// Nothing for the empty storage of a server.
  const std::optional<records::completeness>& completeness() const { return completeness_; }
  /// Changes that with the next write.
  void note(const records::completeness& now) {
    completeness_ = now;
    note(records::kind::completeness, wire::encode(now, wire::limits::none()));
  }

  /// Replaces the contacts of this node.
  void save(const saved_contacts& all);
  /// The contacts that were loaded or saved last.
  const saved_contacts& contacts() const { return contacts_; }
  /// Notes that objects have changed without a batch on the disk, for example because a peer has sent them as
  /// a whole. A checkpoint writes them soon.
  void copied() { ++copies_; }
  /// Counts these calls.
  std::uint64_t copies() const { return copies_; }
  /// True if a checkpoint has written the changes of so many calls.
  bool has_written(std::uint64_t copies) const { return saved_copies_ >= std::min(copies, copies_); }
  /// Notes that a batch from `load` has no place in the version vector. The next checkpoint removes it.
  void orphan(dot batch);

  /// True if a checkpoint should begin.
  bool due() const;
  /// True while a checkpoint is under way.
  bool running() const { return run_.has_value(); }
  /// Begins a checkpoint. The objects contain all batches in `vector`, and some data of the
  /// `copy_intake::leftovers`.
  void begin(std::vector<records::saved_version> vector, std::vector<version_vector::entry> leftovers);
  /// Writes the next parts, unless the storage is still busy with the last ones. Returns true when only
  /// `finish` is left to do.
  bool proceed(const checkpoint::locker& lock);
  /// See `own_writes::runs_of`.
  using run_source = std::function<std::vector<records::run>(const object_key&)>;
  /// Ends a checkpoint. A node that `expects_peers` keeps the batches of `note_offline`, up to half of
  /// `log_bytes`. See `stamp_check` for `accepted`.
  void finish(timestamp last, timestamp accepted, bool expects_peers, const run_source& runs);

  /// Notes that the disk lacks the batches of `origin` after the first `before`, until the next checkpoint
  /// ends. The objects contain them.
  void skipped(replica_id origin, std::uint64_t before) {
    std::uint64_t& known = skipped_.try_emplace(origin, before).first->second;
    known = std::min(known, before);
    copied();
  }
  /// How many of the first `known` batches of `origin` the storage has confirmed.
  std::uint64_t saved(replica_id origin, std::uint64_t known);

  /// True if the storage has lost its records since the construction. Another recorder then begins anew.
  bool lost() const { return losses_ != storage_.losses(); }
  /// The number of writes.
  std::uint64_t writes() const { return writes_; }
  /// See `storage::hurry`.
  void hurry() { storage_.hurry(); }
  /// The number of the last write that the storage has confirmed.
  std::uint64_t confirmed() const { return storage_.confirmed(); }

 private:
  struct checkpoint_run {
    std::vector<records::saved_version> vector;
    std::vector<records::saved_version> replaced;  // the same with the forgotten origins
    std::vector<version_vector::entry> leftovers;
    std::uint64_t folds;  // the records below this number are replaced, too
    std::uint64_t copies;
    std::vector<storage_write::range> orphans;
    checkpoint objects;
    std::uint64_t last_write = 0;
  };

  void erase_all();
  std::uint64_t write(storage_write changes, urgency how = urgency::awaited);

  const options& limits_;
  storage& storage_;
  object_table& objects_;
  const std::uint64_t losses_;
  records::layout layout_;
  std::uint64_t copies_ = 0;
  std::uint64_t saved_copies_ = 0;
  std::vector<storage_write::range> orphans_;
  std::uint64_t last_restore_ = 0;  // the last sequence of `records::copied_restores`
  std::uint64_t writes_;
  std::list<std::pair<dot, std::uint64_t>> unconfirmed_;  // batches, and the writes that contain them
  std::map<replica_id, std::uint64_t> skipped_;
  std::vector<records::saved_version> forgotten_;  // since the last checkpoint began
  std::optional<checkpoint_run> run_;
  saved_contacts contacts_;
  bool dropped_ = false;
  std::optional<records::completeness> completeness_;
  std::set<object_key> changed_times_;
  storage_write noted_;             // for the next write
  std::set<replica_id> annotated_;  // the origins that have records of `note_refused` or `note_tidying`
  bool has_own_since_ = false;
  std::map<replica_id, records::offline_process> offline_;  // the records of `note_offline`
  std::size_t offline_bytes_ = 0;                           // in the batches of these origins
};

}  // namespace hearsay::gossip
