// SPDX-License-Identifier: BSL-1.0
#include "metrics.hpp"

#include <boost/pfr/core.hpp>
#include <fmt/format.h>
#include <httplib.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string_view>
#include <thread>
#include <type_traits>
#include <utility>

#include "common/http_loop.hpp"
#include "common/system.hpp"

namespace program {
namespace {

using hearsay::gossip::counters;

// In the order of the fields.
constexpr std::string_view gossip_names[] = {"frames_received",
                                             "frames_sent",
                                             "frame_bytes_received",
                                             "frame_bytes_sent",
                                             "payload_bytes_received",
                                             "payload_bytes_sent",
                                             "batches_made",
                                             "batch_bytes_made",
                                             "batches_merged",
                                             "batches_repeated",
                                             "batches_with_gaps",
                                             "deltas_set_aside",
                                             "deltas_dropped",
                                             "batches_refused",
                                             "rounds",
                                             "equal_digests",
                                             "full_vectors",
                                             "unequal_states",
                                             "offers",
                                             "transfers",
                                             "collisions",
                                             "frames_refused",
                                             "frames_of_unknown_senders",
                                             "frames_dropped",
                                             "frames_of_unknown_kinds",
                                             "partial_answers",
                                             "trains",
                                             "changes",
                                             "folds",
                                             "tickets_used"};
constexpr std::string_view transport_names[] = {"messages_sent",
                                                "message_bytes_sent",
                                                "messages_received",
                                                "message_bytes_received",
                                                "dropped_waiting",
                                                "dropped_full",
                                                "dropped_oversized",
                                                "dropped_endpoint",
                                                "refused",
                                                "multipart",
                                                "failed",
                                                "dials",
                                                "connects",
                                                "dial_failures",
                                                "open_failures",
                                                "disconnects",
                                                "stalled",
                                                "evicted",
                                                "dropped_events",
                                                "dropped_lines",
                                                "accepted",
                                                "closed",
                                                "handshakes_failed",
                                                "untrusted",
                                                "greedy"};
static_assert(boost::pfr::tuple_size_v<counters> == std::size(gossip_names));
static_assert(boost::pfr::tuple_size_v<hearsay::transport_counters> == std::size(transport_names));

void add(std::string& out, std::string_view type, std::string_view name, auto value) {
  fmt::format_to(std::back_inserter(out), "# TYPE hearsay_{0} {1}\nhearsay_{0} {2}\n", name, type, value);
}

void add_all(std::string& out, const auto& fields, const std::string_view* names, std::string_view label,
             auto label_of) {
  boost::pfr::for_each_field(fields, [&](const auto& field, std::size_t i) {
    const std::string name = fmt::format("{}_total", names[i]);
    if constexpr (std::is_same_v<std::remove_cvref_t<decltype(field)>, std::uint64_t>) {
      add(out, "counter", name, field);
    } else {
      fmt::format_to(std::back_inserter(out), "# TYPE hearsay_{} counter\n", name);
      for (std::size_t each = 1; each < field.size(); ++each) {
        fmt::format_to(std::back_inserter(out), "hearsay_{}{{{}=\"{}\"}} {}\n", name, label, label_of(each),
                       field[each]);
      }
    }
  });
}

}  // namespace

std::string to_prometheus(const hearsay::node_stats& stats) {
  std::string out;
  add_all(out, stats.gossip, gossip_names, "kind",
          [](std::size_t kind) { return to_string(static_cast<hearsay::gossip::kind>(kind)); });
  add_all(out, stats.transport, transport_names, "fault",
          [](std::size_t fault) { return to_string(static_cast<hearsay::wire::fault>(fault)); });
  add(out, "gauge", "peers", stats.peers);
  add(out, "gauge", "objects", stats.objects);
  add(out, "gauge", "origins", stats.origins);
  add(out, "gauge", "log_bytes", stats.log_bytes);
  add(out, "gauge", "log_batches", stats.log_batches);
  add(out, "gauge", "transferring", int{stats.transferring});
  add(out, "gauge", "detector_health", stats.detector_health);
  std::uint64_t behind = 0;
  for (const auto& [member, batches] : stats.unacknowledged) behind = std::max(behind, batches);
  add(out, "gauge", "unacknowledged_batches", behind);
  return out;
}

http_address::http_address(const std::string& text) {
  const auto colon = text.rfind(':');
  if (colon != std::string::npos) address = text.substr(0, colon);
  const char* const last = text.data() + text.size();
  const auto [end, error] =
      std::from_chars(text.data() + (colon + 1), last, port);  // from the start without a colon
  if (error != std::errc{} || end != last || port < 1 || port > 65535 || !is_address(address)) {
    throw std::invalid_argument(
        fmt::format("--metrics '{}' is not valid: write a port from 1 to 65535, or a numeric address and a "
                    "port, as in 0.0.0.0:9464",
                    text));
  }
  if (address.starts_with('[')) address = address.substr(1, address.size() - 2);
}

struct metrics_server::state {
  httplib::Server server;
  std::optional<web::http_loop> loop;
  std::jthread thread;
};

metrics_server::metrics_server(const http_address& at, std::function<hearsay::node_stats()> stats,
                               std::function<bool()> ready)
    : state_(std::make_unique<state>()) {
  httplib::Server& server = state_->server;
  server.new_task_queue = [] { return new httplib::ThreadPool(2); };
  server.set_keep_alive_max_count(1);
  server.set_read_timeout(2);
  server.set_write_timeout(2);
  server.set_payload_max_length(0);
  server.set_socket_options([](socket_t socket) {  // the default would share the port with another process
    const int yes = 1;
    setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  });
  server.Get("/metrics", [stats = std::move(stats)](const httplib::Request&, httplib::Response& response) {
    response.set_content(to_prometheus(stats()), "text/plain; version=0.0.4");
  });
  server.Get("/ready", [ready = std::move(ready)](const httplib::Request&, httplib::Response& response) {
    const bool yes = ready();
    response.status = yes ? 200 : 503;
    response.set_content(yes ? "ready\n" : "not ready\n", "text/plain");
  });
  if (!server.bind_to_port(at.address, at.port)) {
    throw std::runtime_error(fmt::format(
        "cannot serve metrics on port {} of {}: it is in use, not allowed, or not an address of this machine",
        at.port, at.address));
  }
  state_->loop.emplace(server, at.address, at.port);
  state_->thread = std::jthread([loop = &*state_->loop] { loop->run(); });
}

metrics_server::~metrics_server() { state_->loop->stop(); }

}  // namespace program
