// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <system_error>

#include <hearsay/crdt/bytes.hpp>

/// Datagrams on loopback. An endpoint is the number of a port.
class udp {
 public:
  static constexpr std::size_t most_bytes = 65'507;

  explicit udp(const std::string& port) {
    const sockaddr_in at = address(port);
    if (at.sin_port == 0)
      throw std::invalid_argument("'" + port + "' is no port: give a number from 1 to 65535");
    socket_ = socket(AF_INET, SOCK_DGRAM, 0);
    fcntl(socket_, F_SETFL, O_NONBLOCK);
    if (bind(socket_, reinterpret_cast<const sockaddr*>(&at), sizeof at) == 0) return;
    const int error = errno;
    close(socket_);
    throw std::system_error(error, std::generic_category(), "cannot listen on port " + port);
  }
  udp(const udp&) = delete;
  udp& operator=(const udp&) = delete;
  ~udp() { close(socket_); }

  /// A frame that cannot be sent is lost, like any other.
  void send(const std::string& port, const hearsay::bytes& frame) const {
    const sockaddr_in to = address(port);
    sendto(socket_, frame.data(), frame.size(), 0, reinterpret_cast<const sockaddr*>(&to), sizeof to);
  }

  /// Waits for a frame, a second at most.
  std::optional<hearsay::bytes> receive(std::chrono::nanoseconds within) const {
    const auto ms = std::chrono::ceil<std::chrono::milliseconds>(within).count();
    pollfd readable{socket_, POLLIN, 0};
    poll(&readable, 1, static_cast<int>(std::clamp<std::int64_t>(ms, 0, 1000)));
    hearsay::bytes frame(most_bytes);
    const ssize_t size = recv(socket_, frame.data(), frame.size(), 0);
    if (size < 0) return std::nullopt;
    frame.resize(static_cast<std::size_t>(size));
    return frame;
  }

 private:
  static sockaddr_in address(const std::string& port) {
    std::uint16_t number = 0;
    std::from_chars(port.data(), port.data() + port.size(), number);
    sockaddr_in loopback{};
    loopback.sin_family = AF_INET;
    loopback.sin_port = htons(number);
    loopback.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return loopback;
  }

  int socket_ = -1;
};
