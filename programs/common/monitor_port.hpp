// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <functional>
#include <stdexcept>
#include <string>
#include <thread>

#include "common/http_address.hpp"
#include "common/http_loop.hpp"

namespace program {

/// The port of `--metrics`, which threads of its own serve.
class monitor_port {
 public:
  /// Throws `std::runtime_error` if the port cannot be bound.
  monitor_port(const http_address& at, const std::function<void(httplib::Server&)>& add_routes)
      : loop_(server_, at.numeric(), at.port) {
    server_.new_task_queue = [] { return new httplib::ThreadPool(4); };
    server_.set_keep_alive_max_count(1);
    server_.set_read_timeout(2);
    server_.set_write_timeout(2);
    server_.set_payload_max_length(0);
    server_.set_socket_options([](socket_t socket) {  // the default would share the port with another process
      const int yes = 1;
      setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
      const int no = 0;
      setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof no);
    });
    add_routes(server_);
    if (!server_.bind_to_port(at.numeric(), at.port)) {
      throw std::runtime_error(
          fmt::format("cannot serve metrics on port {} of {}: it is in use, not allowed, or not an address "
                      "of this machine",
                      at.port, at.address));
    }
    thread_ = std::jthread([this] { loop_.run(); });
  }
  monitor_port(const monitor_port&) = delete;
  monitor_port& operator=(const monitor_port&) = delete;
  ~monitor_port() { loop_.stop(); }

 private:
  httplib::Server server_;
  web::http_loop loop_;
  std::jthread thread_;
};

inline void answer_probe(httplib::Response& response, bool passes, const std::string& text) {
  response.status = passes ? 200 : 503;
  response.set_content(text + '\n', "text/plain");
}

}  // namespace program
