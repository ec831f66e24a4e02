// SPDX-License-Identifier: BSL-1.0
//
// With HEARSAY_PLAIN_POSIX, Linux takes the branches of other Unix systems, so that tests can run them.
#include "transport/system/calls.hpp"

#include <fcntl.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#ifdef __linux__
#include <linux/tcp.h>
#include <sys/epoll.h>
#else
#include <netinet/tcp.h>
#endif

#ifdef __GLIBC__
#include <malloc.h>
#endif

#include <cerrno>
#include <cstddef>

namespace hearsay::detail {

int sync_to_disk(int file) {
#ifdef __APPLE__
  if (::fcntl(file, F_FULLFSYNC) == 0) return 0;
  // Network file systems and pipes do not know this call. Any other error may mean that bytes are lost, and
  // `fsync` would not report it again.
  if (errno != ENOTSUP && errno != EINVAL && errno != ENOTTY && errno != EBADF && errno != ENODEV) return -1;
#endif
  return ::fsync(file);
}

std::optional<std::uint64_t> user_of_peer(int socket) {
#ifdef __linux__
  ucred peer{};
  socklen_t size = sizeof peer;
  if (::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0) return peer.uid;
#else
  uid_t user = 0;
  gid_t group = 0;
  if (::getpeereid(socket, &user, &group) == 0) return user;
#endif
  return std::nullopt;
}

}  // namespace hearsay::detail

namespace hearsay::transport {

std::optional<file_facts> facts_of(const std::string& path) {
  struct stat found {};
  if (::stat(path.c_str(), &found) != 0) return std::nullopt;
#ifdef __APPLE__
  const timespec written = found.st_mtimespec, changed = found.st_ctimespec;
#else
  const timespec written = found.st_mtim, changed = found.st_ctim;
#endif
  const auto nanoseconds = [](timespec time) {
    return static_cast<std::uint64_t>(time.tv_sec) * 1'000'000'000 + static_cast<std::uint64_t>(time.tv_nsec);
  };
  return file_facts{static_cast<std::uint64_t>(found.st_dev), found.st_ino,
                    static_cast<std::uint64_t>(found.st_size), nanoseconds(written), nanoseconds(changed)};
}

void return_free_memory() {
#ifdef __GLIBC__
  ::malloc_trim(0);
#endif
}

int open_nameless([[maybe_unused]] const std::string& folder) {
#if defined(O_TMPFILE) && !defined(HEARSAY_PLAIN_POSIX)
  if (::access("/proc/self/fd", X_OK) == 0)  // `give_name` needs it
    return ::open(folder.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, S_IRUSR | S_IWUSR);
#endif
  return -1;
}

bool give_name(int file, const std::string& path) {
  const std::string nameless = "/proc/self/fd/" + std::to_string(file);
  return ::linkat(AT_FDCWD, nameless.c_str(), AT_FDCWD, path.c_str(), AT_SYMLINK_FOLLOW) == 0;
}

traffic traffic_of([[maybe_unused]] int socket) {
#if defined(__linux__)
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return {};
  if (size <= offsetof(tcp_info, tcpi_bytes_received)) return {.counted = false};
  return {info.tcpi_bytes_received, info.tcpi_bytes_acked};
#elif defined(__APPLE__)
  tcp_connection_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(socket, IPPROTO_TCP, TCP_CONNECTION_INFO, &info, &size) != 0) return {};
  const std::uint64_t sent = info.tcpi_txbytes, repeated = info.tcpi_txretransmitbytes;
  return {info.tcpi_rxbytes, sent > repeated ? sent - repeated : 0};
#else
  return {.counted = false};
#endif
}

#if defined(__linux__) && !defined(HEARSAY_PLAIN_POSIX)

std::array<int, 2> open_pipe() {
  std::array<int, 2> ends{};
  return ::pipe2(ends.data(), O_CLOEXEC) == 0 ? ends : std::array{-1, -1};
}

bool begin_writing(int file) {
  return ::sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE) == 0 ||
         errno == ENOSYS || errno == EINVAL || errno == ESPIPE ||
         errno == EPERM;  // the call is not available
}

socket_activity::socket_activity() : epoll_(::epoll_create1(EPOLL_CLOEXEC)) {}

bool socket_activity::add(int descriptor, int socket) const {
  epoll_event wanted{};
  wanted.events = EPOLLIN;
  wanted.data.fd = socket;
  return ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, descriptor, &wanted) == 0;
}

void socket_activity::remove(int descriptor) const {
  ::epoll_ctl(epoll_.get(), EPOLL_CTL_DEL, descriptor, nullptr);
}

std::vector<int> socket_activity::busy() const {
  std::array<epoll_event, 64> ready;
  const int count = ::epoll_wait(epoll_.get(), ready.data(), static_cast<int>(ready.size()), 0);
  std::vector<int> sockets;
  for (int i = 0; i < count; ++i) sockets.push_back(ready[static_cast<std::size_t>(i)].data.fd);
  return sockets;
}

#else

std::array<int, 2> open_pipe() {
  std::array<int, 2> ends{};
  if (::pipe(ends.data()) != 0) return {-1, -1};
  for (const int end : ends) ::fcntl(end, F_SETFD, FD_CLOEXEC);
  return ends;
}

bool begin_writing(int) { return true; }

socket_activity::socket_activity() = default;
bool socket_activity::add(int, int) const { return false; }
void socket_activity::remove(int) const {}
std::vector<int> socket_activity::busy() const { return {}; }

#endif

}  // namespace hearsay::transport
