// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include <hearsay/gossip/storage.hpp>

#include "transport/sqlite/sql.hpp"

namespace hearsay::transport {

/// Takes the key of a record, and its value with the checksum.
using stored_reader = std::function<void(std::span<const std::byte> key, std::span<const std::byte> value)>;

/// A SQLite file with the records of a node. One thread at a time may use it.
class record_file {
 public:
  /// Opens or creates the file, and keeps other processes out. Throws `sqlite_error`, and
  /// `std::runtime_error` if a later version of hearsay wrote it.
  explicit record_file(std::string path);
  /// If somebody else has touched the file or its log, leaves both as they are.
  ~record_file();

  /// Calls `take` for each record whose key is not below `from`, in the order of the keys. Moves `from`
  /// behind the last one. Throws `sqlite_error` where the file is damaged.
  void read(std::string& from, const gossip::storage::reader& take) const;
  /// Makes changes in one transaction.
  void write(std::span<const gossip::storage_write* const> changes);
  /// Calls `take` for each record as it is stored.
  void read_stored(const stored_reader& take) const;
  /// False if somebody else has removed, replaced or written the file or its log since the last write.
  bool untouched() const { return last_ == seen(); }

  /// Reads a file of records that may be write-protected. Throws `sqlite_error`.
  static void read_only(const std::string& path, const gossip::storage::reader& take);
  /// The same for the records as they are stored.
  static void read_stored(const std::string& path, const stored_reader& take);
  /// A stored value without its checksum. Nothing if that is wrong.
  static std::optional<std::span<const std::byte>> content(std::span<const std::byte> key,
                                                           std::span<const std::byte> value);
  /// The reverse: a value with its checksum.
  static bytes stored(std::span<const std::byte> key, std::span<const std::byte> content);
  /// Gives a new database its table and its version, within a transaction.
  static void create_table(sqlite3* db);
  /// Keeps a damaged file under another name, `damaged1` at its end, and puts a new one with all records that
  /// can be read in its place.
  static void rebuild(const std::string& path);
  /// Takes the last steps of that, if a crash has come between them.
  static void finish_rebuild(const std::string& path);
  /// Renames a file and its logs, as far as they exist. `why` is the end of the new name, before a number.
  static void set_aside(const std::string& path, const std::string& why);
  /// Removes a file and its logs, as far as they exist.
  static void remove(const std::string& path);

 private:
  struct trace {  // what the system tells of a file
    std::uint64_t device = 0, number = 0, size = 0, time = 0;
    bool operator==(const trace&) const = default;
  };
  /// Of the file and its log. All 0 for a program with a file system of its own for SQLite.
  std::array<trace, 2> seen() const;
  void remember();
  void save_room();

  struct statements;

  const std::string path_;
  const child_lock lock_;
  sqlite_connection db_;
  std::array<trace, 2> last_;  // after the last write
  std::unique_ptr<statements> prepared_;
  bool cramped_ = false;     // see `save_room`
  bool overwrites_ = false;  // whether this build of SQLite overwrites what it deletes
};

/// Finds all records in a damaged file, page by page, whatever else is damaged.
void find_records(const std::string& path, const stored_reader& take);

}  // namespace hearsay::transport
