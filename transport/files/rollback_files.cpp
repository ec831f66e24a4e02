// SPDX-License-Identifier: BSL-1.0
#include "transport/files/rollback_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <stdexcept>

#include <hearsay/node/backup.hpp>
#include <hearsay/node/files.hpp>
#include <hearsay/wire/codec.hpp>

#include "transport/gossip/ledger/records.hpp"
#include "transport/sqlite/exports.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

namespace fs = std::filesystem;

constexpr const char* rollback_suffix = ".backup";
constexpr const char* unfinished_rollback = "unfinished";

fs::path rollback_folder(const std::string& data_dir) { return fs::path(data_dir) / "rollback"; }

// The latest file comes first.
std::multimap<fs::file_time_type, fs::path, std::greater<>> list_rollbacks(const std::string& data_dir) {
  std::multimap<fs::file_time_type, fs::path, std::greater<>> all;
  std::error_code failed;
  for (fs::directory_iterator each(rollback_folder(data_dir), failed); each != fs::directory_iterator();
       each.increment(failed)) {
    const fs::file_time_type written = each->last_write_time(failed);
    if (!failed && each->path().extension() == rollback_suffix) all.emplace(written, each->path());
  }
  return all;
}

// A peer chooses the name of an object, so only harmless characters become a part of the path.
std::string rollback_name(const std::string& object) {
  const auto is_harmless = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  std::string name = object.substr(0, 64);
  std::ranges::replace_if(name, std::not_fn(is_harmless), '_');
  return fmt::format("{}-{:016x}{}", name, replica_id::random().value, rollback_suffix);
}

// Sends the records of a checkpoint that has only this object.
void send_checkpoint(std::vector<gossip::object_delta> parts, const detail::backup_sink& to) {
  namespace records = gossip::records;
  const auto send = [&](const std::string& key, const auto& content) {
    const auto name = std::as_bytes(std::span(key));
    to({detail::backup_piece::sort::record, name,
        record_file::stored(name, wire::encode(content, wire::limits::none()))});
  };
  constexpr std::uint64_t number = 1;
  records::saved_object object{};
  object.key = parts.front().object;
  for (gossip::object_delta& each : parts) {
    if (!each.type_name.empty()) object.type_name = each.type_name;
    if (each.delta.empty()) continue;
    send(records::key(records::kind::part, number, object.parts++),
         records::saved_part{std::move(each.delta), {}});
  }
  send(records::key(records::kind::object, number), object);
  send(records::key(records::kind::head), records::head{{}, {}, number + 1, 1});
}

// Sends the bytes of a set of files, as far as they fit. The latest ones come first, since an earlier backup
// may have the others. Returns the number of files that are left out.
std::size_t send_latest_files(const file_folder& folder, const std::string& object, std::uint64_t room,
                              const detail::backup_sink& to) {
  std::multimap<fs::file_time_type, file_id, std::greater<>> latest;
  for (const auto& [id, is] : folder.list(hash_of_name(object))) {
    std::error_code gone;
    if (is == file_folder::state::whole) latest.emplace(fs::last_write_time(folder.path(id), gone), id);
  }
  std::size_t left_out = 0;
  bytes buffer(file_folder::block_bytes);
  for (const auto& [written, id] : latest) {
    const auto file = open_file::existing(folder.path(id));
    if (!file) continue;  // a sweep has deleted it, because it was erased earlier
    if (file->size() > room || !folder.has_room(file->size())) {
      ++left_out;
      continue;
    }
    room -= file->size();
    for (std::uint64_t offset = 0; offset < file->size(); offset += buffer.size())
      to({detail::backup_piece::sort::block, id.encoded(), file->read(offset, buffer)});
  }
  return left_out;
}

}  // namespace

void rollback_files::before_writes(const record_file& saved,
                                   std::span<const gossip::storage_write* const> waiting) {
  std::map<gossip::object_key, std::vector<gossip::object_delta>> wanted;
  for (const gossip::storage_write* const each : waiting) {
    for (const gossip::object_key& key : each->rollbacks) wanted.try_emplace(key);
  }
  if (wanted.empty() && steady_now() < next_sweep_) return;
  std::uint64_t room = sweep();
  if (wanted.empty()) return;
  try {
    for (gossip::object_delta& each : read_deltas(saved, waiting)) {
      if (const auto found = wanted.find(each.object); found != wanted.end())
        found->second.push_back(std::move(each));
    }
  } catch (const std::exception& error) {
    for (const auto& each : wanted) report_failure(each.first.name, error.what());
    return;
  }
  for (auto& [key, parts] : wanted) {
    try {
      report_({gossip::event_kind::rolled_back, {}, key.name, write(std::move(parts), room)});
    } catch (const std::exception& error) {
      std::error_code ignored;  // the next sweep tries again
      fs::remove(rollback_folder(data_dir_) / unfinished_rollback, ignored);
      report_failure(key.name, error.what());
    }
  }
}

// Deletes the files that are too old, and what a crash has left. Returns the room for further files.
std::uint64_t rollback_files::sweep() {
  next_sweep_ = steady_now() + std::chrono::minutes(1);
  std::error_code failed;
  fs::remove(rollback_folder(data_dir_) / unfinished_rollback, failed);
  std::uint64_t room = most_bytes;
  for (const auto& [written, path] : list_rollbacks(data_dir_)) {
    if (written < fs::file_time_type::clock::now() - longest_age) fs::remove(path, failed);
    const std::uint64_t size = fs::file_size(path, failed);
    if (!failed) room -= std::min(room, size);
  }
  return room;
}

// Writes the file of one object, and subtracts its size from `room`. Returns the text of the event.
std::string rollback_files::write(std::vector<gossip::object_delta> parts, std::uint64_t& room) const {
  const fs::path folder = rollback_folder(data_dir_);
  const auto room_after = [&](std::uint64_t needed) {
    if (needed > room)
      throw std::runtime_error(
          fmt::format("the files in {} would exceed {} MiB", folder.string(), most_bytes >> 20));
    return room - needed;
  };
  std::uint64_t size = 0;
  for (const gossip::object_delta& each : parts) size += each.delta.size();
  if (size == 0) throw std::runtime_error("the node had not saved the object yet");
  if (!files_.has_room(size)) throw std::runtime_error("the disk is nearly full");
  const std::uint64_t for_files = room_after(size) / 2;  // one large set must not keep all later objects out
  const gossip::object_key key = parts.front().object;
  const fs::path unfinished = folder / unfinished_rollback;
  create_folder(folder, 0700);
  sync_names(data_dir_);
  open_file::for_appending(unfinished);  // creates it, so that only its owner can read it
  std::size_t left_out = 0;
  detail::write_backup(unfinished, [&](const detail::backup_sink& to) {
    send_checkpoint(std::move(parts), to);
    if (key.type == gossip::type_tag(files::type()))
      left_out = send_latest_files(files_, key.name, for_files, to);
  });
  room = room_after(fs::file_size(unfinished));
  const fs::path path = folder / rollback_name(key.name);
  fs::rename(unfinished, path);
  sync_names(folder);
  return fmt::format(
      "an erasure or a restore has arrived after much newer writes. The earlier content is in {}{}",
      path.string(),
      left_out == 0 ? "" : fmt::format(", which has no room for the bytes of {} of its files", left_out));
}

void rollback_files::report_failure(const std::string& name, const std::string& why) {
  const std::string text =
      "an erasure or a restore has arrived after much newer writes, and this node could not export them: " +
      why;
  {
    const std::lock_guard lock(mutex_);
    failure_ = {gossip::problem::subject::object, name, text};
    failure_ends_ = steady_now() + std::chrono::days(1);
  }
  report_({gossip::event_kind::rolled_back, {}, name, text});
}

void rollback_files::add_failure(gossip::engine_status& to) const {
  const std::lock_guard lock(mutex_);
  if (steady_now() < failure_ends_) to.add({failure_, gossip::problem_kind::rolled_back});
}

void rollback_files::add_files(const std::string& data_dir, gossip::engine_status& to) {
  for (const auto& [written, path] : list_rollbacks(data_dir))
    to.add({{gossip::problem::subject::storage, path.string(),
             "this file has the earlier content of the object"},
            gossip::problem_kind::rolled_back});
}

}  // namespace hearsay::transport
