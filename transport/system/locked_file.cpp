// SPDX-License-Identifier: BSL-1.0
#include "transport/system/locked_file.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <span>

#include <hearsay/node/detail/fork.hpp>

#include "transport/system/file.hpp"

namespace hearsay::transport {

std::shared_ptr<void> own_lock(int descriptor) {
  return {nullptr, [descriptor, kept = detail::close_in_children(descriptor),
                    made = detail::process_mark()](void*) mutable {
            if (made.inherited()) return;
            // Closing is not enough: a child that is forked before or after the time of `kept` shares the
            // lock.
            ::flock(descriptor, LOCK_UN);
            kept.reset();
            ::close(descriptor);
          }};
}

std::optional<locked_file> locked_file::try_lock(const std::filesystem::path& path, bool creates) {
  constexpr int flags = O_RDWR | O_CLOEXEC | O_NOFOLLOW;
  int file = ::open(path.c_str(), flags);
  if (file < 0 && errno == ENOENT) {
    if (!creates) return std::nullopt;
    file = create_file(path, flags);
    if (file < 0 && errno == EEXIST) return std::nullopt;
  }
  if (file < 0) refuse_file("cannot open", path);
  locked_file made(path, file);
  // The last holder may have removed the file after this process had opened it.
  if (::flock(file, LOCK_EX | LOCK_NB) == 0) return made.is_in_place() ? std::optional(made) : std::nullopt;
  if (errno != EWOULDBLOCK) refuse_file("cannot lock", path);
  return std::nullopt;
}

std::string locked_file::text_of(const std::filesystem::path& path) {
  const auto file = open_file::existing(path);
  if (!file) return {};
  // The margin is for a file that its owner writes just now.
  std::string text(std::min<std::uint64_t>(file->size() + 1024, 1 << 20), '\0');
  text.resize(file->read(0, std::as_writable_bytes(std::span(text))).size());
  return text;
}

void locked_file::write(std::string_view text) const {
  const auto size = static_cast<off_t>(text.size());
  errno = ENOSPC;  // the cause of a short write
  if (::pwrite(file_, text.data(), text.size(), 0) != size ||
      (::lseek(file_, 0, SEEK_END) != size && ::ftruncate(file_, size) != 0))
    refuse_file("cannot write", path_);
}

void locked_file::touch() const {
  if (::ftruncate(file_, 0) != 0 || ::futimens(file_, nullptr) != 0) refuse_file("cannot write", path_);
}

bool locked_file::is_in_place() const {
  struct stat mine {};
  struct stat named {};
  return ::fstat(file_, &mine) == 0 && ::stat(path_.c_str(), &named) == 0 && mine.st_dev == named.st_dev &&
         mine.st_ino == named.st_ino;
}

void locked_file::remove() const noexcept {
  if (is_in_place()) ::unlink(path_.c_str());
}

}  // namespace hearsay::transport
