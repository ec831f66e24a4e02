// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/gossip/object_key.hpp>

namespace hearsay::gossip {

/// Changes of a `storage` that belong together.
struct storage_write {
  /// A key and its new value.
  struct record {
    std::string key;  ///< any bytes
    bytes value;      ///< any bytes
  };
  /// All keys from `first` up to, but not including, `end`.
  struct range {
    std::string first;  ///< the first key
    std::string end;    ///< the key after the last one
  };

  std::vector<range> erased;    ///< removed first
  std::vector<record> records;  ///< then added or replaced
  /// The value of `storage::losses` that the writer knew. If it has risen since, this write has no effect.
  std::uint64_t losses = 0;
  /// True if the storage has everything with this write, even if it has lost all earlier ones.
  bool complete = false;
  /// Objects that a late erasure has ended, although they had much newer writes. The storage of a `data_dir`
  /// exports them before it makes this write or a later one. Other storages can ignore them.
  std::vector<object_key> rollbacks{};
};

/// An update cannot be saved, for example because the disk is full.
class storage_error : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// An erasure or a restore has discarded updates that this node made before it heard of that. The node goes
/// on working, so the program can make these updates again.
class discarded_error : public storage_error {
 public:
  using storage_error::storage_error;
};

/// Where a node keeps what has to survive its process: a map from keys to values, ordered by the bytes of the
/// keys.
///
/// An engine with a storage (`options::storage`) reads it once, at its start. Then it only writes. It never
/// waits: peers do not see a batch of this node before the storage has confirmed it, and everything else goes
/// on. Only one engine may use a storage.
class storage {
 public:
  /// Receives a record. Without a value, it was damaged. Without a key, any number of records are missing.
  using reader = std::function<void(std::string_view key, std::optional<std::span<const std::byte>> value)>;

  storage() = default;
  storage(const storage&) = delete;
  storage& operator=(const storage&) = delete;
  /// For deletion through the base class.
  virtual ~storage() = default;

  /// Calls `take` for each record, in the order of the keys.
  virtual void load(const reader& take) = 0;
  /// Takes a write over and returns at once. After a crash or a power failure at any moment, the storage has
  /// to contain the first n writes, entirely, and nothing of the others. n is at least the last result of
  /// `confirmed`.
  virtual void write(storage_write changes) = 0;
  /// The number of writes that survive whatever happens. When it has risen, the caller of the engine calls
  /// `engine::stored`.
  virtual std::uint64_t confirmed() const = 0;
  /// True while too much waits to be written. The engine then leaves out what a later checkpoint will
  /// contain: the batches of other nodes.
  virtual bool full() const { return false; }
  /// Rises when the storage has lost what it had confirmed, for example because somebody removed the file. It
  /// is empty then, and the engine writes everything again.
  virtual std::uint64_t losses() const { return 0; }
  /// Why writes fail at the moment. Empty if they do not. The storage tries again until they succeed.
  virtual std::string failure() const { return {}; }
  /// True if the last write has not failed, so that a `failure` only means that a write takes too long.
  virtual bool only_slow() const { return false; }

  /// Like `write`, for changes that nobody waits for: the batches of other nodes. The storage may collect
  /// them for a fraction of a second, so that many share a transaction. A `write` ends that.
  virtual void write_later(storage_write changes) { write(std::move(changes)); }
  /// Ends it, too: somebody waits for the writes so far.
  virtual void hurry() {}
};

}  // namespace hearsay::gossip
