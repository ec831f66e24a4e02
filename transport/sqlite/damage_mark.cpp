// SPDX-License-Identifier: BSL-1.0
#include "transport/sqlite/damage_mark.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "transport/gossip/ledger/records.hpp"
#include "transport/system/file.hpp"

namespace hearsay::transport::damage_mark {
namespace {

std::filesystem::path mark_in(const std::string& data_dir) {
  return std::filesystem::path(data_dir) / "lost-records";
}

bool adds_record(const gossip::storage_write* write) {
  return std::ranges::count(write->records, record_key(), &gossip::storage_write::record::key) != 0;
}

}  // namespace

std::string record_key() { return gossip::records::key(gossip::records::kind::damage); }

void create(const std::string& data_dir) {
  open_file::for_appending(mark_in(data_dir));
  sync_names(data_dir);
}

void before_writes(const std::string& data_dir, std::span<const gossip::storage_write* const> writes) {
  if (std::ranges::any_of(writes, adds_record)) create(data_dir);
}

void after_writes(const std::string& data_dir, std::span<const gossip::storage_write* const> writes) {
  const auto covers = [key = record_key()](const auto& keys) { return keys.first <= key && key < keys.end; };
  bool is_removed = false;
  for (const gossip::storage_write* const each : writes)
    is_removed = (is_removed || std::ranges::any_of(each->erased, covers)) && !adds_record(each);
  if (is_removed) std::filesystem::remove(mark_in(data_dir));
}

std::optional<gossip::diagnosis> problem(const std::string& data_dir) {
  if (std::error_code failed; !std::filesystem::exists(mark_in(data_dir), failed) && !failed)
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
