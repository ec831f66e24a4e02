// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <sqlite3.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>

#include "transport/sqlite/forks.hpp"

/// What this folder needs of SQLite's interface.
namespace hearsay::transport {

/// An error of SQLite, with its result code.
struct sqlite_error : std::runtime_error {
  sqlite_error(sqlite3* db, int result)
      : std::runtime_error(db ? sqlite3_errmsg(db) : sqlite3_errstr(result)), code(result & 0xff) {}
  /// Whether the file is damaged.
  bool damage() const { return code == SQLITE_CORRUPT || code == SQLITE_NOTADB; }
  int code;
};

/// An open database. It closes itself.
struct sqlite_closer {
  void operator()(sqlite3* open) const { sqlite3_close_v2(open); }
};
using sqlite_connection = std::unique_ptr<sqlite3, sqlite_closer>;

/// Opens a database. `flags` and `vfs` are those of `sqlite3_open_v2`.
inline sqlite_connection open_database(const std::string& path, int flags, const char* vfs = nullptr) {
  guard_sqlite_at_forks();
  sqlite3* opened = nullptr;
  const int result = sqlite3_open_v2(path.c_str(), &opened, flags | SQLITE_OPEN_NOMUTEX, vfs);
  sqlite_connection db(opened);
  if (result != SQLITE_OK) throw sqlite_error(opened, result);
  // Without this, a commit on macOS can stay in the cache of the disk. Other systems ignore it.
  if (const int set = sqlite3_exec(opened, "PRAGMA fullfsync = ON", nullptr, nullptr, nullptr);
      set != SQLITE_OK)
    throw sqlite_error(opened, set);
  return db;
}

/// Opens a database without writing anything, not even beside it.
sqlite_connection open_read_only(const std::string& path);

/// A prepared statement.
class sql_statement {
 public:
  sql_statement(sqlite3* db, std::string_view text) : db_(db) {
    check(sqlite3_prepare_v2(db, text.data(), static_cast<int>(text.size()), &made_, nullptr));
  }
  sql_statement(const sql_statement&) = delete;
  sql_statement& operator=(const sql_statement&) = delete;
  ~sql_statement() { sqlite3_finalize(made_); }

  void bind(int place, std::span<const std::byte> value) {
    check(sqlite3_bind_blob64(made_, place, value.data() ? static_cast<const void*>(value.data()) : "",
                              value.size(), SQLITE_STATIC));
  }
  void bind_text(int place, const std::string& value) {
    check(sqlite3_bind_text(made_, place, value.c_str(), -1, SQLITE_STATIC));
  }
  void bind(int place, const std::string& value) { bind(place, std::as_bytes(std::span(value))); }
  void bind_number(int place, std::int64_t value) { check(sqlite3_bind_int64(made_, place, value)); }
  /// Ends the statement before its last row.
  void reset() { sqlite3_reset(made_); }
  /// Runs the statement up to its next row. Returns false if there is none.
  bool next() {
    const int result = sqlite3_step(made_);
    if (result == SQLITE_ROW) return true;
    sqlite3_reset(made_);
    if (result != SQLITE_DONE) throw sqlite_error(db_, result);
    return false;
  }
  std::span<const std::byte> column(int index) {
    const auto* const data = static_cast<const std::byte*>(sqlite3_column_blob(made_, index));
    return {data, static_cast<std::size_t>(sqlite3_column_bytes(made_, index))};
  }
  std::string text(int index) {
    const auto found = column(index);
    return {reinterpret_cast<const char*>(found.data()), found.size()};
  }
  std::int64_t large_number(int index) { return sqlite3_column_int64(made_, index); }
  int number() { return sqlite3_column_int(made_, 0); }

 private:
  void check(int result) {
    if (result != SQLITE_OK) throw sqlite_error(db_, result);
  }

  sqlite3* db_;
  sqlite3_stmt* made_ = nullptr;
};

inline void execute(sqlite3* db, const std::string& text) {
  if (const int result = sqlite3_exec(db, text.c_str(), nullptr, nullptr, nullptr); result != SQLITE_OK)
    throw sqlite_error(db, result);
}

/// The number that a statement returns, or 0.
inline int number(sqlite3* db, std::string_view text) {
  sql_statement statement(db, text);
  return statement.next() ? statement.number() : 0;
}

}  // namespace hearsay::transport
