// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include <hearsay/gossip/options.hpp>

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
  bool contains(const std::string& seed) const { return std::ranges::count(read(), seed) != 0; }
  /// The seed that was added last, or empty.
  std::string last() const;
  /// The time since then. It is long if there is none, or if the clock was set back.
  gossip::duration age() const;
  /// The seeds, the oldest first. None while a process changes them, or if the file cannot be read.
  std::vector<std::string> all() const;
  void clear() const;

 private:
  std::vector<std::string> read() const;  // may miss some without the lock of the file

  const std::filesystem::path path_;
};

}  // namespace hearsay::transport
