// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <filesystem>
#include <string>

namespace hearsay::transport {

/// The file `space` in the data folder of a client: whose data the folder has.
struct folder_owner {
  /// Reads the file. Throws `std::runtime_error` if it names another space, or cannot be read. Without a
  /// folder, nothing is read or saved.
  folder_owner(const std::string& folder, std::string name);

  /// Saves what a server has said, and waits for the disk if it is new. Throws `std::runtime_error`.
  void admit(const std::string& by, bool writes);

  const std::filesystem::path file;
  const std::string space;
  std::string user;  ///< empty until a server has named one
  bool may_write = true;

 private:
  void save(const std::string& by, bool writes) const;
};

}  // namespace hearsay::transport
