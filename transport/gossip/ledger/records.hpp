// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/object/expired_entries.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/storage.hpp>

#include "transport/gossip/ledger/seed_addresses.hpp"

namespace hearsay::gossip {

/// What a node saves about its contacts. Times are milliseconds since the Unix epoch.
struct saved_contacts {
  std::uint64_t last = 0;         ///< when this node last heard from any peer, or 0
  std::vector<lost_peer> lost{};  ///< the latest one last

  bool operator==(const saved_contacts&) const = default;
  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(last, lost);
  }
};

/// The format of a ledger in a `storage`. docs/internals/wire.md describes it.
namespace records {

/// The first byte of a key says what the record is. The order is that in which they are read.
enum class kind : char {
  head = '1',
  object = '2',
  part = '3',
  batch = '4',
  ended = '5',
  receipts = '6',
  ages = '7',
  contacts = '8',
  more_head = '9',
  own_origins = 'a',
  own_since = 'b',
  refused = 'c',
  offline = 'd',
  fold = 'e',
  history = 'f',
  delivered = 'g',
  discards = 'h',
  tidying = 'i',
  completeness = 'j',
  leftovers = 'k',
  sources = 'l',
  dead_entries = 'm',
  damage = 'n',
  // A sync server keeps a record of its own under 's'.
  times = 't',
  dropped = 'z'
};

/// The parts of a state are numbered from 0. Then come its receipts, and then the deltas that are set aside.
/// If the receipts came last, a dead entry among these deltas would get in at the next start.
inline constexpr std::uint64_t after_state = std::uint64_t{1} << 32;

/// The origin under which a storage keeps a restore that is in none of its batches. No replica has this id.
inline constexpr replica_id copied_restores{};

/// The key of a record.
template <class... Numbers>
std::string key(kind which, Numbers... numbers) {
  std::string made(1, static_cast<char>(which));
  [[maybe_unused]] const auto add = [&](std::uint64_t number) {  // in the order of the numbers
    for (int shift = 56; shift >= 0; shift -= 8) made += static_cast<char>(number >> shift);
  };
  (add(numbers), ...);
  return made;
}
/// The key of the record `own_since` of an object.
std::string own_since_key(const object_key& object);
/// The key of the record with the `write_times` of an object.
std::string times_key(const object_key& object);
/// The range with just this key.
storage_write::range only(const std::string& key);
/// Adds to a write the removal of all records of the object with this number.
void erase_object(std::uint64_t number, storage_write& changes);

/// An entry of the version vector as it was saved.
struct saved_version {
  replica_id origin;           ///< see `version_vector::entry`
  std::uint64_t sequence = 0;  ///< likewise
  std::uint64_t folded = 0;    ///< 1 for a folded entry. Before version 0.4, the time of its expiry

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(origin, sequence, folded);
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
  bool of_state() const { return place < after_state; }

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(body, batch);
  }
};

/// What a checkpoint saves beside its objects.
struct head {
  std::vector<saved_version> vector;
  timestamp last;
  std::uint64_t next_number = 1;
  std::uint64_t objects = 0;  // how many there are

  template <class Archive>
  void serialize(Archive& archive) {
    archive(vector, last, next_number, objects);
  }
};

/// A batch, and the latest stamp that was in use when it was saved.
struct logged_batch {
  bytes body;
  timestamp last;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(body, last);
  }
};

/// A process that has written before any peer could tell it of erasures. Its batches stay in the storage, so
/// that a later process can send its writes again.
struct offline_process {
  std::uint64_t started = 0;  ///< by the wall clock, in milliseconds
  std::uint64_t first = 0;    ///< the batch of its first such write

  template <class Archive>
  void serialize(Archive& archive) {
    archive(started, first);
  }
};

/// The batches in which one process of this node has written to one object.
struct run {
  replica_id origin;
  std::uint64_t first = 0, last = 0;
  std::uint64_t wall = 0;  ///< at the last write that a peer has, or later
  bool repeated = false;   ///< true if they belong to an earlier era, and the writes were sent again
  bool current = false;    ///< true if this process has made or repeated them

  template <class Archive>
  void serialize(Archive& archive) {
    archive(origin, first, last, wall, repeated);
  }
};

/// How an object or an erased name has come about.
struct history {
  bytes erasure;  ///< see `object_table::entry`
  std::vector<run> runs;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(erasure, runs);
  }
};

/// Whether a storage has had the data of its cluster.
struct completeness {
  bool caught_up = false;
  /// After damage: with these batches, it has all again that it had. Empty if nobody knows them.
  std::vector<version_vector::entry> had{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(caught_up, had);
  }
};

/// What a storage has had before it lost records.
struct damage {
  std::vector<version_vector::entry> had{};
  bool may_have_had_more = false;  ///< the lost records may have included the last batches

  template <class Archive>
  void serialize(Archive& archive) {
    archive(had, may_have_had_more);
  }
};

/// Where an object is.
struct place {
  std::uint64_t number = 0;  ///< in the keys of its records; 0 if it is not there
  std::size_t bytes = 0;     ///< of its parts
};

/// What takes the room in a storage.
struct layout {
  std::map<object_key, place> places;  ///< of all objects
  std::uint64_t next_number = 1;       ///< for a place
  std::size_t object_bytes = 0;        ///< in all places
  std::uint64_t next_fold = 0;         ///< the number for the record of a fold
  std::size_t batch_bytes = 0;         ///< since the last checkpoint began
};

/// What a storage contains.
struct content {
  std::vector<saved_version> vector;               ///< of the last checkpoint
  timestamp last;                                  ///< no later stamp was in use
  timestamp accepted;                              ///< see `stamp_check::accept`
  causal_context unlisted;                         ///< see `gaps::unlisted` and `gaps::encode`
  std::vector<replica_id> own_origins;             ///< see `own_writes::origins`
  std::map<object_key, std::uint64_t> own_since;   ///< see `object_table::entry`
  std::map<dot, std::vector<object_key>> refused;  ///< see `recorder::note_refused`
  std::map<replica_id, offline_process> offline;   ///< see `recorder::note_offline`
  std::vector<std::pair<saved_object, std::vector<saved_part>>> objects;  ///< of the last checkpoint
  std::map<object_key, std::vector<expiry_note>> expired;  ///< entries that the parts of these objects lack
  std::map<object_key, bytes> ages;                        ///< of their tombstones; see `sweeper::saved`
  std::set<std::pair<dot, object_key>> tidyings;           ///< see `recorder::note_tidying`
  std::map<object_key, history> histories;                 ///< of these objects
  std::vector<version_vector::entry> delivered;            ///< see `own_writes`
  std::uint64_t delivered_at = 0;                          ///< none of these batches is later
  std::vector<version_vector::entry> leftovers;            ///< see `copy_intake::leftovers`
  seed_addresses sources;                                  ///< see `durability::sources`
  bool dead_entries = false;                               ///< see `durability::may_have_dead_entries`
  std::vector<std::string> discards;                       ///< see `discards::restore`
  std::map<object_key, write_times> times;                 ///< see `late_erasures`
  saved_contacts contacts;                                 ///< see `recorder::save`
  std::vector<std::pair<dot, bytes>> batches;              ///< in ascending order
  std::vector<std::vector<version_vector::entry>> folds;   ///< their lists, the oldest first
  std::size_t damaged = 0;      ///< the number of damaged records; if it is not 0, `vector` is empty
  std::uint64_t missing = 0;    ///< the number of objects that are gone or lack a part
  bool unknown = false;         ///< true if nobody knows how many records are damaged
  std::optional<bool> dropped;  ///< see `recorder::drop`; only clients after version 0.4 save it
  std::optional<records::completeness> completeness;  ///< as noted, or as the damage has left it
  std::optional<records::damage> damage;              ///< unless it was repaired
  bool was_erased_copy = false;                       ///< see `recorder::load`
  records::layout layout;                             ///< of all this
  storage_write useless;  ///< removes damaged records, and the parts of a checkpoint that did not end
};

/// Reads all records, and changes none.
content read(storage& from);
/// The same for a function like `storage::load`.
content read(const std::function<void(const storage::reader&)>& load);

}  // namespace records

}  // namespace hearsay::gossip
