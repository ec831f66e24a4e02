// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <memory>
#include <string>

/// Lets the child of a process that has used SQLite open the same database later.
namespace hearsay::transport {

/// From now on, a `fork` waits until no thread holds one of SQLite's global mutexes. The child could never
/// take it.
void guard_sqlite_at_forks();

/// Keeps other processes from a database in place of SQLite, if this process is a child. SQLite remembers the
/// locks of the parent there, and would refuse the file for ever.
class child_lock {
 public:
  /// Throws `sqlite_error` if the file is in use.
  explicit child_lock(const std::string& path);

  /// The VFS with which to open the file, or null for the default one.
  const char* vfs() const { return lock_.use_count() != 0 ? "unix-none" : nullptr; }

 private:
  std::shared_ptr<void> lock_;
};

}  // namespace hearsay::transport
