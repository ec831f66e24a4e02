// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <hearsay/spaces/store.hpp>

#include "transport/sqlite/sql.hpp"

namespace hearsay::transport {

/// The spaces whose records have changed, in the order of their last changes.
struct changed_spaces {
  struct entry {
    spaces::stored_space space;
    bool deleted;
  };
  std::vector<entry> page;
  std::int64_t cursor = 0;  ///< where the next page begins
  bool more = false;        ///< whether there is one already
};

/// One connection to the SQLite file of a server; see docs/internals/spaces.md for its tables. One thread at
/// a time may use it. The functions throw `sqlite_error`.
///
/// Each space has a key that encrypts its records. SQLite leaves copies of deleted rows in the unused parts
/// of its pages, even with `secure_delete`. It overwrites a key in its place, though.
class space_file {
 public:
  static std::string path_in(const std::string& folder) { return folder + "/spaces.sqlite"; }
  /// The name of a `copy` until it is whole.
  static std::string draft_for(const std::string& path) { return path + ".part"; }
  /// Checks all pages of a file, which a server may be using.
  static bool is_intact(const std::string& path);

  /// The one connection that `writes` creates the file if there is none, and has to be the first. Throws
  /// `std::runtime_error` for a file of another program or a later version.
  space_file(std::string path, bool writes);
  ~space_file();

  /// @name See `spaces::store`.
  /// @{
  std::optional<spaces::stored_space> find(const std::string& space);
  std::vector<spaces::stored_space> list(const std::string& prefix, const std::string& after,
                                         std::size_t most);
  void load(const std::string& space, const gossip::storage::reader& take);
  /// @}
  /// Looks at the next `most` changes after a cursor, and returns those of spaces with a prefix.
  changed_spaces changes(std::int64_t cursor, const std::string& prefix, std::size_t most);
  /// The number of spaces.
  std::uint64_t count();

  /// Makes changes in one transaction.
  void write(std::span<const spaces::space_write> changes);
  /// Empties SQLite's log, which has the keys of deleted spaces. Returns false if a reader still needs it.
  bool empty_log(std::chrono::milliseconds patience);
  /// True if somebody has removed or replaced the file or its log.
  bool is_gone() const;

  /// Checks a file, and copies it to a path at which there is none. Throws `std::runtime_error`.
  /// If it fails, `keeps_draft` leaves an empty draft, beside which no server starts.
  static void copy(const std::string& from, const std::string& to, bool keeps_draft);

 private:
  struct statements;
  void apply(const spaces::space_write& change);

  const std::string path_;
  sqlite_connection db_;
  std::unique_ptr<statements> prepared_;
  std::int64_t last_change_ = 0;
};

}  // namespace hearsay::transport
