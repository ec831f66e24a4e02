// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <hearsay/node.hpp>

namespace program {

/// Where a server listens.
struct http_address {
  /// Parses `PORT`, which is one of 127.0.0.1, or `ADDRESS:PORT`. The address `*` stands for all of IPv4 and
  /// IPv6. Throws `std::invalid_argument`.
  explicit http_address(const std::string& text);

  std::string address = "127.0.0.1";
  int port = 0;
};

/// Serves the page with the status at /, and /metrics, /ready, /health and /alive. It changes nothing.
class monitor_server {
 public:
  /// Other machines see names only with `shows_names`. Throws `std::runtime_error` if the port cannot be
  /// bound.
  monitor_server(const http_address& at, const hearsay::node& node, bool shows_names,
                 std::function<bool()> ready);
  monitor_server(const monitor_server&) = delete;
  monitor_server& operator=(const monitor_server&) = delete;
  ~monitor_server();

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace program
