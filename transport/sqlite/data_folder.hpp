// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <memory>
#include <string>
#include <vector>

namespace hearsay::transport {

/// Creates a folder that only this user can enter, unless it exists. Throws `std::runtime_error`.
void create_private_folder(const std::string& path);

/// The folder in which a node keeps its data. No other process can use it meanwhile.
///
/// The lock is that of the folder itself (`flock`). SQLite's own lock, which earlier versions of hearsay look
/// at, ends as soon as this process closes any copy of the file, for example after a backup.
class data_folder {
 public:
  /// Creates the folder if there is none, and enters it. `closed`: the node belongs to a closed cluster. From
  /// then on, no node without a key can enter.
  data_folder(const std::string& path, bool closed);

  /// Locks the folder. Throws `std::runtime_error` if it is gone, or another process uses it.
  void enter();
  /// Ends the lock.
  void leave() { lock_.reset(); }

  /// An absolute path, because the program may change its working folder.
  const std::string& path() const { return path_; }

 private:
  const std::string path_;
  const bool closed_;
  bool mounted_ = false;  // whether the folder is a file system of its own
  std::shared_ptr<void> lock_;
};

}  // namespace hearsay::transport
