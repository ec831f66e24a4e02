// SPDX-License-Identifier: BSL-1.0
#include "transport/sqlite/data_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <system_error>

#include "transport/system/locked_file.hpp"
#include "transport/system/phrases.hpp"

namespace hearsay::transport {
namespace {

namespace fs = std::filesystem;

bool is_mounted(const fs::path& folder) {
  struct stat here {};
  struct stat above {};
  return ::stat(folder.c_str(), &here) == 0 && ::stat((folder / "..").c_str(), &above) == 0 &&
         here.st_dev != above.st_dev;
}

}  // namespace

void create_private_folder(const std::string& path) {
  std::error_code failed;
  if (fs::create_directories(path, failed)) fs::permissions(path, fs::perms::owner_all, failed);
  if (failed)
    throw std::runtime_error(fmt::format("cannot create the folder {}: {}", path, failed.message()));
}

data_folder::data_folder(const std::string& path, bool closed) : path_(fs::absolute(path)), closed_(closed) {
  create_private_folder(path_);
  mounted_ = is_mounted(path_);
  enter();
}

void data_folder::enter() {
  leave();
  const int folder = ::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0)
    throw std::runtime_error(fmt::format("cannot use the folder {}: {}", path_,
                                         std::error_code(errno, std::generic_category()).message()));
  std::shared_ptr<void> lock = own_lock(folder);
  if (mounted_ && !is_mounted(path_))
    throw std::runtime_error(fmt::format("nothing is mounted at {}", path_));
  if (::flock(folder, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)  // some file systems have no locks
    throw std::runtime_error(fmt::format("another process uses the folder {}", path_));
  const fs::path mark = fs::path(path_) / "closed";
  if (closed_) {
    if (!fs::exists(mark)) std::ofstream(mark) << "These data belong to a closed cluster.\n";
  } else if (fs::exists(mark)) {
    throw detail::worded<std::runtime_error>(
        fmt::format("the data in {} belong to a closed cluster, and a node opens them only with its key ",
                    path_) +
        phrase::source_of_key());
  }
  lock_ = std::move(lock);
}

}  // namespace hearsay::transport
