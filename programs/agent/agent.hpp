// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>

#include "agent_log.hpp"
#include "monitor_server.hpp"
#include "transport/settings/node_settings.hpp"

namespace program {

struct agent_options {
  hearsay::settings::node_settings settings;  ///< completed
  std::string ipc;                            ///< the path of the socket for commands
  bool json = false;
  std::optional<http_address> metrics;  ///< for Prometheus and for probes
  bool shows_names = false;             ///< there, also to other machines
  program::log_format log_format = program::log_format::plain;
  std::size_t clients = 64;                  ///< connections at a time, watches included; more are refused
  std::chrono::milliseconds patience{2000};  ///< with a client that stops within a request, or does not read
  /// How long `status` and `forget` may wait for the first contact with the members, or its failure.
  std::chrono::milliseconds contact_time{0};
};

/// Runs a node and serves commands until `leave`, SIGINT or SIGTERM. Returns whether enough members have its
/// last updates. Throws what `node` and `listener` throw, and `std::runtime_error` if the node fails.
bool run_agent(agent_options options);
/// The same while `command` runs, without any output.
bool with_own_agent(agent_options options, const std::function<void()>& command);

}  // namespace program
