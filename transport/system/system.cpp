// SPDX-License-Identifier: BSL-1.0
#include "transport/system/system.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <system_error>
#include <utility>
#include <vector>

namespace hearsay::transport {
namespace {

/// The inode of the socket file at `path`, or 0 if there is none.
unsigned long long inode_of(const std::string& path) {
  struct stat found {};
  return ::lstat(path.c_str(), &found) == 0 && S_ISSOCK(found.st_mode) ? found.st_ino : 0;
}

}  // namespace

bool connected_to_itself(int socket) {
  sockaddr_storage mine{};
  sockaddr_storage theirs{};
  socklen_t my_size = sizeof mine;
  socklen_t their_size = sizeof theirs;
  if (::getsockname(socket, reinterpret_cast<sockaddr*>(&mine), &my_size) != 0) return false;
  if (::getpeername(socket, reinterpret_cast<sockaddr*>(&theirs), &their_size) != 0) return false;
  const bool is_tcp = mine.ss_family == AF_INET || mine.ss_family == AF_INET6;
  return is_tcp && my_size == their_size && std::memcmp(&mine, &theirs, my_size) == 0;
}

detail::descriptor duplicate(int socket) { return detail::descriptor(::fcntl(socket, F_DUPFD_CLOEXEC, 0)); }

detail::descriptor udp_socket(int family) { return detail::close_on_exec(::socket(family, SOCK_DGRAM, 0)); }

std::string ends_of(int socket, server_port port) {
  sockaddr_in6 here{}, there{};  // has room for IPv4, too, and the port at the same place
  socklen_t here_size = sizeof here, there_size = sizeof there;
  if (::getsockname(socket, reinterpret_cast<sockaddr*>(&here), &here_size) != 0 ||
      ::getpeername(socket, reinterpret_cast<sockaddr*>(&there), &there_size) != 0)
    return {};
  if ((here.sin6_family != AF_INET && here.sin6_family != AF_INET6) ||
      ntohs((port.remote ? there : here).sin6_port) != port.number)
    return {};
  return std::string(reinterpret_cast<const char*>(&here), here_size) +
         std::string(reinterpret_cast<const char*>(&there), there_size);
}

void shut_down(int socket, server_port port, const std::string& ends) {
  const auto same = duplicate(socket);
  if (ends_of(same.get(), port) == ends) ::shutdown(same.get(), SHUT_RDWR);
}

bool ipc_in_use(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) return false;  // binding will fail with an error
  std::memcpy(address.sun_path, path.data(), path.size());
  auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
  if (path.front() == '@') {
    address.sun_path[0] = '\0';
  } else {
    ++size;
  }
  const auto probe = detail::close_on_exec(::socket(AF_UNIX, SOCK_STREAM, 0));
  if (probe.get() < 0) return false;
  ::fcntl(probe.get(), F_SETFL, O_NONBLOCK);
  return ::connect(probe.get(), reinterpret_cast<sockaddr*>(&address), size) == 0 || errno == EAGAIN;
}

ipc_file::ipc_file(std::string path) : path_(std::move(path)), inode_(inode_of(path_)) {}

ipc_file::~ipc_file() {
  if (inode_ != 0 && !path_.empty() && inode_of(path_) == inode_) ::unlink(path_.c_str());
}

std::size_t open_file_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return SIZE_MAX;
  return static_cast<std::size_t>(limit.rlim_cur);
}

void require_free_files(std::size_t count) {
  std::vector<detail::descriptor> taken;
  while (taken.size() < count) {
    const auto [from, to] = open_pipe();
    if (const int cause = errno; from < 0)
      throw std::system_error(
          cause, std::generic_category(),
          fmt::format("a node needs {} free file descriptors for its network, and this process is near its "
                      "limit of {}. Close some files, or raise ulimit -n",
                      count, open_file_limit()));
    taken.emplace_back(from);
    taken.emplace_back(to);
  }
}

blocked_signals::blocked_signals() {
  sigset_t all;
  sigfillset(&all);
  // A thread causes these itself. If they were blocked, the process would die without the program's handler.
  for (const int fault : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGSYS}) sigdelset(&all, fault);
  pthread_sigmask(SIG_SETMASK, &all, &before_);
}

blocked_signals::~blocked_signals() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }

std::thread start_quiet_thread(std::function<void()> body) {
  const blocked_signals inherited;
  return std::thread(std::move(body));
}

}  // namespace hearsay::transport
