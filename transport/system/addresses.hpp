// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <netinet/in.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// What the operating system knows about IP addresses. An address is numeric, and written as in an endpoint:
/// `192.0.2.1` or `[2001:db8::1]`.
namespace hearsay::transport {

/// An address with a port, as the system's calls take it.
struct socket_address {
  /// Empty if the text is no address.
  static std::optional<socket_address> of(std::string_view address, std::uint16_t port);

  /// The address without the port. Empty if it has another family.
  std::string text() const;
  sockaddr* get() { return reinterpret_cast<sockaddr*>(&storage); }

  sockaddr_in6 storage{};  ///< has room for IPv4, too
  socklen_t size = sizeof storage;
};

/// Whether this machine has the address now. True if the system cannot tell, because it has no file left.
bool is_local_address(std::string_view address);
/// Whether the machine has lost the address to which a socket is bound. False for a closed descriptor.
bool has_lost_address(int socket);
/// The address that this machine uses to reach another one. Empty if there is no route. Sends nothing.
std::string source_address(std::string_view to);
/// The addresses of all interfaces that are up, except loopback addresses and link-local ones of IPv6.
std::vector<std::string> local_addresses();

/// What a name stands for.
struct lookup {
  std::vector<std::string> addresses{};  ///< in ascending order; at most `most_addresses`
  std::string failure{};                 ///< why there are none, and what to check

  static constexpr std::size_t most_addresses = 1024;
};
/// Resolves a host name. May wait for a long time, and cannot be cancelled.
lookup look_up(const std::string& name);

}  // namespace hearsay::transport
