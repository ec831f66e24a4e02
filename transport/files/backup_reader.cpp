// SPDX-License-Identifier: BSL-1.0
#include "transport/files/backup_reader.hpp"

#include <fmt/format.h>

#include <memory>
#include <optional>
#include <utility>

#include "transport/sqlite/record_file.hpp"

namespace hearsay::transport {
namespace {

// Hashes the bytes in a folder unless they are known to be right.
bool has_intact(const file_folder& folder, const file_id& id) try {
  if (folder.is_intact(id)) return true;
  const auto file = open_file::existing(folder.path(id));
  content_hasher hash;
  if (file) hash.catch_up(*file);
  return file && hash.value() == id.content;
} catch (const std::filesystem::filesystem_error&) {
  return false;
}

/// One file whose blocks are arriving.
class arriving_file {
 public:
  /// Only hashes the blocks if `to` is null.
  arriving_file(const file_id& which, const file_folder* to) : id(which), to_(to) {}
  arriving_file(const arriving_file&) = delete;
  arriving_file& operator=(const arriving_file&) = delete;
  ~arriving_file() {
    std::error_code ignored;  // a sweep tries again
    if (fresh_) std::filesystem::remove(fresh_->path(), ignored);
  }

  void add(std::span<const std::byte> block) {
    if (to_ == nullptr) return hash_->add(block);
    with_disk([&] {
      if (!fresh_) {
        file_id temporary = id;
        randombytes_buf(temporary.content.data(), temporary.content.size());
        fresh_.emplace(to_->begin(temporary, file_folder::state::temporary));
      }
      to_->append(*fresh_, *hash_, block);
    });
  }
  /// Returns what is wrong with the file, or nothing.
  std::string finish() {
    if (flaw_.empty() && hash_->value() != id.content) flaw_ = "is damaged";
    if (fresh_) with_disk([&] { to_->commit(*fresh_, id); });
    return flaw_;
  }

  const file_id id;

 private:
  void with_disk(const auto& work) {
    try {
      if (flaw_.empty()) work();
    } catch (const std::filesystem::filesystem_error& error) {
      flaw_ = "cannot be saved: " + error.code().message();
    }
  }

  const file_folder* const to_;
  const std::unique_ptr<content_hasher> hash_ =
      std::make_unique<content_hasher>();  // it has a large alignment
  std::optional<open_file> fresh_;
  std::string flaw_;
};

class piece_reader {
 public:
  piece_reader(const detail::import_plan& plan, const file_folder* to) : plan_(plan), to_(to) {}

  void take(const detail::backup_piece& piece) {
    using sort = detail::backup_piece::sort;
    if (piece.is == sort::damage) lacks_records_ = true;
    if (piece.is == sort::record) {
      // A damaged file can have a record twice.
      bytes& value = records_[bytes(piece.key.begin(), piece.key.end())];
      if (value.empty() || !record_file::content(piece.key, value))
        value.assign(piece.value.begin(), piece.value.end());
    }
    if (piece.is != sort::block) return;
    const auto id = file_id::decode(piece.key);
    if (!id || !objects().files.contains(*id)) return;
    if (!current_ || current_->id != *id) {
      end_file();
      if (to_ != nullptr && !to_->size(*id)) objects().added.push_back(*id);
      current_.emplace(*id, to_ != nullptr && !has_intact(*to_, *id) ? to_ : nullptr);
    }
    current_->add(piece.value);
  }

  backup_objects finish() {
    end_file();
    backup_objects& found = objects();
    for (const auto& [id, file] : found.files) {
      const auto known = flaws_.find(id);
      if ((known != flaws_.end() && known->second.empty()) || (to_ != nullptr && has_intact(*to_, id)))
        continue;
      found.damaged.insert(file.object);
      found.add_flaw(fmt::format("the file '{}' of '{}' {}", file.name, file.object,
                                 known != flaws_.end() ? known->second : "has no bytes in the backup"));
    }
    return std::move(found);
  }

 private:
  backup_objects& objects() {
    return objects_ ? *objects_ : objects_.emplace(std::move(records_), lacks_records_, plan_.names);
  }

  void end_file() {
    if (current_) flaws_[current_->id] = current_->finish();
    current_.reset();
  }

  const detail::import_plan& plan_;
  const file_folder* const to_;
  backup_records records_;
  bool lacks_records_ = false;
  std::optional<backup_objects> objects_;  // from the first block on
  std::optional<arriving_file> current_;
  std::map<file_id, std::string> flaws_;  // of the files that have had blocks
};

}  // namespace

backup_objects read_pieces(const detail::backup_source& from, const detail::import_plan& plan,
                           const file_folder* to) {
  piece_reader reader(plan, to);
  from([&](const detail::backup_piece& each) { reader.take(each); });
  return reader.finish();
}

}  // namespace hearsay::transport
