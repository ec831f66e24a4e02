// SPDX-License-Identifier: BSL-1.0
#include "monitor_server.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "common/monitor_port.hpp"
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

void add_routes(httplib::Server& server, const hearsay::node& node, bool shows_names,
                std::function<bool()> ready) {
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
}

}  // namespace

monitor_server::monitor_server(const http_address& at, const hearsay::node& node, bool shows_names,
                               std::function<bool()> ready)
    : port_(std::make_unique<monitor_port>(
          at, [&](httplib::Server& server) { add_routes(server, node, shows_names, std::move(ready)); })) {}

monitor_server::~monitor_server() = default;

}  // namespace program
