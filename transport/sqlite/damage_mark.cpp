// SPDX-License-Identifier: BSL-1.0
#include "transport/sqlite/damage_mark.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "transport/gossip/ledger/records.hpp"
#include "transport/system/file.hpp"

namespace hearsay::transport::damage_mark {
namespace {

std::filesystem::path mark_in(const std::string& data_dir) {
  return std::filesystem::path(data_dir) / "lost-records";
}

std::string record_key() { return gossip::records::key(gossip::records::kind::damage); }

}  // namespace

void follow(const std::string& data_dir, std::span<const gossip::storage_write* const> writes) {
  using gossip::storage_write;
  const std::string key = record_key();
  const auto covers = [&](const storage_write::range& keys) { return keys.first <= key && key < keys.end; };
  for (const storage_write* const each : writes) {
    if (std::ranges::any_of(each->erased, covers)) std::filesystem::remove(mark_in(data_dir));
    if (std::ranges::count(each->records, key, &storage_write::record::key) != 0) create(data_dir);
  }
}

void create(const std::string& data_dir) {
  open_file::for_appending(mark_in(data_dir));
  sync_names(data_dir);
}

gossip::storage::reader without_accepted_damage(const std::string& data_dir, gossip::storage::reader take) {
  if (problem(data_dir)) return take;
  return [take = std::move(take), record = record_key()](std::string_view key, auto value) {
    if (key != record) take(key, value);
  };
}

std::optional<gossip::diagnosis> problem(const std::string& data_dir) {
  if (std::error_code unreadable; !std::filesystem::exists(mark_in(data_dir), unreadable))
    return std::nullopt;
  return {
      {{gossip::problem::subject::storage,
        {},
        fmt::format(
            "stored records were damaged, and no peer is known to have replaced them, so any object can lack "
            "updates or be missing. If no peer has the data, import a backup. Then delete {}",
            mark_in(data_dir).string())},
       gossip::problem_kind::object_incomplete}};
}

}  // namespace hearsay::transport::damage_mark
