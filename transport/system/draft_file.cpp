// SPDX-License-Identifier: BSL-1.0
#include "transport/system/draft_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <tuple>
#include <utility>

#include "transport/system/calls.hpp"
#include "transport/system/file.hpp"

namespace hearsay::transport {

draft_file::draft_file(std::filesystem::path path)
    : path_(std::move(path)), in_place_(std::filesystem::exists(std::filesystem::symlink_status(path_))) {
  constexpr mode_t owner_only = S_IRUSR | S_IWUSR;
  constexpr int flags = O_RDWR | O_CREAT | O_CLOEXEC;
  file_ = detail::descriptor(in_place_ ? ::open(path_.c_str(), flags, owner_only)
                                       : open_nameless(path_.parent_path()));
  if (get() < 0 && !in_place_) {
    part_ = fmt::format("{}.{}.part", path_.string(), ::getpid());
    file_ = detail::descriptor(::open(part_.c_str(), flags | O_EXCL, owner_only));
  }
  struct stat found {};
  if (get() < 0 || ::fstat(get(), &found) != 0) refuse_file("cannot create", path_);
  errno = EEXIST;
  if (!S_ISREG(found.st_mode) || found.st_size != 0) refuse_file("cannot create", path_);
  // This fails if another user has prepared the file, and so has chosen its readers.
  if (in_place_) std::ignore = ::fchmod(get(), owner_only);
}

draft_file::~draft_file() {
  if (published_) return;
  if (in_place_) std::ignore = ::ftruncate(get(), 0);
  if (!part_.empty()) ::unlink(part_.c_str());
}

void draft_file::publish() {
  if (detail::sync_to_disk(get()) != 0 && errno != EINVAL) refuse_file("cannot save", path_);
  if (!part_.empty()) {
    // Such a file system may have no hard links either.
    const bool taken = std::filesystem::exists(path_);
    errno = EEXIST;
    if (taken) refuse_file("cannot create", path_);
    std::filesystem::rename(part_, path_);
  } else if (!in_place_ && !give_name(get(), path_)) {
    refuse_file("cannot create", path_);
  }
  published_ = true;
  sync_names(path_.parent_path());
}

}  // namespace hearsay::transport
