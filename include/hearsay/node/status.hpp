// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/gossip/status.hpp>

namespace hearsay {

/// The disk with the data folder of a node.
struct disk_status {
  std::string path;                  ///< of the folder
  std::uint64_t database_bytes = 0;  ///< the size of the database in it
  std::uint64_t unsaved_bytes = 0;   ///< of the writes that wait for the disk
  std::uint64_t free_bytes = 0;      ///< that this process may use; 0 if the folder is gone
  std::uint64_t total_bytes = 0;     ///< of the file system; 0 if the folder is gone
};

/// The `files` that are open on a node.
struct file_status {
  std::size_t here = 0;          ///< the number of those whose bytes are on this node
  std::uint64_t bytes = 0;       ///< their size
  std::size_t only_here = 0;     ///< those of them of which no member has confirmed a copy
  std::size_t missing = 0;       ///< the number of those whose bytes have not arrived
  std::size_t without_room = 0;  ///< those of them that do not fit on the disk
  std::size_t unavailable = 0;   ///< those of them that no peer has
};

/// The condition of a node, as `node::status` returns it and `hearsay status` prints it.
struct node_status : gossip::engine_status {
  std::string name{};                 ///< as a member; empty for a node without members
  replica_id id{};                    ///< see `node::id`
  std::string endpoint{};             ///< see `node::endpoint`
  std::string version{};              ///< of the library, such as "0.4.0"
  std::optional<disk_status> disk{};  ///< nothing without `node_options::data_dir`
  file_status files{};                ///< all 0 without it

  /// Whether other members have all that this node has, so that the loss of this machine loses no data.
  bool safe_to_stop() const { return objects_only_here == 0 && files.only_here == 0; }
};

}  // namespace hearsay
