// SPDX-License-Identifier: BSL-1.0
#include "common/system.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <stdexcept>
#include <system_error>

#include <hearsay/node/detail/system_calls.hpp>

namespace program {
namespace {

[[noreturn]] void failed(std::string_view what, const std::filesystem::path& path) {
  throw std::runtime_error(fmt::format("cannot {} {}: {}", what, path.string(), std::strerror(errno)));
}

}  // namespace

wakeup::wakeup() {
  std::array<int, 2> ends{};
  if (pipe(ends.data()) != 0) throw std::runtime_error("no file descriptor is left");
  read_ = close_on_exec(ends[0]);
  write_ = close_on_exec(ends[1]);
  for (const int end : ends) fcntl(end, F_SETFL, O_NONBLOCK);
}

void wakeup::notify() const {
  // A full pipe is readable already.
  [[maybe_unused]] const auto written = write(write_.get(), "", 1);
}

void wakeup::clear() const {
  std::array<char, 64> bytes{};
  while (read(read_.get(), bytes.data(), bytes.size()) > 0) {
  }
}

void create_private_folder(const std::filesystem::path& path, std::string_view option) {
  std::error_code ignored;  // `mkdir` will say what is wrong
  std::filesystem::create_directories(path.parent_path(), ignored);
  if (mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) failed("create the folder", path);
  struct stat about {};
  if (lstat(path.c_str(), &about) != 0) failed("read the mode of", path);
  if (!S_ISDIR(about.st_mode) || about.st_uid != geteuid() || (about.st_mode & 077) != 0) {
    throw std::runtime_error(
        fmt::format("{} must be a folder of your own with mode 0700; choose another path with {}",
                    path.string(), option));
  }
}

descriptor new_file(const std::filesystem::path& path) {
  descriptor file(open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (file.get() < 0) failed("create", path);
  return file;
}

void write_all(const descriptor& file, std::span<const std::byte> data, const std::filesystem::path& path) {
  while (!data.empty()) {
    const auto written = write(file.get(), data.data(), data.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) failed("write", path);
    data = data.subspan(static_cast<std::size_t>(written));
  }
}

void sync_file(const descriptor& file, const std::filesystem::path& path) {
  if (hearsay::detail::sync_to_disk(file.get()) != 0 && errno != EINVAL)
    failed("write", path);  // pipes have nothing to sync
}

void write_file(const std::filesystem::path& path, std::string_view text) {
  const std::filesystem::path fresh = path.string() + ".new";
  const descriptor file(open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (file.get() < 0 || write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size()) ||
      hearsay::detail::sync_to_disk(file.get()) != 0 || rename(fresh.c_str(), path.c_str()) != 0)
    failed("write", path);
  const descriptor folder(open(path.parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  hearsay::detail::sync_to_disk(folder.get());
}

temporary_folder::temporary_folder() {
  std::string name = std::filesystem::temp_directory_path() / "hearsay-XXXXXX";
  if (mkdtemp(name.data()) == nullptr) failed("create the folder", name);
  path_ = name;
}

temporary_folder::~temporary_folder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

std::string host_name() {
  std::array<char, 256> name{};
  return gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

bool has_ipv6() { return descriptor(socket(AF_INET6, SOCK_DGRAM, 0)).get() >= 0; }

bool is_address(const std::string& text) {
  in6_addr ignored{};
  if (text.size() > 2 && text.front() == '[')
    return inet_pton(AF_INET6, text.substr(1, text.size() - 2).c_str(), &ignored) == 1;
  return inet_pton(AF_INET, text.c_str(), &ignored) == 1;
}

bool peer_is_trusted(int socket) {
  const auto user = hearsay::detail::user_of_peer(socket);
  if (!user) return false;
  return *user == geteuid() || *user == 0 || geteuid() == 0;
}

}  // namespace program
