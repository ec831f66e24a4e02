// SPDX-License-Identifier: BSL-1.0
#include "transport/files/file_folder.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <bit>
#include <chrono>
#include <system_error>

#include <hearsay/wire.hpp>

#include "transport/keys/sodium.hpp"
#include "transport/system/calls.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

constexpr std::array<std::string_view, 4> suffixes{"", ".part", ".damaged", ".new"};  // by `state`

const unsigned char* unsigned_data(std::span<const std::byte> data) {
  return reinterpret_cast<const unsigned char*>(data.data());
}

// Takes the digits of `to` from the front of a text.
bool take_hexadecimal(std::string_view& text, std::span<std::byte> to) {
  const std::string_view digits = text.substr(0, 2 * to.size());
  text.remove_prefix(digits.size());
  sodium_hex2bin(reinterpret_cast<unsigned char*>(to.data()), to.size(), digits.data(), digits.size(),
                 nullptr, nullptr, nullptr);
  return hexadecimal(to) == digits;
}

std::vector<std::string> names_in(const std::filesystem::path& folder) {
  std::vector<std::string> names;
  if (!std::filesystem::exists(folder)) return names;
  for (const auto& each : std::filesystem::directory_iterator(folder))
    names.push_back(each.path().filename());
  return names;
}

}  // namespace

name_hash hash_of_name(std::string_view name) {
  content_hasher hash;
  hash.add(std::as_bytes(std::span(name)));
  name_hash first{};
  std::copy_n(hash.value().begin(), first.size(), first.begin());
  return first;
}

bytes file_id::encoded() const {
  const auto all = std::bit_cast<std::array<std::byte, sizeof(file_id)>>(*this);
  return {all.begin(), all.end()};
}

std::optional<file_id> file_id::decode(std::span<const std::byte> from) {
  std::array<std::byte, sizeof(file_id)> all{};
  if (from.size() != all.size()) return std::nullopt;
  std::ranges::copy(from, all.begin());
  return std::bit_cast<file_id>(all);
}

std::string hexadecimal(std::span<const std::byte> data) {
  return fmt::format("{:02x}", fmt::join(std::span(unsigned_data(data), data.size()), ""));
}

std::uint64_t next_checksum(std::uint64_t before, std::span<const std::byte> block) {
  return wire::hash(wire::encode(std::pair(before, wire::hash(block))));
}

content_hasher::content_hasher() {
  init_sodium();
  crypto_generichash_init(&state_, nullptr, 0, sizeof(content_hash));
}

void content_hasher::add(std::span<const std::byte> data) {
  crypto_generichash_update(&state_, unsigned_data(data), data.size());
  size_ += data.size();
}

void content_hasher::catch_up(const open_file& with) {
  if (with.size() < size_) *this = {};
  if (with.size() == size_) return;
  bytes buffer(file_folder::block_bytes);
  for (std::span<std::byte> next; !(next = with.read(size_, buffer)).empty();) add(next);
}

content_hash content_hasher::value() const {
  crypto_generichash_state last = state_;
  content_hash hash{};
  crypto_generichash_final(&last, reinterpret_cast<unsigned char*>(hash.data()), hash.size());
  return hash;
}

std::filesystem::path file_folder::path(const file_id& id, state is) const {
  return root_ / hexadecimal(id.key.object) /
         fmt::format("{}-{}{}", hexadecimal(id.key.name), hexadecimal(id.content),
                     suffixes[static_cast<std::size_t>(is)]);
}

std::optional<std::uint64_t> file_folder::size(const file_id& id, state is) const {
  std::error_code missing;
  const std::uint64_t found = std::filesystem::file_size(path(id, is), missing);
  return missing ? std::nullopt : std::optional(found);
}

std::vector<name_hash> file_folder::objects() const {
  std::vector<name_hash> all;
  for (const std::string& name : names_in(root_)) {
    std::string_view rest = name;
    if (name_hash object{}; take_hexadecimal(rest, object) && rest.empty()) all.push_back(object);
  }
  return all;
}

std::vector<file_folder::stored> file_folder::list(const name_hash& object) const {
  std::vector<stored> all;
  for (const std::string& name : names_in(root_ / hexadecimal(object))) {
    std::string_view rest = name;
    file_id id{.key = {.object = object}};
    if (!take_hexadecimal(rest, id.key.name) || !rest.starts_with('-')) continue;
    rest.remove_prefix(1);
    if (!take_hexadecimal(rest, id.content)) continue;
    if (const auto* const suffix = std::ranges::find(suffixes, rest); suffix != suffixes.end())
      all.push_back({id, static_cast<state>(suffix - suffixes.begin())});
  }
  return all;
}

open_file file_folder::begin(const file_id& id, state is) const {
  const std::filesystem::path file = path(id, is);
  for (const std::filesystem::path& folder : {root_, file.parent_path()}) {
    if (create_folder(folder)) sync_names(folder.parent_path());
  }
  return open_file::for_appending(file);
}

void file_folder::commit(const open_file& written, const file_id& id) const {
  written.sync();
  std::filesystem::rename(written.path(), path(id));
  sync_names(written.path().parent_path());
  note_intact(id);
}

bool file_folder::has_room(std::uint64_t size) const {
  std::error_code unknown;
  const std::filesystem::space_info disk = std::filesystem::space(root_.parent_path(), unknown);
  if (unknown || disk.capacity == 0) return true;  // a write will tell
  const std::uint64_t reserve = std::min<std::uint64_t>(
      std::clamp<std::uint64_t>(disk.capacity / 20, 8 << 20, 512 << 20), disk.capacity / 2);
  return disk.available >= reserve && disk.available - reserve >= size;
}

void file_folder::note_intact(const file_id& id) const {
  const auto facts = facts_of(path(id));
  const std::lock_guard lock(mutex_);
  if (facts) intact_[id] = {facts->changed, steady_now()};
}

bool file_folder::is_intact(const file_id& id) const {
  const auto facts = facts_of(path(id));
  const std::lock_guard lock(mutex_);
  const auto known = intact_.find(id);
  return facts && known != intact_.end() && known->second.changed == facts->changed &&
         steady_now() - known->second.time < std::chrono::hours(24);
}

void file_folder::set_damaged(const file_id& id) const {
  std::filesystem::rename(path(id), path(id, state::damaged));
  const std::lock_guard lock(mutex_);
  intact_.erase(id);
}

void file_folder::remove(const stored& which) const {
  std::filesystem::remove(path(which.id, which.is));
  const std::lock_guard lock(mutex_);
  if (which.is == state::whole) intact_.erase(which.id);
}

void file_folder::append(const open_file& to, content_hasher& hash, std::span<const std::byte> data) const {
  if (!has_room(data.size())) {
    throw std::filesystem::filesystem_error("the rest of the disk is reserved for the database", to.path(),
                                            std::make_error_code(std::errc::no_space_on_device));
  }
  constexpr std::uint64_t unsynced = 2 << 20;  // the fsync of an update may have to wait for these bytes
  const std::uint64_t before = hash.size();
  to.append(data);
  hash.add(data);
  if (before / unsynced != hash.size() / unsynced) to.begin_sync();
}

}  // namespace hearsay::transport
