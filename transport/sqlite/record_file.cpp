// SPDX-License-Identifier: BSL-1.0
#include "transport/sqlite/record_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <stdexcept>

#include <hearsay/wire/frame.hpp>

#include "transport/sqlite/creation_mark.hpp"
#include "transport/sqlite/write_ahead_log.hpp"
#include "transport/system/calls.hpp"

namespace hearsay::transport {
namespace {

namespace fs = std::filesystem;

constexpr int format_version = 1;
// The ends of the names of a file, and of those that belong to it.
constexpr std::array<const char*, 5> file_ends{"", "-wal", "-journal", "-shm", creation_mark::name_end};
constexpr const char* rebuilt_end = ".rebuilt";  // of a whole copy that has yet to replace its original
constexpr int application = 0x68656172;          // "hear", so that `file` recognizes the database

// The checksum of a record stands before its value. SQLite has none for the pages of a database.
constexpr std::size_t checksum_size = 8;

void append_checksum(bytes& to, std::span<const std::byte> key, std::span<const std::byte> value) {
  const std::uint64_t sum = wire::hash(key) * 31 + wire::hash(value);
  for (std::size_t i = 0; i < checksum_size; ++i) to.push_back(static_cast<std::byte>(sum >> (8 * i)));
}

bool valid(std::span<const std::byte> key, std::span<const std::byte> value) {
  if (value.size() < checksum_size) return false;
  bytes sum;
  append_checksum(sum, key, value.subspan(checksum_size));
  return std::ranges::equal(sum, value.first(checksum_size));
}

void read_from(sqlite3* db, std::string& from, const gossip::storage::reader& take) {
  const std::string first = from;
  sql_statement all(db, "SELECT key, value FROM records WHERE key >= ? ORDER BY key");
  all.bind(1, first);
  while (all.next()) {
    const auto key = all.column(0), value = all.column(1);
    from.assign(reinterpret_cast<const char*>(key.data()), key.size());
    take(from, record_file::content(key, value));
    from += '\0';
  }
}

void read_all(sqlite3* db, const stored_reader& take) {
  sql_statement all(db, "SELECT key, value FROM records ORDER BY key");
  while (all.next()) take(all.column(0), all.column(1));
}

// Call this before SQLite opens the file, because SQLite then overwrites the frames that it has dropped.
const std::string& check_log(const std::string& path) {
  if (write_ahead_log::damaged(path)) throw sqlite_error(nullptr, SQLITE_CORRUPT);
  return path;
}

const std::string& create(const std::string& path) {
  creation_mark::create_with_database(path);
  return path;
}

}  // namespace

struct record_file::statements {
  explicit statements(sqlite3* db)
      : erase(db, "DELETE FROM records WHERE key >= ? AND key < ?"),
        put(db, "INSERT OR REPLACE INTO records VALUES (?, ?)") {}
  sql_statement erase, put;
};

record_file::record_file(std::string path)
    : path_(std::move(path)),
      lock_(create(check_log(path_))),
      db_(open_database(path_, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, lock_.vfs())) {
  sqlite3* const db = db_.get();
  execute(db, "PRAGMA locking_mode = EXCLUSIVE");  // until the process ends, however that happens
  const int version = number(db, "PRAGMA user_version");
  if (version == 0 && !creation_mark::exists(path_)) throw sqlite_error(nullptr, SQLITE_CORRUPT);
  if (version == 0) execute(db, "PRAGMA auto_vacuum = INCREMENTAL");  // writes something each time
  execute(db, "PRAGMA journal_mode = WAL");
  execute(db, "PRAGMA synchronous = FULL");
  execute(db, "PRAGMA journal_size_limit = 4194304");
  if (version > format_version) {
    throw std::runtime_error(
        fmt::format("the data in {} has format {}, and this version of hearsay reads formats up to {}: use a "
                    "later version",
                    fs::path(path_).parent_path().string(), version, format_version));
  }
  execute(db, "BEGIN IMMEDIATE");      // from now on, the file is locked
  if (version == 0) create_table(db);  // a full disk can still be read
  execute(db, "COMMIT");
  creation_mark::remove(path_);
  overwrites_ = number(db, "PRAGMA secure_delete") != 0;
  prepared_ = std::make_unique<statements>(db);
  last_ = seen();
}

record_file::~record_file() {
  // SQLite would remove whatever has the name of the log by now.
  if (!untouched()) sqlite3_db_config(db_.get(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
}

std::array<record_file::trace, 2> record_file::seen() const {
  std::array<trace, 2> all{};
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (const auto found = facts_of(path_ + file_ends[i]))
      all[i] = {found->device, found->number, found->size, found->written};
  }
  return all;
}

// Notes how a write has changed the files, unless they are others by now.
void record_file::remember() {
  const auto now = seen();
  for (std::size_t i = 0; i < now.size(); ++i) {
    const trace none{}, &before = last_[i];
    if (before == none || (before.device == now[i].device && before.number == now[i].number))
      last_[i] = now[i];
  }
}

void record_file::read(std::string& from, const gossip::storage::reader& take) const {
  read_from(db_.get(), from, take);
}

// After the disk was full, the log must not take the room that somebody frees. SQLite could then never move
// it into the file. So each transaction begins with an empty log, until there is plenty of room again.
void record_file::save_room() {
  constexpr std::uint64_t usual_log = 8 << 20;
  std::error_code unknown;
  cramped_ = fs::space(path_, unknown).available < 2 * last_.front().size + usual_log;
  // Overwriting free pages would put all of them into the log.
  execute(db_.get(), fmt::format("PRAGMA secure_delete = {}", cramped_      ? "FAST"
                                                              : overwrites_ ? "ON"
                                                                            : "OFF"));
  // If this fails, the transaction may still fit.
  sqlite3_wal_checkpoint_v2(db_.get(), nullptr, SQLITE_CHECKPOINT_TRUNCATE, nullptr, nullptr);
}

void record_file::write(std::span<const gossip::storage_write* const> changes) {
  sqlite3* const db = db_.get();
  try {
    if (cramped_) save_room();
    execute(db, "BEGIN IMMEDIATE");
    auto& [erase, put] = *prepared_;
    bytes value;
    bool erased = false, emptied = false;
    for (const gossip::storage_write* const each : changes) {
      for (const auto& [first, end] : each->erased) {
        erase.bind(1, first);
        erase.bind(2, end);
        erase.next();
        erased = true;
        emptied |= first.empty();
      }
      for (const auto& [key, content] : each->records) {
        value = stored(std::as_bytes(std::span(key)), content);
        put.bind(1, key);
        put.bind(2, value);
        put.next();
      }
    }
    // Each page that moves passes through the log.
    if (erased || cramped_)
      execute(db, cramped_ ? "PRAGMA incremental_vacuum(32)" : "PRAGMA incremental_vacuum");
    execute(db, "COMMIT");
    // Or the content of a deleted space would stay in these two files, since no further write follows.
    if (emptied) sqlite3_wal_checkpoint_v2(db, nullptr, SQLITE_CHECKPOINT_TRUNCATE, nullptr, nullptr);
  } catch (...) {
    cramped_ |= sqlite3_errcode(db) == SQLITE_FULL;
    sqlite3_exec(db, "ROLLBACK", nullptr, nullptr, nullptr);
    remember();
    throw;
  }
  remember();
}

void record_file::create_table(sqlite3* db) {
  execute(db, "CREATE TABLE IF NOT EXISTS records (key BLOB PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID");
  execute(db, fmt::format("PRAGMA application_id = {}", application));
  execute(db, fmt::format("PRAGMA user_version = {}", format_version));
}

std::optional<std::span<const std::byte>> record_file::content(std::span<const std::byte> key,
                                                               std::span<const std::byte> value) {
  return valid(key, value) ? std::optional(value.subspan(checksum_size)) : std::nullopt;
}

bytes record_file::stored(std::span<const std::byte> key, std::span<const std::byte> content) {
  bytes value;
  append_checksum(value, key, content);
  value.insert(value.end(), content.begin(), content.end());
  return value;
}

void record_file::read_stored(const stored_reader& take) const { read_all(db_.get(), take); }

void record_file::read_stored(const std::string& path, const stored_reader& take) {
  read_all(open_read_only(check_log(path)).get(), take);
}

sqlite_connection open_read_only(const std::string& path) {
  std::string uri = "file:";
  for (const char each : fs::absolute(path).string())
    uri += each == '%' || each == '?' || each == '#' ? fmt::format("%{:02x}", each) : std::string(1, each);
  // Without a log beside it, nothing is written, so the folder may be write-protected, too.
  const char* const how = fs::exists(path + "-wal") ? "?mode=ro" : "?immutable=1";
  sqlite_connection db = open_database(uri + how, SQLITE_OPEN_READONLY | SQLITE_OPEN_URI);
  execute(db.get(), "PRAGMA writable_schema = ON");  // lets SQLite read a file whose end is cut off
  return db;
}

void record_file::read_only(const std::string& path, const gossip::storage::reader& take) {
  check_log(path);
  const sqlite_connection db = open_read_only(path);
  std::string from;
  read_from(db.get(), from, take);
}

void record_file::set_aside(const std::string& path, const std::string& why) {
  const auto is_taken = [](const std::string& name) {
    return std::ranges::any_of(file_ends, [&](const char* end) { return fs::exists(name + end); });
  };
  std::string to = path;
  for (int i = 1; is_taken(to); ++i) to = fmt::format("{}.{}{}", path, why, i);
  for (const char* const end : file_ends) {
    if (fs::exists(path + end)) fs::rename(path + end, to + end);
  }
}

void record_file::remove(const std::string& path) {
  for (const char* const end : file_ends) fs::remove(path + end);
}

void record_file::rebuild(const std::string& path) {
  const std::string fresh = path + ".new";
  remove(fresh);
  try {
    record_file copy(fresh);
    sqlite3* const db = copy.db_.get();
    // A log would need the same room again, and SQLite does not say if it fails to empty one at the end.
    execute(db, "PRAGMA journal_mode = OFF");
    execute(db, "BEGIN IMMEDIATE");
    sql_statement put(db, "INSERT OR IGNORE INTO records VALUES (?, ?)");
    find_records(path, [&](std::span<const std::byte> key, std::span<const std::byte> value) {
      if (!valid(key, value)) return;
      put.bind(1, key);
      put.bind(2, value);
      put.next();
    });
    // This record is damaged, so that the next process still knows if this one ends before its first write.
    execute(db, "INSERT OR REPLACE INTO records VALUES (x'', x'')");
    execute(db, "COMMIT");
  } catch (...) {
    remove(fresh);
    throw;
  }
  fs::rename(fresh, path + rebuilt_end);
  finish_rebuild(path);
}

void record_file::finish_rebuild(const std::string& path) {
  if (!fs::exists(path + rebuilt_end)) return;
  set_aside(path, "damaged");
  fs::rename(path + rebuilt_end, path);
}

}  // namespace hearsay::transport
