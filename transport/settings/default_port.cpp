// SPDX-License-Identifier: BSL-1.0
#include "transport/settings/default_port.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdint>

namespace hearsay::settings {
namespace {

constexpr int reservation_port = default_port + shared_ports;

class loopback_socket {
 public:
  /// With `reuses`, only a listener keeps the socket from its port.
  loopback_socket(int port, bool reuses) {
    const int value = reuses ? 1 : 0;
    ::setsockopt(file.get(), SOL_SOCKET, SO_REUSEADDR, &value, sizeof value);
    at_.sin_family = AF_INET;
    at_.sin_port = htons(static_cast<std::uint16_t>(port));
    at_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  }

  bool bind() const { return ::bind(file.get(), address(), sizeof at_) == 0; }
  bool connect_to_itself() const { return ::connect(file.get(), address(), sizeof at_) == 0; }
  bool is_taken() const { return !bind() && errno == EADDRINUSE; }

  detail::descriptor file = detail::close_on_exec(::socket(AF_INET, SOCK_STREAM, 0));

 private:
  const sockaddr* address() const { return reinterpret_cast<const sockaddr*>(&at_); }

  sockaddr_in at_{};
};

}  // namespace

bool has_listener(int port) { return loopback_socket(port, true).is_taken(); }

// The reservation is a connection of a socket to itself, which the system keeps in TIME_WAIT after the
// process has ended in any way. Unlike a file, it expires by itself, and all users of a network namespace see
// it.
detail::descriptor reserve_port(const node_options& node) {
  if (node.secret.empty() || !node.listen.ends_with(':' + std::to_string(default_port)))
    return detail::descriptor();
  loopback_socket made(reservation_port, true);
  return made.bind() && made.connect_to_itself() ? std::move(made.file) : detail::descriptor();
}

bool is_default_port_reserved() {
  // The first probe also fails for the listener of another program, and during the same probe of another job.
  return loopback_socket(reservation_port, false).is_taken() && !has_listener(reservation_port) &&
         loopback_socket(reservation_port, false).is_taken();
}

}  // namespace hearsay::settings
