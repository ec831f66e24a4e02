// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <hearsay/crdt/replica_id.hpp>

namespace hearsay::transport {

/// The permission for one process to continue the id of the one before; see `node_options::keep_writer`. It
/// is a file beside the database, and is valid only for the very database file that its process has closed. A
/// copy of that file has another inode or change time, which no program can set.
struct writer_ticket {
  static constexpr const char* file_name = "writer";  ///< in the folder

  replica_id id{};         ///< of the writer
  std::uint64_t salt = 0;  ///< from which a node with a key has made the id
};

/// What a process finds at its start.
struct found_ticket {
  std::optional<writer_ticket> ticket{};  ///< a valid one
  std::string fault{};                    ///< why there is none; empty in a folder without data
};

/// Reads the ticket beside a database that is not open yet, and removes it durably, so that no second process
/// can use it. A ticket that cannot be removed is not valid.
found_ticket take_ticket(const std::string& database);
/// Writes the ticket beside a database that was closed with all its writes. If that fails, the next process
/// takes a new id.
void leave_ticket(const std::string& database, const writer_ticket& ticket);

}  // namespace hearsay::transport
