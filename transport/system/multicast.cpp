// SPDX-License-Identifier: BSL-1.0
#include "transport/system/multicast.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <stdexcept>
#include <utility>

#include <hearsay/node/detail/fork.hpp>

#include "transport/system/addresses.hpp"

namespace hearsay::transport {

multicast_socket::multicast_socket(std::string group, std::uint16_t port)
    : group_(std::move(group)),
      port_(port),
      socket_(udp_socket(AF_INET)),
      only_here_(detail::close_in_children(socket_.get())) {
  const int yes = 1;
  // Bound to the group, the socket gets no datagram that a router has brought to this machine's address.
  socket_address where = socket_address::of(group_, port_).value();
  if (::setsockopt(socket_.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
      ::bind(socket_.get(), where.get(), where.size) != 0) {
    throw std::runtime_error(
        fmt::format("cannot listen for other nodes at UDP port {}: {}. Free it, or name other seeds than lan",
                    port_, std::strerror(errno)));
  }
}

bool multicast_socket::send(const std::string& from, std::span<const std::byte> data) {
  ip_mreq membership{};
  if (inet_pton(AF_INET, group_.c_str(), &membership.imr_multiaddr) != 1 ||
      inet_pton(AF_INET, from.c_str(), &membership.imr_interface) != 1)
    return false;
  // The interface may be new since the last call.
  const auto joins = [&](int socket) {
    return ::setsockopt(socket, IPPROTO_IP, IP_ADD_MEMBERSHIP, &membership, sizeof membership) == 0 ||
           errno != ENOBUFS;
  };
  // Linux lets a socket join on 20 interfaces, but delivers to the bound socket whichever one has joined.
  if (!joins(socket_.get()) && std::ranges::none_of(helpers_, joins, &detail::descriptor::get) &&
      helpers_.size() < most_helpers)
    joins(helpers_.emplace_back(udp_socket(AF_INET)).get());
  // Without a chosen interface, sending fails on a network that has no router. The default TTL is 1.
  socket_address to = socket_address::of(group_, port_).value();
  return ::setsockopt(socket_.get(), IPPROTO_IP, IP_MULTICAST_IF, &membership.imr_interface,
                      sizeof(in_addr)) == 0 &&
         ::sendto(socket_.get(), data.data(), data.size(), MSG_DONTWAIT, to.get(), to.size) >= 0;
}

std::optional<multicast_socket::datagram> multicast_socket::receive() const {
  bytes data(longest);
  socket_address from;
  const auto size = ::recvfrom(socket_.get(), data.data(), data.size(), MSG_DONTWAIT, from.get(), &from.size);
  if (size < 0) return std::nullopt;
  data.resize(static_cast<std::size_t>(size));
  return datagram{from.text(), std::move(data)};
}

}  // namespace hearsay::transport
