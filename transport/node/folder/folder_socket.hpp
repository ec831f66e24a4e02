// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <filesystem>
#include <string>

#include <hearsay/node/detail/system_calls.hpp>

namespace hearsay::transport {

/// Names the Unix socket of a shared folder's keeper. An address has room for about 100 bytes, so the one for
/// a longer path leads through a descriptor of the folder. That needs /proc.
class folder_socket {
 public:
  explicit folder_socket(const std::filesystem::path& folder);

  const std::filesystem::path& file() const { return file_; }
  /// The address for this process, which never changes. The call points it at the folder that has the path
  /// now.
  std::string address() const;

 private:
  const std::filesystem::path file_;
  detail::descriptor folder_;  // only for a long path
};

}  // namespace hearsay::transport
