// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>
#include <string_view>

namespace program {

/// Where a server listens.
struct http_address {
  /// Parses `PORT`, which is one of 127.0.0.1, or `ADDRESS:PORT`. The address `*` stands for all of IPv4 and
  /// IPv6. Throws `std::invalid_argument`, which names the option.
  explicit http_address(const std::string& text, std::string_view option = "--metrics");

  /// The address to bind.
  std::string numeric() const;

  std::string address = "127.0.0.1";
  int port = 0;
};

}  // namespace program
