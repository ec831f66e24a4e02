// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <filesystem>

#include <hearsay/node/detail/system_calls.hpp>

namespace hearsay::transport {

/// A new file that only its owner can read, and that gets its name when it is complete. Until then it has no
/// name, so not even SIGKILL leaves it behind. Where the system lacks `O_TMPFILE`, it is called
/// PATH.PID.part meanwhile. Every function throws `std::filesystem::filesystem_error` if the system refuses.
class draft_file {
 public:
  /// `path` is absolute. An empty file there is written in place, because its creator may have it open.
  explicit draft_file(std::filesystem::path path);
  draft_file(const draft_file&) = delete;
  draft_file& operator=(const draft_file&) = delete;
  /// Discards the content, unless it is published.
  ~draft_file();

  int get() const { return file_.get(); }
  /// Returns when the content is on the disk under its name. Replaces no other file.
  void publish();

 private:
  const std::filesystem::path path_;
  std::filesystem::path part_;  // empty if the draft needs no name of its own
  detail::descriptor file_;
  const bool in_place_;
  bool published_ = false;
};

}  // namespace hearsay::transport
