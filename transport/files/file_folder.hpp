// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <sodium.h>

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/system/file.hpp"

namespace hearsay::transport {

/// The hash of the name of an object or a file. No text of a user becomes a part of a path.
using name_hash = std::array<std::byte, 16>;
name_hash hash_of_name(std::string_view name);

using content_hash = std::array<std::byte, 32>;

/// A name in an object.
struct file_key {
  name_hash object{}, name{};

  auto operator<=>(const file_key&) const = default;
};

/// One content under a name.
struct file_id {
  file_key key{};
  content_hash content{};

  auto operator<=>(const file_id&) const = default;

  /// Its 64 bytes in messages and exports.
  bytes encoded() const;
  static std::optional<file_id> decode(std::span<const std::byte> from);
};

std::string hexadecimal(std::span<const std::byte> data);

/// See `file_info::checksum`. All blocks but the last have `file_folder::block_bytes`.
std::uint64_t next_checksum(std::uint64_t before, std::span<const std::byte> block);

/// Computes a `content_hash`.
class content_hasher {
 public:
  content_hasher();
  void add(std::span<const std::byte> data);
  /// Adds the bytes of a file that follow those which it has.
  void catch_up(const open_file& with);
  std::uint64_t size() const { return size_; }
  content_hash value() const;

 private:
  crypto_generichash_state state_{};
  std::uint64_t size_ = 0;
};

/// The bytes of all files of a node, in DATA/files/OBJECT/NAME-CONTENT. A path without a suffix has the whole
/// content, and is on the disk. Any thread may call. All functions throw `std::filesystem::filesystem_error`.
class file_folder {
 public:
  /// What a path holds.
  enum class state : std::uint8_t {
    whole,
    partial,    ///< the beginning, which a peer has sent
    damaged,    ///< it was whole once. It stays until there is a better copy.
    temporary,  ///< a put is writing it. `content` is random.
  };
  struct stored {
    file_id id;
    state is;
  };
  /// Files are read and written in blocks of this size.
  static constexpr std::size_t block_bytes = 1 << 20;

  explicit file_folder(const std::string& data_dir) : root_(std::filesystem::path(data_dir) / "files") {}

  std::filesystem::path path(const file_id& id, state is = state::whole) const;
  /// The size of what is stored, or nothing.
  std::optional<std::uint64_t> size(const file_id& id, state is = state::whole) const;
  /// The objects that have a folder.
  std::vector<name_hash> objects() const;
  /// Everything in the folder of an object. O(files).
  std::vector<stored> list(const name_hash& object) const;

  /// Whether so many further bytes leave the database its reserve: a twentieth of the disk, from 8 to 512
  /// MiB. A node that cannot save takes no updates, not even the erasure of the file that has filled its
  /// disk.
  bool has_room(std::uint64_t size) const;
  /// Opens or creates a path that is not whole. Does not create the data folder, which may be unmounted.
  open_file begin(const file_id& id, state is) const;
  /// Saves a file that `begin` has returned, and makes it the whole content `id`.
  void commit(const open_file& written, const file_id& id) const;
  /// Appends to a file that `begin` has returned, and hashes it. Throws unless the folder `has_room`.
  void append(const open_file& to, content_hasher& hash, std::span<const std::byte> data) const;

  /// Notes that a whole file matches its hash.
  void note_intact(const file_id& id) const;
  /// Whether that was noted within a day, and nobody has changed the file since.
  bool is_intact(const file_id& id) const;
  /// Renames a whole file that does not match its hash.
  void set_damaged(const file_id& id) const;
  /// Deletes what is stored.
  void remove(const stored& which) const;

 private:
  struct check {
    std::uint64_t changed;  // see `file_facts`
    gossip::instant time;
  };

  std::filesystem::path root_;
  mutable std::mutex mutex_;
  mutable std::map<file_id, check> intact_;
};

}  // namespace hearsay::transport
