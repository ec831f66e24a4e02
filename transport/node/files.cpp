// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <istream>
#include <ostream>
#include <stdexcept>

#include <hearsay/node/files.hpp>
#include <hearsay/node/node.hpp>

#include "transport/node/file_service.hpp"
#include "transport/node/runner.hpp"
#include "transport/system/phrases.hpp"

namespace hearsay {
namespace {

using transport::file_folder;
using transport::file_id;
using transport::next_checksum;
using transport::open_file;

// Writes a file to a stream, and returns its checksum.
std::uint64_t copy_file(const open_file& from, std::ostream& to, const std::string& name) {
  bytes buffer(static_cast<std::size_t>(std::min<std::uint64_t>(from.size(), file_folder::block_bytes)));
  std::uint64_t checksum = 0, offset = 0;
  for (std::span<std::byte> block; to && !(block = from.read(offset, buffer)).empty();
       offset += block.size()) {
    checksum = next_checksum(checksum, block);
    to.write(reinterpret_cast<const char*>(block.data()), static_cast<std::streamsize>(block.size()));
  }
  if (!to.flush())
    throw std::runtime_error(
        fmt::format("hearsay: the file '{}' cannot be written, because the stream has failed", name));
  return checksum;
}

// Calls `work`, and turns an error of the disk into the one that nodes throw.
auto with_disk(const std::string& name, const auto& work) {
  try {
    return work();
  } catch (const std::filesystem::filesystem_error& error) {
    throw gossip::storage_error(
        fmt::format("hearsay: the disk has failed for the file '{}': {}", name, error.what()));
  }
}

}  // namespace

struct files::state {
  transport::file_service& service() const { return *core->files(); }
  const file_folder& folder() const { return service().folder(); }
  transport::file_key key(const std::string& name) const { return {object, transport::hash_of_name(name)}; }

  // Writes the current content of a name. Returns false if it is not here.
  bool copy_current(const std::string& name, std::ostream& to) const {
    const auto file = names.get(name);
    if (!file) return false;
    const file_id id{key(name), file->hash};
    const auto here = open_file::existing(folder().path(id));
    if (!here) return false;
    if (here->size() == file->size && copy_file(*here, to, name) == file->checksum) return true;
    folder().set_damaged(id);
    service().check(id.key);
    throw gossip::storage_error(fmt::format(
        "hearsay: the file '{}' is damaged on this node's disk. Discard what was written, and get it again",
        name));
  }

  detail::core_ptr core;
  shared<transport::file_names> names;
  transport::name_hash object;
};

files node::open_files(const std::string& name) {
  if (core_->files() == nullptr)
    throw detail::worded<std::logic_error>(transport::phrase::about_call("open_files") +
                                           "files lie on the disk; set " +
                                           transport::phrase::option("data_dir"));
  auto names = open<transport::file_names>(name);
  core_->files()->open(names.object_);
  return files(
      std::make_shared<files::state>(files::state{core_, std::move(names), transport::hash_of_name(name)}));
}

std::string file_info::hash_text() const { return transport::hexadecimal(hash); }

std::string files::type() { return type_name<transport::file_names>(); }

file_info files::put(const std::string& name, std::istream& from) const {
  if (from.fail())
    throw std::invalid_argument(fmt::format(
        "hearsay: the file '{}' was not put, because its stream has failed. Check that it is open", name));
  // Another process may have the folder by now.
  if (state_->core->mail().closed())
    throw gossip::storage_error(
        fmt::format("hearsay: the file '{}' was not put, because the node has stopped", name));
  const auto limits = detail::size_limits::of(state_->core->options().wire);
  detail::component_limits(&limits).check(0, name);

  file_id id{state_->key(name)};
  const auto kept = state_->service().keep_bytes(id.key);
  file_info file{.writer = state_->core->self().id()};
  with_disk(name, [&] {
    randombytes_buf(id.content.data(), id.content.size());
    const open_file fresh = state_->folder().begin(id, file_folder::state::temporary);
    try {
      transport::content_hasher hash;
      bytes buffer(file_folder::block_bytes);
      // Not `from.read`, which swallows errors, or throws at the end, as the stream's settings say.
      while (const std::streamsize size =
                 from.rdbuf()->sgetn(reinterpret_cast<char*>(buffer.data()), std::ssize(buffer))) {
        const auto block = std::span(buffer).first(static_cast<std::size_t>(size));
        state_->folder().append(fresh, hash, block);
        file.checksum = next_checksum(file.checksum, block);
        if (block.size() < buffer.size()) break;
      }
      file.size = hash.size();
      file.hash = id.content = hash.value();
      state_->folder().commit(fresh, id);
    } catch (...) {
      std::error_code ignored;  // a sweep tries again
      std::filesystem::remove(fresh.path(), ignored);
      throw;
    }
  });
  state_->names.update([&](transport::file_names& all, replica& me) { all.put(me, name, file); });
  state_->service().note_put(id);
  return file;
}

bool files::get(const std::string& name, std::ostream& to, time_limit timeout) const {
  const gossip::instant end = transport::steady_now() + timeout.value();
  return with_disk(name, [&] {
    return state_->service().wait_for(state_->key(name), end, [&] { return state_->copy_current(name, to); });
  });
}

bool files::get_local(const std::string& name, std::ostream& to) const {
  return with_disk(name, [&] {
    const transport::file_key key = state_->key(name);
    const auto kept = state_->service().keep_bytes(key);
    if (state_->copy_current(name, to)) return true;
    if (!state_->names.contains(name)) return false;
    for (const auto& [id, is] : state_->folder().list(key.object)) {
      if (id.key != key || is != file_folder::state::whole) continue;
      const auto earlier = open_file::existing(state_->folder().path(id));
      if (!earlier) continue;
      transport::content_hasher hash;  // its checksum has gone with its entry
      hash.catch_up(*earlier);
      if (hash.value() == id.content) return copy_file(*earlier, to, name), true;
    }
    return false;
  });
}

bool files::erase(const std::string& name) const {
  const auto erase_name = [&](transport::file_names& all, replica& me) {
    const bool known = all.contains(name);
    all.erase(me, name);
    return known;
  };
  try {
    return state_->names.update(erase_name);
  } catch (const gossip::storage_error&) {
    // Erasing a file is the way out of a full disk. The existing names limit how many such updates can wait.
    if (!state_->names.contains(name)) throw;
    const detail::lock_count nested;  // a nested update does not wait for the disk
    return state_->names.update(erase_name);
  }
}

std::optional<file_info> files::find(const std::string& name) const { return state_->names.get(name); }

std::uint64_t files::received(const std::string& name) const {
  const auto file = find(name);
  if (!file) return 0;
  const file_id id{state_->key(name), file->hash};
  // In this order, because a partial file can become the whole one in between.
  const std::uint64_t begun = state_->folder().size(id, file_folder::state::partial).value_or(0);
  return state_->folder().size(id).value_or(
      std::min(begun, file->size - std::min<std::uint64_t>(file->size, 1)));
}

std::vector<std::string> files::names(std::string_view prefix) const { return state_->names.keys(prefix); }

subscription files::watch(listener listen) const {
  const auto each_entry = [listen = std::move(listen)](const news<transport::file_names>& told) {
    for (const auto& each : told.entries) {
      if (each.value != each.old) listen(each.key, each.value);
    }
  };
  return state_->names.watch(each_entry, {.old = true});  // so that no erasure is left out
}

}  // namespace hearsay
