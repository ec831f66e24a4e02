// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace hearsay::transport {

/// Owns a descriptor whose `flock` has to end with this process: child processes close their copies.
std::shared_ptr<void> own_lock(int descriptor);

/// A small file that one process has locked, and that all others can read. The lock ends with this object or
/// with the process. Every function throws `std::filesystem::filesystem_error` if the system refuses.
class locked_file {
 public:
  /// Returns nothing if the file is locked, or does not exist and is not to be created. See `create_file`.
  static std::optional<locked_file> try_lock(const std::filesystem::path& path, bool creates = true);
  /// The content of a file, up to 1 MiB. Empty if there is none.
  static std::string text_of(const std::filesystem::path& path);

  /// Replaces the content. A reader can see a mixture of both for a moment.
  void write(std::string_view text) const;
  /// Empties the file and sets its time, which needs no room on the disk.
  void touch() const;
  /// False if somebody has removed or replaced the file.
  bool is_in_place() const;
  /// Removes the file, if that is possible.
  void remove() const noexcept;

 private:
  locked_file(std::filesystem::path path, int file)
      : path_(std::move(path)), file_(file), lock_(own_lock(file)) {}

  std::filesystem::path path_;
  int file_;
  std::shared_ptr<void> lock_;
};

}  // namespace hearsay::transport
