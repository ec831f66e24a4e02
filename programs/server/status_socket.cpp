// SPDX-License-Identifier: BSL-1.0
#include "status_socket.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace program {
namespace {

// A whole path could be longer than the address of a socket.
constexpr const char* socket_name = "status";

int reach(decltype(&::connect) how, const descriptor& socket) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::memcpy(address.sun_path, socket_name, std::strlen(socket_name));
  return how(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address);
}

}  // namespace

status_socket::status_socket() : socket_(::socket(AF_UNIX, SOCK_STREAM, 0)) {
  ::unlink(socket_name);
  if (reach(::bind, socket_) != 0 || ::listen(get(), 16) != 0 || ::fcntl(get(), F_SETFL, O_NONBLOCK) != 0)
    hearsay::settings::fail_to("listen at", std::filesystem::absolute(socket_name));
}

status_socket::~status_socket() { ::unlink(socket_name); }

void status_socket::answer(const std::string& text) const {
  const descriptor asking(::accept(get(), nullptr, nullptr));
  if (asking.get() >= 0 && peer_is_trusted(asking.get()))
    ::send(asking.get(), text.data(), text.size(), MSG_DONTWAIT);
}

std::optional<std::string> status_socket::ask() {
  const descriptor socket(::socket(AF_UNIX, SOCK_STREAM, 0));
  const timeval patience{10, 0};
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
    ::setsockopt(socket.get(), SOL_SOCKET, option, &patience, sizeof patience);
  if (reach(::connect, socket) != 0) {
    if (errno == ENOENT || errno == ECONNREFUSED) return std::nullopt;
    hearsay::settings::fail_to("connect to", std::filesystem::absolute(socket_name));
  }
  std::string text;
  std::array<char, 4096> part{};
  ssize_t size = 0;
  while ((size = ::read(socket.get(), part.data(), part.size())) > 0)
    text.append(part.data(), static_cast<std::size_t>(size));
  if (size < 0 || text.empty())
    throw std::runtime_error("the server does not answer within 10 s, or belongs to another user");
  return text;
}

}  // namespace program
