// SPDX-License-Identifier: BSL-1.0
// The client of a space can still use TLS in the destructor of a global object, in a program
// whose own Asio has other layouts than the usual ones.
#define BOOST_ASIO_DISABLE_THREADS
#include <boost/asio/io_context.hpp>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

#include <hearsay/node.hpp>
#include <hearsay/node/detail/system_calls.hpp>

namespace {

bool begins_handshake() {
  constexpr int patience = 30'000;  // milliseconds
  constexpr char handshake_record = 22;
  const hearsay::detail::descriptor server(::socket(AF_INET, SOCK_STREAM, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  auto* const any = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  if (::bind(server.get(), any, size) != 0 || ::listen(server.get(), 1) != 0 ||
      ::getsockname(server.get(), any, &size) != 0)
    return false;
  const std::string url = "wss://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  const hearsay::node client({.server = {url, "space", [] { return "token"; }}});
  pollfd dialled{server.get(), POLLIN, 0};
  if (::poll(&dialled, 1, patience) != 1) return false;
  const hearsay::detail::descriptor connection(::accept(server.get(), nullptr, nullptr));
  char first = 0;
  return ::read(connection.get(), &first, 1) == 1 && first == handshake_record;
}

const struct last_to_end {
  ~last_to_end() {
    if (begins_handshake()) return;
    std::fputs("TLS does not work after main\n", stderr);
    std::_Exit(EXIT_FAILURE);
  }
} app;

}  // namespace

int main() {
  boost::asio::io_context().run();
  return begins_handshake() ? EXIT_SUCCESS : EXIT_FAILURE;
}
