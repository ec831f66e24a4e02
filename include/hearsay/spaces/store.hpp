// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <hearsay/gossip/storage.hpp>

namespace hearsay::spaces {

/// The hashes of an unloaded space. The server does not load it for a peer with the same hashes.
struct fingerprint {
  std::uint64_t vector = 0;               ///< the hash of the version vector
  std::optional<std::uint64_t> states{};  ///< see `gossip::engine::hash`

  /// False if either hash shows a difference. A writer can send a batch under the id of another one, so equal
  /// vectors are not enough.
  bool matches(const fingerprint& other) const {
    return vector == other.vector && (!states || !other.states || states == other.states);
  }
  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(vector, states);
  }
};

/// What a `store` knows of a space without its records.
struct stored_space {
  std::string name;                         ///< of the space
  std::optional<fingerprint> rests_with{};  ///< nothing unless the space went to sleep after its last change
  std::uint64_t bytes = 0;                  ///< about the size of its objects

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(name, rests_with, bytes);
  }
};

/// A change of one space.
struct space_write {
  stored_space space;               ///< replaces what the store knows
  gossip::storage_write changes{};  ///< of its records
  bool erases = false;              ///< true if the space and all traces of its records go instead
  bool urgent = true;               ///< false if it may wait, as in `gossip::storage::write_later`
};

/// Where a server keeps all its spaces. It is a `gossip::storage` for each, with one order of all writes.
class store {
 public:
  store() = default;
  store(const store&) = delete;
  store& operator=(const store&) = delete;
  /// For deletion through the base class.
  virtual ~store() = default;

  /// @name Reading, on any thread. These functions may wait and throw. They see all confirmed writes.
  /// @{
  /// Returns nothing if the space was never written.
  virtual std::optional<stored_space> find(const std::string& space) = 0;
  /// The first `most` spaces whose names begin with `prefix` and come after `after`, in ascending order.
  virtual std::vector<stored_space> list(const std::string& prefix, const std::string& after,
                                         std::size_t most) = 0;
  /// Calls `take` for each record of a space, in the order of the keys.
  virtual void load(const std::string& space, const gossip::storage::reader& take) = 0;
  /// @}

  /// Takes a write over, and returns its number, from 1 on. See `gossip::storage::write`.
  virtual std::uint64_t write(space_write change) = 0;
  /// Makes the writes so far urgent.
  virtual void hurry() = 0;
  /// The number of writes that survive whatever happens. When it has risen, call `server::stored`.
  virtual std::uint64_t confirmed() const = 0;
  /// See `gossip::storage::full`.
  virtual bool full() const = 0;
  /// See `gossip::storage::failure`.
  virtual std::string failure() const = 0;
};

}  // namespace hearsay::spaces
