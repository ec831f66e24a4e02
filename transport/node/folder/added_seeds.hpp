// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

namespace hearsay::transport {

/// The seeds that the processes of a shared folder have added with `node::add_peer`. They are for the keeper,
/// which can run in any process, so they lie in a file of the folder. Any thread may use this class.
class added_seeds {
 public:
  static constexpr std::size_t most = 256;  ///< a further seed replaces the oldest one

  explicit added_seeds(const std::filesystem::path& folder) : path_(folder / "keeper.seeds") {}

  /// Throws `gossip::storage_error` if the file cannot be written.
  void add(const std::string& seed) const;
  bool empty() const;
  /// The seed that was added last, or empty.
  std::string last() const;
  /// The seeds, the oldest first. None while a process changes them, or if the file cannot be read.
  std::vector<std::string> all() const;
  void clear() const;

 private:
  std::vector<std::string> read() const;  // may miss some without the lock of the file

  const std::filesystem::path path_;
};

}  // namespace hearsay::transport
