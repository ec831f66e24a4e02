// SPDX-License-Identifier: BSL-1.0
#include "channel.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string_view>

namespace program {
namespace {

constexpr int waiting_clients = 64;

[[noreturn]] void failed(std::string_view what, const std::string& path) {
  throw std::runtime_error(fmt::format("cannot {} {}: {}", what, path, std::strerror(errno)));
}

sockaddr_un address_of(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.empty() || path.size() >= sizeof address.sun_path || path.find('\0') != std::string::npos) {
    throw std::invalid_argument(fmt::format("the path of a socket has 1 to {} bytes, not {}: {}",
                                            sizeof address.sun_path - 1, path.size(), path));
  }
  std::memcpy(address.sun_path, path.data(), path.size());
  return address;
}

descriptor new_socket() {
  descriptor made = close_on_exec(socket(AF_UNIX, SOCK_STREAM, 0));
  if (made.get() < 0)
    throw std::runtime_error(fmt::format("cannot create a socket: {}", std::strerror(errno)));
  return made;
}

}  // namespace

channel channel::connect(const std::string& path, std::chrono::milliseconds timeout) {
  channel made(new_socket());
  made.set_timeout(timeout);
  const auto address = address_of(path);
  if (::connect(made.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    if (errno == EAGAIN || errno == EINTR) throw timed_out("the agent accepts no connection");
    if (errno == ENOENT || errno == ECONNREFUSED || errno == ENOTDIR) throw no_agent("no agent runs");
    failed("connect to", path);
  }
  if (!peer_is_trusted(made.get())) {
    throw std::runtime_error(fmt::format("the agent at {} belongs to another user", path));
  }
  return made;
}

void channel::set_timeout(std::chrono::milliseconds most) const {
  timeval time{};
  time.tv_sec = static_cast<time_t>(most.count() / 1000);
  time.tv_usec = static_cast<suseconds_t>(most.count() % 1000 * 1000);
  setsockopt(get(), SOL_SOCKET, SO_RCVTIMEO, &time, sizeof time);
  setsockopt(get(), SOL_SOCKET, SO_SNDTIMEO, &time, sizeof time);
}

bool channel::send(const hearsay::bytes& body) const {
  hearsay::bytes all(4);  // one call, since the receiver would wake up twice otherwise
  for (std::size_t i = 0; i < all.size(); ++i) all[i] = static_cast<std::byte>(body.size() >> 8 * i);
  all.insert(all.end(), body.begin(), body.end());
  return send_all(all.data(), all.size());
}

std::optional<hearsay::bytes> channel::receive(std::size_t limit) const {
  std::array<std::uint8_t, 4> head{};
  if (!receive_all(head.data(), head.size())) return std::nullopt;
  std::size_t size = 0;
  for (std::size_t i = 0; i < head.size(); ++i) size |= std::size_t{head[i]} << 8 * i;
  if (size > limit)
    throw hearsay::decode_error(fmt::format("a message has {} bytes, and the limit is {}", size, limit));
  hearsay::bytes body(size);
  if (!receive_all(body.data(), size)) return std::nullopt;
  return body;
}

bool channel::has_ended() const {
  char next = 0;
  const auto got = recv(get(), &next, 1, MSG_PEEK | MSG_DONTWAIT);
  return got == 0 || (got < 0 && errno == ECONNRESET);
}

bool channel::send_all(const void* from, std::size_t size) const {
  for (const char* at = static_cast<const char*>(from); size != 0;) {
    const auto sent = ::send(get(), at, size, MSG_NOSIGNAL);
    if (sent < 0 && errno == EINTR) continue;
    if (sent < 0 && (errno == EAGAIN || errno == EWOULDBLOCK))
      throw timed_out("the other process does not read");
    if (sent < 0) return false;
    at += sent;
    size -= static_cast<std::size_t>(sent);
  }
  return true;
}

bool channel::receive_all(void* to, std::size_t size) const {
  for (char* at = static_cast<char*>(to); size != 0;) {
    const auto got = recv(get(), at, size, 0);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) throw timed_out("no answer in time");
    if (got <= 0) return false;
    at += got;
    size -= static_cast<std::size_t>(got);
  }
  return true;
}

listener::listener(std::string path) : path_(std::move(path)) {
  const auto address = address_of(path_);
  const auto folder = std::filesystem::path(path_).parent_path();
  create_private_folder(folder.empty() ? "." : folder, "--ipc");
  const auto lock_path = path_ + ".lock";
  lock_ = descriptor(open(lock_path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (lock_.get() < 0) failed("open", lock_path);
  if (flock(lock_.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) failed("lock", lock_path);
    throw std::runtime_error(
        fmt::format("an agent already runs at {}; choose another path with --ipc or HEARSAY_IPC", path_));
  }
  struct stat about {};
  if (lstat(path_.c_str(), &about) == 0) {
    if (!S_ISSOCK(about.st_mode)) throw std::runtime_error(path_ + " exists and is not a socket");
    if (unlink(path_.c_str()) != 0) failed("remove the old socket", path_);
  }
  auto made = new_socket();
  // Before the socket has a name, so that other users cannot connect at any moment.
  if (fchmod(made.get(), 0600) != 0) failed("restrict the mode of", path_);
  if (bind(made.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    failed("bind", path_);
  }
  socket_ = std::move(made);
  if (listen(socket_.get(), waiting_clients) != 0) {
    unlink(path_.c_str());
    failed("listen at", path_);
  }
}

listener::~listener() { unlink(path_.c_str()); }

std::optional<channel> listener::accept() const {
  channel made(close_on_exec(::accept(socket_.get(), nullptr, nullptr)));
  if (made.get() < 0 || !peer_is_trusted(made.get())) return std::nullopt;
  return made;
}

std::string default_path() {
  if (access("/run/hearsay", W_OK) == 0) return "/run/hearsay/agent";  // the service of this machine
  const char* const runtime = std::getenv("XDG_RUNTIME_DIR");
  if (runtime != nullptr && *runtime != '\0') return fmt::format("{}/hearsay/agent", runtime);
  return fmt::format("/tmp/hearsay-{}/agent", geteuid());
}

}  // namespace program
