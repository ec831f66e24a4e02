// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>
#include <vector>

#include <hearsay/server.hpp>

namespace program {

/// The options of `hearsay-server` without a command.
struct server_arguments {
  hearsay::sync_server_options server;
  std::string listen = "127.0.0.1:7500";
  std::vector<std::string> token_keys;  ///< files
  std::string audience, issuer;
  bool dev = false;
  std::vector<std::string> follow;
  std::string follow_prefix;
  std::string token_file;
  std::string metrics;
};

/// Runs a server until SIGTERM or SIGINT. SIGHUP makes it read its keys again. Throws what keeps it from
/// starting, or ends it.
void serve(server_arguments given);

}  // namespace program
