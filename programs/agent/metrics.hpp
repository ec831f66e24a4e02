// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <hearsay/node/stats.hpp>

namespace program {

/// All counters in the text format of Prometheus.
std::string to_prometheus(const hearsay::node_stats& stats);

/// Where a server listens.
struct http_address {
  /// Parses `PORT`, which is one of 127.0.0.1, or `ADDRESS:PORT`. Throws `std::invalid_argument`.
  explicit http_address(const std::string& text);

  std::string address = "127.0.0.1";
  int port = 0;
};

/// Serves them at /metrics. At /ready, it answers 200 or 503.
class metrics_server {
 public:
  /// Throws `std::runtime_error` if the port cannot be bound.
  metrics_server(const http_address& at, std::function<hearsay::node_stats()> stats,
                 std::function<bool()> ready);
  metrics_server(const metrics_server&) = delete;
  metrics_server& operator=(const metrics_server&) = delete;
  ~metrics_server();

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace program
