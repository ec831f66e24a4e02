// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/options.hpp>
#include <hearsay/gossip/storage.hpp>

#include "transport/gossip/ledger/offline_writes.hpp"

namespace hearsay::gossip {

/// What a node saves about its contacts. Times are milliseconds since the Unix epoch.
struct saved_contacts {
  /// A node that has stopped answering.
  struct lost_peer {
    std::string name;         ///< of the member; empty for a seed
    std::string endpoint;     ///< where it was
    std::uint64_t since = 0;  ///< when this node noticed

    bool operator==(const lost_peer&) const = default;
    /// For cereal.
    template <class Archive>
    void serialize(Archive& archive) {
      archive(name, endpoint, since);
    }
  };

  std::uint64_t last = 0;         ///< when this node last heard from any peer, or 0
  std::vector<lost_peer> lost{};  ///< the latest one last

  bool operator==(const saved_contacts&) const = default;
  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(last, lost);
  }
};

/// Writes a ledger to a `storage`, and reads it back.
///
/// Each batch is written at once. When the batches take half as much room as the objects, a *checkpoint*
/// writes the objects that have changed, part by part, while they are in use. Its last write replaces the
/// older parts and removes the batches that the new ones contain. The parts are read at different times, but
/// together with the batches since the beginning of the checkpoint they yield a state that existed.
class recorder {
 public:
  /// Writes to `to`, and reads the objects of a ledger. `writes` is how often the ledger has written to it.
  recorder(const options& limits, storage& to, object_table& objects, std::uint64_t writes = 0)
      : limits_(limits), storage_(to), objects_(objects), losses_(to.losses()), writes_(writes) {}

  /// An entry of the version vector as it was saved.
  struct saved_version {
    replica_id origin;               ///< see `version_vector::entry`
    std::uint64_t sequence = 0;      ///< likewise
    std::uint64_t folded_until = 0;  ///< when a folded entry expires, in ms since 1970; else 0

    /// For cereal.
    template <class Archive>
    void serialize(Archive& archive) {
      archive(origin, sequence, folded_until);
    }
  };
  /// An object as it was saved.
  struct saved_object {
    object_key key;                   ///< the object
    std::string type_name;            ///< the name of its type
    causal_context lacks;             ///< see `gaps::encode`
    bool lacks_all = false;           ///< set before version 0.4: any batch may be missing
    std::vector<departure> departed;  ///< empty, except from version 0.2
    std::uint32_t parts = 0;          ///< how many parts there are

    /// For cereal.
    template <class Archive>
    void serialize(Archive& archive) {
      archive(key, type_name, lacks, lacks_all, departed, parts);
    }
  };
  /// A part of an object, a delta that was set aside for it, or the receipts that count after those before.
  struct saved_part {
    bytes body;                 ///< the encoded part or delta
    dot batch;                  ///< see `set_aside_delta`
    causal_context receipts{};  ///< in place of a body, from a record of their own
    std::uint64_t place = 0;    ///< the number in the key of its record

    /// See `set_aside_delta::merged_before`.
    bool of_state() const;

    /// For cereal.
    template <class Archive>
    void serialize(Archive& archive) {
      archive(body, batch);
    }
  };
  /// What a storage contains.
  struct content {
    std::vector<saved_version> vector;                      ///< of the last checkpoint
    timestamp last;                                         ///< no later stamp was in use
    timestamp accepted;                                     ///< see `stamp_check::accept`
    causal_context unlisted;                                ///< see `gaps::unlisted` and `gaps::encode`
    std::vector<replica_id> own_origins;                    ///< see `own_writes::origins`
    std::map<object_key, std::uint64_t> own_since;          ///< see `object_table::entry`
    std::map<dot, std::vector<object_key>> refused;         ///< see `note_refused`
    std::map<replica_id, offline_writes::process> offline;  ///< see `note_offline`
    std::vector<std::pair<saved_object, std::vector<saved_part>>> objects;  ///< of the last checkpoint
    std::map<object_key, std::vector<expiry_note>> ended;  ///< entries that the parts of these objects lack
    std::map<object_key, bytes> ages;                     ///< of their tombstones; see `sweeper::saved`
    saved_contacts contacts;                              ///< see `save`
    std::vector<std::pair<dot, bytes>> batches;           ///< in ascending order
    std::size_t damaged = 0;    ///< the number of damaged records; if it is not 0, `vector` is empty
    std::uint64_t missing = 0;  ///< the number of objects that are gone or lack a part
    bool unknown = false;       ///< true if nobody knows how many records are damaged
  };
  /// Reads everything.
  content load();
  /// Reads a storage that no ledger uses.
  static content read(storage& from) {
    const gossip::options limits;
    const version_vector versions;
    event_list events;
    object_table none(limits, versions, events, {});
    return recorder(limits, from, none).load();
  }

  /// True if the storage has no room for the batches of other nodes.
  bool full() const { return storage_.full(); }
  /// Saves consecutive batches in one write, so that a crash leaves all of them or none. Returns the number
  /// of the write; see `storage::confirmed`.
  std::uint64_t add(dot first, std::span<const bytes> batches, timestamp last);
  /// @name Facts that are saved with the next write
  /// @{

  /// The deltas of these objects in a batch found no room. The next process may refuse them, too, while it
  /// has to keep all others.
  void note_refused(dot batch, const std::vector<object_key>& objects);
  /// See `own_writes::origins`.
  void note_own_origins(const std::vector<replica_id>& origins);
  /// See `object_table::entry::own_since`.
  void note_own_since(const object_key& key, std::uint64_t time);
  /// Removes these times, because the objects are about to get writes of other nodes.
  void forget_own_since();
  /// This origin writes without knowing the eras; see `offline_writes`. Only its first call counts.
  void note_offline(replica_id origin, offline_writes::process since);
  /// @}

  /// Removes all records of `note_offline`.
  void forget_offline();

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
  /// Begins a checkpoint. The objects contain all batches in `vector`.
  void begin(std::vector<saved_version> vector);
  /// Locks an object that has no updates which are in no batch; see `own_batches::sealed_turn`.
  using locker = std::function<object::turn(const std::shared_ptr<object>&)>;
  /// Writes the next parts, unless the storage is still busy with the last ones. Returns true when only
  /// `finish` is left to do.
  bool proceed(const locker& lock);
  /// Ends a checkpoint. A node that `expects_peers` keeps its `offline_writes`, up to half of `log_bytes`.
  void finish(timestamp last, timestamp accepted, bool expects_peers);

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
  /// The number of the last write that the storage has confirmed.
  std::uint64_t confirmed() const { return storage_.confirmed(); }

 private:
  struct place {               // of an object on the disk
    std::uint64_t number = 0;  // 0 if it is not there
    std::size_t bytes = 0;
  };
  struct checkpoint {
    std::vector<saved_version> vector;
    std::uint64_t copies;
    std::vector<storage_write::range> orphans;
    std::set<object_key> left;    // objects that have changed
    std::set<object_key> busy{};  // those of them that the program was using
    cursor at{};                  // in the first one of them
    std::uint32_t parts = 0;      // of it that are written
    std::uint32_t waiting = 0;    // and parts of the deltas that are set aside for it
    place current{};
    std::map<object_key, place> written{};
    std::vector<storage_write::record> headers{};
    std::uint64_t last_write = 0;
  };

  std::size_t write_start(const object_table::entry& entry, object_state* state, storage_write& changes);
  std::size_t write_part(std::uint64_t at, bytes body, dot batch, storage_write& changes);
  void write_parts(const locker& lock);
  void prune_offline(const std::vector<saved_version>& replaced, storage_write& changes);
  std::uint64_t write(storage_write changes);

  const options& limits_;
  storage& storage_;
  object_table& objects_;
  const std::uint64_t losses_;
  std::map<object_key, place> places_;
  std::size_t object_bytes_ = 0;  // in all places
  std::size_t batch_bytes_ = 0;   // since the last checkpoint began
  std::uint64_t copies_ = 0;
  std::uint64_t saved_copies_ = 0;
  std::vector<storage_write::range> orphans_;
  std::uint64_t next_number_ = 1;
  std::uint64_t writes_;
  std::deque<std::pair<dot, std::uint64_t>> unconfirmed_;  // batches, and the writes that contain them
  std::map<replica_id, std::uint64_t> skipped_;
  std::optional<checkpoint> run_;
  saved_contacts contacts_;
  storage_write noted_;           // for the next write
  std::set<replica_id> refused_;  // the origins that have records of `note_refused`
  bool has_own_since_ = false;
  std::map<replica_id, offline_writes::process> offline_;  // the records of `note_offline`
  std::size_t offline_bytes_ = 0;                          // in the batches of these origins
};

}  // namespace hearsay::gossip
