// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <hearsay/node.hpp>

#include "common/http_address.hpp"

namespace program {

class monitor_port;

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
  std::unique_ptr<monitor_port> port_;
};

}  // namespace program
