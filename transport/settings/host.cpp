// SPDX-License-Identifier: BSL-1.0
#include "transport/settings/host.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <stdexcept>
#include <system_error>

namespace hearsay::settings {

void fail_to(std::string_view what, const std::filesystem::path& path) {
  throw std::runtime_error(fmt::format("cannot {} {}: {}", what, path.string(), std::strerror(errno)));
}

wakeup::wakeup() {
  std::array<int, 2> ends{};
  if (pipe(ends.data()) != 0) throw std::runtime_error("no file descriptor is left");
  read_ = detail::close_on_exec(ends[0]);
  write_ = detail::close_on_exec(ends[1]);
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
  if (mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) fail_to("create the folder", path);
  struct stat about {};
  if (lstat(path.c_str(), &about) != 0) fail_to("read the mode of", path);
  if (!S_ISDIR(about.st_mode) || about.st_uid != geteuid() || (about.st_mode & 077) != 0) {
    throw std::runtime_error(
        fmt::format("{} must be a folder of your own with mode 0700; choose another path with {}",
                    path.string(), option));
  }
}

void write_file(const std::filesystem::path& path, std::string_view text) {
  const std::filesystem::path fresh = path.string() + ".new";
  const detail::descriptor file(
      open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (file.get() < 0 || write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size()) ||
      detail::sync_to_disk(file.get()) != 0 || rename(fresh.c_str(), path.c_str()) != 0)
    fail_to("write", path);
  const detail::descriptor folder(open(path.parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  detail::sync_to_disk(folder.get());
}

std::string read_small_file(const std::filesystem::path& path) {
  constexpr std::size_t most = 64 << 10;
  const detail::descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  std::string text(most + 1, '\0');
  std::size_t size = 0;
  for (ssize_t part = 1; part != 0 && size < text.size(); size += static_cast<std::size_t>(part)) {
    part = file.get() < 0 ? -1 : ::read(file.get(), text.data() + size, text.size() - size);
    if (part < 0) fail_to("read", path);
  }
  if (size > most)
    throw std::runtime_error(fmt::format("{} is too large for a key or a token", path.string()));
  return text.substr(0, size);
}

std::function<std::string()> token_in(const std::filesystem::path& file) {
  read_small_file(file);
  return [whole = std::filesystem::absolute(file)] { return read_small_file(whole); };
}

bool has_ipv6() { return detail::descriptor(socket(AF_INET6, SOCK_DGRAM, 0)).get() >= 0; }

bool is_address(const std::string& text) {
  in6_addr ignored{};
  if (text.size() > 2 && text.front() == '[')
    return inet_pton(AF_INET6, text.substr(1, text.size() - 2).c_str(), &ignored) == 1;
  return inet_pton(AF_INET, text.c_str(), &ignored) == 1;
}

}  // namespace hearsay::settings
