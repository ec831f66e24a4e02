// SPDX-License-Identifier: BSL-1.0
#include "monitor_server.hpp"

#include <fmt/format.h>
#include <httplib.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <stdexcept>
#include <string_view>
#include <thread>
#include <utility>

#include "common/http_loop.hpp"
#include "common/system.hpp"
#include "metrics.hpp"
#include "status_page.hpp"

namespace program {
namespace {

// Any site can point a name of its own to 127.0.0.1, and a proxy on this machine serves others. So the
// headers count, too.
bool is_from_this_machine(const httplib::Request& request) {
  const std::string& from = request.remote_addr;
  const std::string host = request.get_header_value("Host");
  const auto names = [&](std::string_view own) {
    return host == own || host.starts_with(std::string(own) + ':');
  };
  return (from.starts_with("127.") || from.starts_with("::ffff:127.") || from == "::1") &&
         (names("localhost") || names("127.0.0.1") || names("[::1]")) &&
         !request.has_header("X-Forwarded-For") && !request.has_header("Forwarded");
}

void answer_probe(httplib::Response& response, bool passes, const std::string& text) {
  response.status = passes ? 200 : 503;
  response.set_content(text + '\n', "text/plain");
}

}  // namespace

http_address::http_address(const std::string& text) {
  const auto colon = text.rfind(':');
  if (colon != std::string::npos) address = text.substr(0, colon);
  const char* const last = text.data() + text.size();
  const auto [end, error] =
      std::from_chars(text.data() + (colon + 1), last, port);  // from the start without a colon
  if (error != std::errc{} || end != last || port < 1 || port > 65535 ||
      (address != "*" && !is_address(address))) {
    throw std::invalid_argument(
        fmt::format("--metrics '{}' is not valid: write a port from 1 to 65535, or a numeric address and a "
                    "port, as in 0.0.0.0:9464 or *:9464",
                    text));
  }
  if (address.starts_with('[')) address = address.substr(1, address.size() - 2);
}

struct monitor_server::state {
  httplib::Server server;
  std::optional<web::http_loop> loop;
  std::jthread thread;
};

monitor_server::monitor_server(const http_address& at, const hearsay::node& node, bool shows_names,
                               std::function<bool()> ready)
    : state_(std::make_unique<state>()) {
  httplib::Server& server = state_->server;
  server.new_task_queue = [] { return new httplib::ThreadPool(4); };
  server.set_keep_alive_max_count(1);
  server.set_read_timeout(2);
  server.set_write_timeout(2);
  server.set_payload_max_length(0);
  server.set_socket_options([](socket_t socket) {  // the default would share the port with another process
    const int yes = 1;
    setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    const int no = 0;
    setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof no);
  });
  server.Get("/", [&node, shows_names](const httplib::Request& request, httplib::Response& response) {
    response.set_header("Content-Security-Policy",
                        "default-src 'none'; style-src 'unsafe-inline'; img-src data:");
    response.set_header("Cache-Control", "no-store");
    response.set_content(status_page(node.status(), shows_names || is_from_this_machine(request)),
                         "text/html; charset=utf-8");
  });
  server.Get("/metrics", [&node, shows_names](const httplib::Request& request, httplib::Response& response) {
    response.set_content(
        to_prometheus(node.stats(), node.status(), shows_names || is_from_this_machine(request)),
        "text/plain; version=0.0.4");
  });
  server.Get("/ready", [ready = std::move(ready)](const httplib::Request&, httplib::Response& response) {
    const bool yes = ready();
    answer_probe(response, yes, yes ? "ready" : "not ready");
  });
  server.Get("/health", [&node](const httplib::Request&, httplib::Response& response) {
    if (node.error()) return answer_probe(response, false, "the node has failed");
    const bool saves = std::ranges::count(node.health(), hearsay::gossip::problem::subject::storage,
                                          &hearsay::gossip::problem::about) == 0;
    answer_probe(response, saves, saves ? "healthy" : "the node cannot save updates");
  });
  // A restart does not empty a full disk, and would lose the updates that wait for it.
  server.Get("/alive", [&node](const httplib::Request&, httplib::Response& response) {
    static_cast<void>(node.online());  // waits for the node's thread
    answer_probe(response, !node.error(), node.error() ? "the node has failed" : "alive");
  });
  std::string address = at.address;
  if (address == "*") address = descriptor(socket(AF_INET6, SOCK_STREAM, 0)).get() >= 0 ? "::" : "0.0.0.0";
  if (!server.bind_to_port(address, at.port)) {
    throw std::runtime_error(fmt::format(
        "cannot serve metrics on port {} of {}: it is in use, not allowed, or not an address of this machine",
        at.port, at.address));
  }
  state_->loop.emplace(server, address, at.port);
  state_->thread = std::jthread([loop = &*state_->loop] { loop->run(); });
}

monitor_server::~monitor_server() { state_->loop->stop(); }

}  // namespace program
