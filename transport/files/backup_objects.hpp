// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include <hearsay/gossip/message.hpp>
#include <hearsay/node/backup.hpp>
#include <hearsay/node/files.hpp>

#include "transport/files/file_folder.hpp"

namespace hearsay::transport {

/// The records of a backup by their keys, with their checksums.
using backup_records = std::map<bytes, bytes>;

/// The objects of the program in the records of a backup.
struct backup_objects {
  /// A file that one of them names.
  struct named_file {
    std::string object, name;
    file_info info;
  };

  /// Reads the records. With `lacks_records`, some may be missing. Keeps only the objects with these `names`,
  /// if there are any. Throws `std::invalid_argument` if the backup has no object with one of them.
  backup_objects(backup_records records, bool lacks_records, const std::vector<std::string>& names);

  /// Leaves out the objects with this name.
  void remove(const std::string& name);
  /// Adds to `report.flaws`, or counts the flaw in the last line.
  void add_flaw(std::string text);

  backup_report report;
  std::vector<gossip::object_delta> deltas;       ///< see `gossip::to_import`
  timestamp shown;                                ///< see `gossip::latest_shown`
  std::map<file_id, named_file> files;            ///< those that have bytes
  std::map<std::string, timestamp> newest_files;  ///< the latest stamp in each set of files
  std::vector<file_id> added;       ///< the files whose bytes `read_pieces` has brought into the folder
  std::set<std::string> damaged;    ///< the names of the objects that lack a part or a file
  bool any_may_be_damaged = false;  ///< true if nobody can tell which objects a lost record had

 private:
  void list(const std::vector<std::string>& names);
  void add_files(const std::string& object, std::span<const gossip::object_delta* const> parts,
                 backup_report::object& row);

  std::size_t unlisted_flaws_ = 0;
};

}  // namespace hearsay::transport
