// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <memory>
#include <string>

#include "transport/sqlite/sql.hpp"

namespace hearsay::transport {

/// A new database in an open file. SQLite itself opens only files that have a name. The database has no
/// journal and no locks, and the caller syncs the file.
class descriptor_database {
 public:
  /// Throws `sqlite_error`. The descriptor has to outlive this object.
  explicit descriptor_database(int file);

  sqlite3* get() const { return db_.get(); }

 private:
  int file_;
  const std::string name_;  // of `vfs_`
  sqlite3_vfs vfs_{};
  const std::unique_ptr<sqlite3_vfs, int (*)(sqlite3_vfs*)> registered_{&vfs_, sqlite3_vfs_unregister};
  sqlite_connection db_;
};

}  // namespace hearsay::transport
