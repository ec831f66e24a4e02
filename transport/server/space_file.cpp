// SPDX-License-Identifier: BSL-1.0
#include "transport/server/space_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sodium.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include <hearsay/wire.hpp>

#include "transport/sqlite/creation_mark.hpp"
#include "transport/sqlite/write_ahead_log.hpp"
#include "transport/system/file.hpp"

namespace hearsay::transport {
namespace {

constexpr int spaces_format = 1;
constexpr int spaces_application = 0x68737276;  // "hsrv"
constexpr int reader_patience_ms = 10'000;

using space_key = std::array<std::byte, crypto_aead_xchacha20poly1305_ietf_KEYBYTES>;
constexpr std::size_t nonce_size = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t seal_size = nonce_size + crypto_aead_xchacha20poly1305_ietf_ABYTES;

const unsigned char* raw(const void* data) { return static_cast<const unsigned char*>(data); }
unsigned char* raw(std::byte* data) { return reinterpret_cast<unsigned char*>(data); }

void seal(bytes& to, const space_key& key, const std::string& record, const bytes& content) {
  to.resize(seal_size + content.size());
  randombytes_buf(to.data(), nonce_size);
  crypto_aead_xchacha20poly1305_ietf_encrypt(raw(to.data() + nonce_size), nullptr, raw(content.data()),
                                             content.size(), raw(record.data()), record.size(), nullptr,
                                             raw(to.data()), raw(key.data()));
}

// The tag of the cipher is also the checksum of the record.
bool unseal(bytes& to, const space_key& key, const std::string& record, std::span<const std::byte> stored) {
  if (stored.size() < seal_size) return false;
  to.reserve(1);  // without an address, libsodium would only check the tag
  to.resize(stored.size() - seal_size);
  return crypto_aead_xchacha20poly1305_ietf_decrypt(
             raw(to.data()), nullptr, nullptr, raw(stored.data() + nonce_size), stored.size() - nonce_size,
             raw(record.data()), record.size(), raw(stored.data()), raw(key.data())) == 0;
}

space_key key_in(std::span<const std::byte> column) {
  space_key key{};
  std::copy_n(column.begin(), std::min(column.size(), key.size()), key.begin());
  return key;
}

// Without a fingerprint, the server loads the space to learn one.
spaces::stored_space about(std::string name, std::span<const std::byte> column) try {
  auto found = wire::decode<spaces::stored_space>(column, {}, wire::rest::ignored);
  return found.name == name ? found : spaces::stored_space{std::move(name)};
} catch (const decode_error&) {
  return {std::move(name)};
}

// The number of records follows the `stored_space`. Version 0.4 ignores it, and drops it with each write.
using counted_space = std::pair<spaces::stored_space, std::uint64_t>;

std::optional<std::uint64_t> records_in(std::span<const std::byte> about) try {
  return wire::decode<counted_space>(about, {}, wire::rest::ignored).second;
} catch (const decode_error&) {
  return std::nullopt;
}

bool is_reserved(const std::string& space) { return space.starts_with("hearsay."); }

// The number of a change has an epoch in its first digits, which a new file and each copy draw. So a cursor
// of another file is before or after all changes of this one, whatever the clocks say. The other digits are
// the time, which keeps a cursor valid if the disk goes back to a snapshot.
constexpr std::int64_t epoch_length = 10'000'000'000'000'000;
constexpr std::int64_t epochs = 900;

// Not even two steps, a backup and its restore, lead back to the epoch of `last`.
std::int64_t new_epoch_after(std::int64_t last) {
  const auto step = 1 + static_cast<std::int64_t>(replica_id::random().value % (epochs / 2 - 1));
  return (last / epoch_length + step) % epochs * epoch_length;
}

std::int64_t next_change(std::int64_t last) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::max<std::int64_t>(last + 1, last - last % epoch_length + now / std::chrono::microseconds(1));
}

std::int64_t last_change(sqlite3* db) {
  sql_statement last(db, "SELECT max(change) FROM spaces");
  return last.next() ? last.large_number(0) : 0;
}

void check_format(sqlite3* db, const std::string& path) {
  if (number(db, "PRAGMA application_id") != spaces_application)
    throw std::runtime_error(fmt::format("{} is no file of a sync server", path));
  if (const int found = number(db, "PRAGMA user_version"); found > spaces_format)
    throw std::runtime_error(fmt::format(
        "{} has format {}, and this version of hearsay reads formats up to {}: use a later version", path,
        found, spaces_format));
}

void create_tables(sqlite3* db) {
  execute(db, fmt::format(R"(
      BEGIN IMMEDIATE;
      CREATE TABLE spaces (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, about BLOB, change INTEGER NOT NULL);
      CREATE INDEX by_change ON spaces (change);
      CREATE TABLE keys (space INTEGER PRIMARY KEY, key BLOB NOT NULL);
      CREATE TABLE records (space INTEGER, key BLOB, value BLOB NOT NULL, PRIMARY KEY (space, key)) WITHOUT ROWID;
      PRAGMA application_id = {};
      PRAGMA user_version = {};
      COMMIT)",
                          spaces_application, spaces_format));
}

// Copies the spaces that have no record on a damaged page into an empty file. Its table `incomplete` says so.
void copy_readable(sqlite3* from, const std::string& to) {
  const sqlite_connection copy = open_database(to, SQLITE_OPEN_READWRITE);
  execute(copy.get(), "PRAGMA journal_mode = MEMORY; PRAGMA auto_vacuum = INCREMENTAL");
  create_tables(copy.get());
  execute(from, "BEGIN");
  execute(copy.get(), "BEGIN; CREATE TABLE incomplete (unused)");
  sql_statement spaces(from, "SELECT id, name, about, change FROM spaces"),
      key(from, "SELECT key FROM keys WHERE space = ?"),
      records(from, "SELECT key, value FROM records WHERE space = ?"),
      put_space(copy.get(), "INSERT OR IGNORE INTO spaces VALUES (?, CAST(? AS TEXT), NULLIF(?, x''), ?)"),
      put_key(copy.get(), "INSERT OR IGNORE INTO keys VALUES (?, ?)"),
      put_record(copy.get(), "INSERT OR IGNORE INTO records VALUES (?, ?, ?)");
  const auto copy_space = [&] {
    for (sql_statement* const each : {&key, &records, &put_space, &put_key, &put_record})
      each->bind_number(1, spaces.large_number(0));
    put_space.bind(2, spaces.column(1)), put_space.bind(3, spaces.column(2));
    put_space.bind_number(4, spaces.large_number(3)), put_space.next();
    while (key.next()) put_key.bind(2, key.column(0)), put_key.next();
    while (records.next())
      put_record.bind(2, records.column(0)), put_record.bind(3, records.column(1)), put_record.next();
  };
  const auto succeeds = [](const auto& step) {
    try {
      return step(), true;
    } catch (const sqlite_error& error) {
      if (!error.damage()) throw;
      return false;
    }
  };
  succeeds([&] {
    while (spaces.next()) {
      execute(copy.get(), "SAVEPOINT space");
      execute(copy.get(), succeeds(copy_space) ? "RELEASE space" : "ROLLBACK TO space; RELEASE space");
    }
  });
  execute(copy.get(), "COMMIT");
}

// Whoever has a cursor of the original of a copy may have seen a newer state of any space.
void mark_all_as_changed(const std::string& copy) {
  const sqlite_connection db = open_database(copy, SQLITE_OPEN_READWRITE);
  execute(db.get(), "PRAGMA journal_mode = OFF; REINDEX by_change");  // the copy has any damage of the index
  execute(db.get(), fmt::format("UPDATE spaces SET change = {} + id WHERE change != 0",
                                next_change(new_epoch_after(last_change(db.get())))));
}

/// Ends a statement at the end of a scope, so that it holds no snapshot.
struct resetting {
  sql_statement& statement;
  ~resetting() { statement.reset(); }
};

}  // namespace

// A deleted space keeps its row, without `about`.
struct space_file::statements {
  sqlite3* db;
  sql_statement find{db, "SELECT about, id, key FROM spaces LEFT JOIN keys ON id = space WHERE name = ?"};
  sql_statement load{db,
                     "SELECT records.key, value, keys.key, about, records.space NOT NULL FROM spaces "
                     "LEFT JOIN records ON id = records.space LEFT JOIN keys ON id = keys.space "
                     "WHERE name = ? ORDER BY records.key"};
  sql_statement count{db, "SELECT count(*) FROM records WHERE space = ?"};
  sql_statement add{db, "INSERT INTO spaces (name, change) VALUES (?, 0)"};
  sql_statement describe{db, "UPDATE spaces SET about = nullif(?2, x'') WHERE id = ?1"};
  sql_statement touch{db, "UPDATE spaces SET about = nullif(?2, x''), change = ?3 WHERE id = ?1"};
  sql_statement set_key{db, "INSERT INTO keys VALUES (?1, ?2) ON CONFLICT (space) DO UPDATE SET key = ?2"};
  sql_statement erase{db, "DELETE FROM records WHERE space = ? AND key >= ? AND key < ?"};
  sql_statement erase_all{db, "DELETE FROM records WHERE space = ?"};
  sql_statement put{db, "INSERT OR IGNORE INTO records VALUES (?, ?, ?)"};
  sql_statement replace{db, "UPDATE records SET value = ?3 WHERE space = ?1 AND key = ?2"};
};

space_file::space_file(std::string path, bool writes) : path_(std::move(path)) {
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot start");
  if (writes) creation_mark::create_with_database(path_);
  db_ = open_database(path_, writes ? SQLITE_OPEN_READWRITE : SQLITE_OPEN_READONLY);
  sqlite3* const db = db_.get();
  sqlite3_busy_timeout(db, reader_patience_ms);
  if (writes && number(db, "SELECT count(*) FROM sqlite_master") == 0) {
    if (!creation_mark::exists(path_)) throw sqlite_error(nullptr, SQLITE_CORRUPT);
    create_tables(db);
  }
  check_format(db, path_);
  if (writes) {
    creation_mark::remove(path_);
    execute(db,
            "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA secure_delete = ON; "
            "PRAGMA journal_size_limit = 16777216");
    last_change_ = last_change(db);
    if (last_change_ == 0) last_change_ = new_epoch_after(0);
  }
  prepared_.reset(new statements{db});
}

space_file::~space_file() {
  // SQLite would remove whatever has the name of the log by now.
  if (is_gone()) sqlite3_db_config(db_.get(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
}

std::optional<spaces::stored_space> space_file::find(const std::string& space) {
  const resetting row{prepared_->find};
  row.statement.bind_text(1, space);
  if (!row.statement.next() || row.statement.column(0).empty()) return std::nullopt;
  return about(space, row.statement.column(0));
}

std::vector<spaces::stored_space> space_file::list(const std::string& prefix, const std::string& after,
                                                   std::size_t most) {
  const std::string first = std::max(prefix, after);
  sql_statement rows(db_.get(),
                     "SELECT name, about FROM spaces WHERE name >= ? AND about NOT NULL ORDER BY name");
  rows.bind_text(1, first);
  std::vector<spaces::stored_space> page;
  while (page.size() < most && rows.next() && rows.text(0).starts_with(prefix)) {
    if (rows.text(0) != after) page.push_back(about(rows.text(0), rows.column(1)));
  }
  return page;
}

void space_file::load(const std::string& space, const gossip::storage::reader& take) {
  const resetting rows{prepared_->load};
  rows.statement.bind_text(1, space);
  std::optional<std::uint64_t> expected;
  std::uint64_t found = 0;
  for (bytes content; rows.statement.next(); ++found) {
    if (found == 0) expected = records_in(rows.statement.column(3));
    if (rows.statement.large_number(4) == 0) break;
    const std::string record = rows.statement.text(0);
    const bool whole = unseal(content, key_in(rows.statement.column(2)), record, rows.statement.column(1));
    take(record, whole ? std::optional<std::span<const std::byte>>(content) : std::nullopt);
  }
  // A damaged page can hide rows without any error.
  if (found < expected.value_or(0)) take({}, std::nullopt);
}

changed_spaces space_file::changes(std::int64_t cursor, const std::string& prefix, std::size_t most) {
  if (cursor > last_change(db_.get())) cursor = 0;  // it is of another file
  sql_statement rows(db_.get(), "SELECT name, about, change FROM spaces WHERE change > ? ORDER BY change");
  rows.bind_number(1, cursor);
  changed_spaces found{.page = {}, .cursor = cursor};
  for (std::size_t seen = 0; (found.more = rows.next()) && seen < most; ++seen) {
    found.cursor = rows.large_number(2);
    if (const std::string name = rows.text(0); name.starts_with(prefix) && !is_reserved(name))
      found.page.push_back({about(name, rows.column(1)), rows.column(1).empty()});
  }
  return found;
}

std::uint64_t space_file::count() {
  return static_cast<std::uint64_t>(
      number(db_.get(), "SELECT count(*) FROM spaces WHERE about NOT NULL AND name NOT GLOB 'hearsay.*'"));
}

void space_file::write(std::span<const spaces::space_write> changes) {
  execute(db_.get(), "BEGIN IMMEDIATE");
  try {
    for (const spaces::space_write& each : changes) apply(each);
    execute(db_.get(), "COMMIT");
  } catch (...) {
    sqlite3_exec(db_.get(), "ROLLBACK", nullptr, nullptr, nullptr);
    throw;
  }
}

void space_file::apply(const spaces::space_write& change) {
  statements& sql = *prepared_;
  const std::string& name = change.space.name;
  sql.find.bind_text(1, name);
  const bool known = sql.find.next();
  const bool lives = known && !sql.find.column(0).empty();
  std::int64_t id = known ? sql.find.large_number(1) : 0;
  space_key key = lives && !change.erases ? key_in(sql.find.column(2)) : space_key();
  const std::optional<std::uint64_t> counted = lives ? records_in(sql.find.column(0)) : 0;
  sql.find.reset();
  if (change.erases && known && !lives) return;
  if (!known) {
    sql.add.bind_text(1, name);
    sql.add.next();
    id = sqlite3_last_insert_rowid(db_.get());
  }
  const auto run = [this, id](sql_statement& statement, const auto&... values) {
    int place = 1;
    statement.bind_number(place, id);
    (statement.bind(++place, values), ...);
    statement.next();
    return static_cast<std::uint64_t>(sqlite3_changes(db_.get()));
  };
  if (!lives && !change.erases) randombytes_buf(key.data(), key.size());
  if (!lives || change.erases) run(sql.set_key, key);
  if (change.erases) run(sql.erase_all);
  std::uint64_t records = counted.value_or(0);
  bool counts_anew = !counted;
  for (const auto& [first, end] : change.changes.erased) {
    records -= run(sql.erase, first, end);
    counts_anew |= first.empty();  // the engine has noted that records are missing, and erases that report
  }
  bytes sealed;
  for (const auto& [record, content] : change.changes.records) {
    seal(sealed, key, record, content);
    const std::uint64_t added = run(sql.put, record, sealed);
    if (added == 0) run(sql.replace, record, sealed);
    records += added;
  }
  if (counts_anew) {
    const resetting row{sql.count};
    run(row.statement);
    records = static_cast<std::uint64_t>(row.statement.large_number(0));
  }
  const bytes about = change.erases ? bytes() : wire::encode(counted_space(change.space, records));
  if (!change.erases && change.changes.records.empty()) return void(run(sql.describe, about));
  last_change_ = next_change(last_change_);
  sql.touch.bind_number(3, last_change_);
  run(sql.touch, about);
}

bool space_file::empty_log(std::chrono::milliseconds patience) {
  sqlite3_busy_timeout(db_.get(), static_cast<int>(patience.count()));
  const int result =
      sqlite3_wal_checkpoint_v2(db_.get(), nullptr, SQLITE_CHECKPOINT_TRUNCATE, nullptr, nullptr);
  sqlite3_busy_timeout(db_.get(), reader_patience_ms);
  return result == SQLITE_OK;
}

bool space_file::is_gone() const {
  int moved = 0;
  sqlite3_file_control(db_.get(), nullptr, SQLITE_FCNTL_HAS_MOVED, &moved);
  std::error_code unknown;
  return moved != 0 || (!std::filesystem::exists(path_ + "-wal", unknown) && !unknown);
}

// A damaged page can hide rows without any error, and a copy of the other rows would look whole.
bool space_file::is_intact(const std::string& path) try {
  if (write_ahead_log::damaged(path)) return false;
  const sqlite_connection db = open_database(std::filesystem::absolute(path), SQLITE_OPEN_READONLY);
  sqlite3_busy_timeout(db.get(), reader_patience_ms);
  return number(db.get(), "SELECT integrity_check = 'ok' FROM pragma_integrity_check") != 0 &&
         number(db.get(), "SELECT count(*) FROM sqlite_master WHERE name = 'incomplete'") == 0;
} catch (const sqlite_error& error) {
  if (!error.damage()) throw;
  return false;
}

void space_file::copy(const std::string& from, const std::string& to, bool keeps_draft) {
  namespace fs = std::filesystem;
  if (!fs::exists(from)) throw std::runtime_error(fmt::format("there is no file {}", from));
  // SQLite would remove the log beside it, after which a server starts without a word.
  if (fs::file_size(from) == 0) throw std::runtime_error(fmt::format("{} is empty", from));
  for (const std::string& each : {to, to + "-wal"}) {
    if (fs::exists(each))
      throw std::runtime_error(fmt::format(
          "{} exists already: move all files away whose names begin with {}, or name another place", each,
          fs::path(to).filename().string()));
  }
  const std::string draft = fs::absolute(draft_for(to));
  fs::remove(draft);
  const int made = create_file(draft, O_RDWR);
  if (made < 0) refuse_file("create", draft);
  ::close(made);
  const auto give_up = [&] {
    std::error_code ignored;  // it would hide the cause
    keeps_draft ? fs::resize_file(draft, 0, ignored) : void(fs::remove(draft, ignored));
  };
  try {
    const sqlite_connection db = open_database(fs::absolute(from), SQLITE_OPEN_READONLY);
    sqlite3_busy_timeout(db.get(), reader_patience_ms);
    check_format(db.get(), from);
    try {
      sql_statement vacuum(db.get(), "VACUUM INTO ?");
      vacuum.bind_text(1, draft);
      vacuum.next();
      execute(open_database(draft, SQLITE_OPEN_READWRITE).get(),
              "PRAGMA journal_mode = OFF; DROP TABLE IF EXISTS incomplete");
    } catch (const sqlite_error& error) {
      if (!error.damage()) throw;
      fs::resize_file(draft, 0);
      copy_readable(db.get(), draft);  // `check_backup` reports the damage
    }
    mark_all_as_changed(draft);
    open_file::for_appending(draft).sync();
    fs::rename(draft, to);
    sync_names(fs::path(draft).parent_path());
  } catch (const sqlite_error& error) {
    give_up();
    throw std::runtime_error(fmt::format("cannot copy {} to {}: {}", from, to, error.what()));
  } catch (...) {
    give_up();
    throw;
  }
}

}  // namespace hearsay::transport
