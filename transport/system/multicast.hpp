// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <hearsay/crdt/bytes.hpp>

#include "transport/system/system.hpp"

namespace hearsay::transport {

/// A UDP socket that sends to an IPv4 multicast group, and receives from it. Its datagrams pass no router.
/// Several sockets of one machine can use the same group and port.
class multicast_socket {
 public:
  /// Throws `std::runtime_error` if the port cannot be bound.
  multicast_socket(std::string group, std::uint16_t port);

  /// Joins the group on the interface with this address, and sends a datagram there. Returns false if the
  /// system refuses to send it.
  bool send(const std::string& from, std::span<const std::byte> data);

  struct datagram {
    std::string from;  ///< the source address
    bytes data;        ///< cut after `longest` bytes
  };
  static constexpr std::size_t longest = 64;
  /// The next datagram, if one has arrived. Never waits.
  std::optional<datagram> receive() const;
  /// Readable when a datagram has arrived.
  int handle() const { return socket_.get(); }

 private:
  const std::string group_;
  const std::uint16_t port_;
  const detail::descriptor socket_;
  const std::shared_ptr<void> only_here_;  // no child process keeps the socket
  static constexpr std::size_t most_helpers = 50;
  std::vector<detail::descriptor> helpers_;  // only join the group
};

}  // namespace hearsay::transport
