// SPDX-License-Identifier: BSL-1.0
#include "transport/files/file_exports.hpp"

#include <fmt/format.h>

#include <optional>
#include <stdexcept>

#include "transport/sqlite/sql.hpp"

namespace hearsay::transport {

void export_files(const file_folder& from, const std::string& to) {
  std::vector<file_id> all;
  for (const name_hash& object : from.objects()) {
    for (const auto& [id, is] : from.list(object)) {
      if (is == file_folder::state::whole) all.push_back(id);
    }
  }
  if (all.empty()) return;
  const sqlite_connection db = open_database(to, SQLITE_OPEN_READWRITE);
  execute(db.get(), "BEGIN; CREATE TABLE files (id BLOB NOT NULL, block BLOB NOT NULL)");
  sql_statement insert(db.get(), "INSERT INTO files VALUES (?, ?)");
  bytes buffer(file_folder::block_bytes);
  for (const file_id& id : all) {
    const bytes name = id.encoded();
    const auto file = open_file::existing(from.path(id));
    std::uint64_t offset = 0;
    for (std::span<std::byte> block; file && !(block = file->read(offset, buffer)).empty();
         offset += block.size()) {
      insert.bind(1, name);
      insert.bind(2, block);
      insert.next();
    }
  }
  execute(db.get(), "COMMIT");
}

void import_files(const file_folder& to, const std::string& from) {
  const sqlite_connection db = open_read_only(from);
  if (number(db.get(), "SELECT count(*) FROM sqlite_master WHERE type = 'table' AND name = 'files'") == 0)
    return;
  sql_statement rows(db.get(), "SELECT id, block FROM files ORDER BY rowid");
  for (bool more = rows.next(); more;) {
    const auto id = file_id::decode(rows.column(0));
    if (!id) throw std::runtime_error(fmt::format("{} is damaged", from));
    const auto same_file = [&] { return (more = rows.next()) && file_id::decode(rows.column(0)) == id; };
    if (to.size(*id)) {
      while (same_file()) continue;
      continue;
    }
    file_id fresh = *id;
    randombytes_buf(fresh.content.data(), fresh.content.size());
    const open_file file = to.begin(fresh, file_folder::state::temporary);
    content_hasher hash;
    do {
      append_hashed(file, hash, rows.column(1));
    } while (same_file());
    if (hash.value() != id->content) {
      std::filesystem::remove(file.path());
      throw std::runtime_error(fmt::format("{} is damaged: a file in it does not match its hash", from));
    }
    to.commit(file, *id);
  }
}

}  // namespace hearsay::transport
