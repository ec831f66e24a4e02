// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace hearsay::transport {

/// The size of a page in the files of hearsay.
inline constexpr std::size_t page_size = 4096;

/// The write-ahead log (WAL) of a SQLite file, read without SQLite.
///
/// SQLite takes the first frame with a wrong checksum for the end of a write that a crash has interrupted. It
/// silently drops that frame and all later ones, even if they belong to confirmed transactions.
class write_ahead_log {
 public:
  /// One version of a page.
  struct frame {
    std::uint64_t page = 0;
    std::uint64_t offset = 0;  ///< of the page in the log
    std::uint64_t commit = 0;  ///< the number of pages in the database if the frame ends a transaction, or 0
    bool intact = false;       ///< its checksum continues that of the frame before it
  };

  /// Reads the log of this database. A log that is missing has no frames.
  explicit write_ahead_log(const std::string& database);

  /// The frames that were written since the log was last restarted, including those behind a damaged one.
  const std::vector<frame>& frames() const { return frames_; }

  /// Whether SQLite would drop a confirmed transaction, or the database is gone. Damage to the last
  /// transaction goes unnoticed, because it looks like an interrupted write.
  static bool damaged(const std::string& database);

 private:
  std::vector<frame> frames_;
  std::optional<std::uint64_t> first_refused_;  // the offset at which SQLite stops
  bool confirmed_behind_ = false;               // a transaction at or behind that offset was confirmed
};

}  // namespace hearsay::transport
