// SPDX-License-Identifier: BSL-1.0
#include "transport/system/file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <functional>
#include <random>
#include <string>
#include <system_error>
#include <tuple>
#include <vector>

#include "transport/system/calls.hpp"

namespace hearsay::transport {
namespace {

// Whose data a folder has. One of root may be open to a group, and then only its database tells.
std::optional<struct stat> owner_of(int folder, bool has_data) {
  struct stat found {};
  if (::fstat(folder, &found) != 0) return std::nullopt;
  struct stat data {};
  return has_data && found.st_uid == 0 && ::fstatat(folder, database_name, &data, AT_SYMLINK_NOFOLLOW) == 0
             ? data
             : found;
}

int open_parent(const std::filesystem::path& of) {
  return ::open((of.parent_path() / ".").c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

// Calls `create(folder, name)`, which returns a descriptor or -1. The owner of the folder can replace any
// name in it by a symbolic link at any time. So all steps use one descriptor of the folder.
template <class Create>
int create_for_owner(const std::filesystem::path& path, bool beside_data, const Create& create) {
  if (::geteuid() != 0) return create(AT_FDCWD, path.c_str());
  const int folder = open_parent(path);
  if (folder < 0) return -1;
  const int made = create(folder, path.filename().c_str());
  const int reason = errno;
  if (const auto owner = made >= 0 ? owner_of(folder, beside_data) : std::nullopt)
    std::ignore = ::fchown(made, owner->st_uid, owner->st_gid);
  ::close(folder);
  errno = reason;
  return made;
}

bool make_folder(const std::filesystem::path& path, unsigned mode, bool beside_data) {
  const int made = create_for_owner(path, beside_data, [mode](int folder, const char* name) {
    if (::mkdirat(folder, name, static_cast<mode_t>(mode)) != 0) return -1;
    return ::openat(folder, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  });
  if (made < 0 && errno != EEXIST) refuse_file("cannot create", path);
  if (made >= 0) ::close(made);
  return made >= 0;
}

}  // namespace

int create_file(const std::filesystem::path& path, int flags) {
  return create_for_owner(path, true, [flags](int folder, const char* name) {
    return ::openat(folder, name, flags | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
  });
}

bool create_folder(const std::filesystem::path& path, unsigned mode) { return make_folder(path, mode, true); }

void create_path(const std::filesystem::path& path, unsigned mode) {
  if (std::filesystem::is_directory(path)) return;
  create_path(path.parent_path(), path.has_filename() ? 0777 : mode);
  if (path.has_filename()) make_folder(path, mode, false);
}

void make_private(const std::filesystem::path& socket) {
  const detail::descriptor folder(open_parent(socket));
  const std::string name = socket.filename();
  ::fchmodat(folder.get(), name.c_str(), S_IRUSR | S_IWUSR, AT_SYMLINK_NOFOLLOW);
  if (const auto owner = ::geteuid() == 0 ? owner_of(folder.get(), true) : std::nullopt)
    std::ignore = ::fchownat(folder.get(), name.c_str(), owner->st_uid, owner->st_gid, AT_SYMLINK_NOFOLLOW);
}

void refuse_file(const char* action, const std::filesystem::path& path) {
  throw std::filesystem::filesystem_error(action, path, std::error_code(errno, std::generic_category()));
}

std::optional<open_file> open_file::existing(const std::filesystem::path& path) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file >= 0) return open_file(path, file);
  if (errno != ENOENT) refuse_file("cannot open", path);
  return std::nullopt;
}

open_file open_file::for_appending(const std::filesystem::path& path) {
  int file = create_file(path, O_RDWR | O_APPEND);
  if (file < 0 && errno == EEXIST) file = ::open(path.c_str(), O_RDWR | O_APPEND | O_NOFOLLOW | O_CLOEXEC);
  if (file < 0) refuse_file("cannot create", path);
  return {path, file};
}

std::uint64_t open_file::size() const {
  struct stat found {};
  if (::fstat(file_.get(), &found) != 0) refuse_file("cannot read", path_);
  return static_cast<std::uint64_t>(found.st_size);
}

std::span<std::byte> open_file::read(std::uint64_t offset, std::span<std::byte> to) const {
  std::size_t filled = 0;
  while (filled < to.size()) {
    const ssize_t count =
        ::pread(file_.get(), to.data() + filled, to.size() - filled, static_cast<off_t>(offset + filled));
    if (count == 0) break;
    if (count < 0 && errno != EINTR) refuse_file("cannot read", path_);
    filled += count < 0 ? 0 : static_cast<std::size_t>(count);
  }
  return to.first(filled);
}

void open_file::append(std::span<const std::byte> data) const {
  while (!data.empty()) {
    const ssize_t count = ::write(file_.get(), data.data(), data.size());
    if (count < 0 && errno != EINTR) refuse_file("cannot write", path_);
    data = data.subspan(count < 0 ? 0 : static_cast<std::size_t>(count));
  }
}

void open_file::begin_sync() const {
  if (!begin_writing(file_.get())) refuse_file("cannot save", path_);
}

void open_file::sync() const {
  if (detail::sync_to_disk(file_.get()) != 0 && errno != EINVAL)
    refuse_file("cannot save", path_);  // some folders have no fsync
}

void prove_room(const std::filesystem::path& folder, std::uint64_t size) {
  // A hopeless attempt would fill the disk, and let other writes fail meanwhile.
  const std::filesystem::space_info disk = std::filesystem::space(folder);
  errno = ENOSPC;
  if (disk.capacity != 0 && disk.free < size) refuse_file("cannot write", folder);
  std::mt19937_64 random(std::random_device{}());
  const open_file trial = open_file::for_appending(folder / ("room-" + std::to_string(random())));
  std::filesystem::remove(trial.path());
  std::vector<std::uint64_t> block(8192);
  while (trial.size() < size) {
    std::ranges::generate(block, std::ref(random));  // the file system may compress
    trial.append(std::as_bytes(std::span(block)));
  }
  trial.sync();
}

void sync_names(const std::filesystem::path& folder) {
  if (const auto names = open_file::existing(folder)) names->sync();
}

}  // namespace hearsay::transport
