// SPDX-License-Identifier: BSL-1.0
//
// A backup is a database like that in a data folder. The table `files` has a row for each block of a file.
// The table `counts` has the number of records. Earlier versions ignore the tables that they do not know.
#include <fmt/format.h>

#include <filesystem>
#include <optional>
#include <set>
#include <stdexcept>
#include <string_view>

#include <hearsay/gossip/storage.hpp>
#include <hearsay/node/backup.hpp>

#include "transport/sqlite/descriptor_database.hpp"
#include "transport/sqlite/record_file.hpp"
#include "transport/system/draft_file.hpp"

namespace hearsay::detail {
namespace {

using transport::execute;
using transport::sql_statement;
using transport::sqlite_error;
using piece_sort = backup_piece::sort;

bool has_table(sqlite3* db, std::string_view name) {
  return transport::number(
             db, fmt::format("SELECT count(*) FROM sqlite_master WHERE type = 'table' AND name = '{}'",
                             name)) != 0;
}

// A damaged page can hide rows without any error. Throws `sqlite_error` then.
void check_count(const std::string& file, std::int64_t records) {
  const auto db = transport::open_read_only(file);
  const bool counted = has_table(db.get(), "counts");  // since version 0.4
  sql_statement row(db.get(), counted
                                  ? "SELECT records FROM counts"
                                  : "SELECT integrity_check = 'ok' FROM pragma_integrity_check('records')");
  if (!row.next() || row.large_number(0) != (counted ? records : 1))
    throw sqlite_error(nullptr, SQLITE_CORRUPT);
}

bool is_of_server(const std::string& file) try {
  return has_table(transport::open_read_only(file).get(), "spaces");
} catch (const sqlite_error&) {
  return false;
}

void read_backup_records(const std::string& file, const backup_sink& to) {
  std::set<bytes> keys;
  const auto pass_on = [&](std::span<const std::byte> key, std::span<const std::byte> value) {
    keys.emplace(key.begin(), key.end());
    to({piece_sort::record, key, value});
  };
  try {
    transport::record_file::read_stored(file, pass_on);
    check_count(file, std::ssize(keys));
  } catch (const sqlite_error& error) {
    if (error.damage()) {
      transport::find_records(file, [&](auto key, auto value) {
        if (transport::record_file::content(key, value)) pass_on(key, value);
      });
    }
    if (keys.empty())
      throw std::runtime_error(
          fmt::format("{} is damaged, or not an export of hearsay: {}", file, error.what()));
    to({piece_sort::damage});
  }
}

// Whoever takes the blocks notices those that are missing, by the hashes.
void read_backup_blocks(const std::string& file, const backup_sink& to) {
  constexpr int most_failures = 2'000;  // in a row
  constexpr std::int64_t longest_jump = 100'000;
  transport::sqlite_connection db;
  try {
    db = transport::open_read_only(file);
    if (!has_table(db.get(), "files")) return;
  } catch (const sqlite_error&) {
    return;
  }
  std::int64_t last = 0;
  for (int failures = 0; failures < most_failures;
       last += 1 + ++failures / 64) {  // goes on behind a damaged row
    try {
      sql_statement rows(
          db.get(), fmt::format("SELECT id, block, rowid FROM files WHERE rowid > {} ORDER BY rowid", last));
      for (; rows.next(); failures = 0) {
        // A damaged page can make the numbers go back, and this loop endless.
        if (rows.large_number(2) <= last || rows.large_number(2) - last > longest_jump)
          throw sqlite_error(nullptr, SQLITE_CORRUPT);
        last = rows.large_number(2);
        to({piece_sort::block, rows.column(0), rows.column(1)});
      }
      return;
    } catch (const sqlite_error&) {
    }
  }
}

void write_pieces(int file, const backup_source& from) {
  const transport::descriptor_database db(file);
  execute(db.get(), "PRAGMA auto_vacuum = INCREMENTAL; BEGIN");
  transport::record_file::create_table(db.get());
  sql_statement records(db.get(), "INSERT INTO records VALUES (?, ?)");
  std::optional<sql_statement> blocks;
  std::int64_t count = 0;
  from([&](const backup_piece& each) {
    if (each.is == piece_sort::block && !blocks) {
      execute(db.get(), "CREATE TABLE files (id BLOB NOT NULL, block BLOB NOT NULL)");
      blocks.emplace(db.get(), "INSERT INTO files VALUES (?, ?)");
    }
    sql_statement& insert = each.is == piece_sort::block ? *blocks : records;
    insert.bind(1, each.key);
    insert.bind(2, each.value);
    insert.next();
    count += each.is == piece_sort::record ? 1 : 0;
  });
  execute(db.get(), fmt::format("CREATE TABLE counts AS SELECT {} AS records; COMMIT", count));
}

}  // namespace

void read_backup(const std::string& file, const backup_sink& to) {
  if (std::error_code unknown; !std::filesystem::exists(file, unknown) && !unknown)
    throw std::runtime_error(fmt::format("{} does not exist: name a file that export_to has written", file));
  if (is_of_server(file))
    throw std::runtime_error(fmt::format(
        "{} is the backup of a sync server, and no export. To verify it, run hearsay-server restore with a "
        "temporary --data-dir",
        file));
  read_backup_records(file, to);
  read_backup_blocks(file, to);
}

void write_backup(const std::string& file, const backup_source& from) try {
  transport::draft_file draft(std::filesystem::absolute(file));
  write_pieces(draft.get(), from);
  draft.publish();
} catch (const sqlite_error& error) {
  throw gossip::storage_error(fmt::format("cannot write {}: {}", file, error.what()));
} catch (const std::filesystem::filesystem_error& error) {
  const bool exists = error.code() == std::errc::file_exists;
  throw gossip::storage_error(fmt::format("cannot write {}: {}", file,
                                          exists ? "it exists. Name a new file" : error.code().message()));
}

}  // namespace hearsay::detail
