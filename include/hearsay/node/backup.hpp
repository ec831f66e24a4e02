// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <hearsay/gossip/storage.hpp>

namespace hearsay {

class node;

/// What a file of `node::export_to` contains.
struct backup_report {
  /// One object.
  struct object {
    std::string name;         ///< of the object
    std::string type;         ///< see `gossip::object_info`
    std::uint64_t bytes = 0;  ///< what it takes in the file, with the bytes of its files
    std::size_t files = 0;    ///< for a set of `files`: their number
  };
  /// The most flaws that are listed. A last line counts the others.
  static constexpr std::size_t most_flaws = 1000;

  std::vector<object> objects;     ///< in the order of their names
  std::vector<std::string> flaws;  ///< what is damaged or missing; empty if all of it can be restored
};

/// Reads a whole backup, and checks the checksum of each record and the hash of each file. Needs no node.
/// Throws `std::runtime_error` if the file is no export.
backup_report verify_backup(const std::string& file);

/// A backup as a stream, with which the process that has the file can differ from the one with the node.
namespace detail {

/// All records come before all blocks.
struct backup_piece {
  enum class sort : std::uint8_t {
    record,  ///< of the database, with its checksum
    block,   ///< the next bytes of the file whose id is `key`
    damage,  ///< some records may be missing
  };
  sort is;
  std::span<const std::byte> key{}, value{};
};
using backup_sink = std::function<void(const backup_piece&)>;
using backup_source = std::function<void(const backup_sink&)>;

/// Passes on all that can be read of a backup. Throws `std::runtime_error` if the file is no export.
void read_backup(const std::string& file, const backup_sink& to);
/// Writes a file that is new or empty, and returns when it is on the disk. Only its owner can read it.
/// A new file appears only when it is whole.
void write_backup(const std::string& file, const backup_source& from);
/// See `hearsay::verify_backup`.
backup_report verify_backup(const backup_source& from);

/// What an import does.
struct import_plan {
  std::vector<std::string> names{};  ///< empty for all
  bool restores = false;             ///< see `node::restore_from`
  bool keeps_files = true;           ///< false only checks their bytes
  /// If set, a restore begins only if a majority answers within this time. It then waits until a majority
  /// has it, or has made no progress for this time.
  std::optional<std::chrono::milliseconds> majority_patience{};
  std::function<bool()> is_abandoned{};            ///< true if the caller has gone; no change begins then
  std::function<void(const std::string&)> warn{};  ///< takes each warning in place of the node's log
};

/// An import or a restore has begun, but is not confirmed. It may still take effect.
class open_outcome : public gossip::storage_error {
 public:
  using storage_error::storage_error;
};

/// The backups of a node as streams.
struct backup_access {
  /// Returns the flaws that the pieces do not show. `warn` learns which members do not answer.
  static std::vector<std::string> export_to(const node& from, const backup_sink& to,
                                            const std::function<void(const std::string&)>& warn);
  /// Returns the objects that were merged, and the flaws. Merges nothing if `from` throws.
  static backup_report import_from(const node& to, const backup_source& from, const import_plan& plan);
  /// Asks the members, or the server. True if no majority has answered within `patience`.
  static bool is_cut_off(const node& which, std::chrono::milliseconds patience);
};

}  // namespace detail
}  // namespace hearsay
