// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include <hearsay/server.hpp>

namespace program {

/// What `hearsay-server status --json` prints.
nlohmann::json status_json(const hearsay::server_status& status);
/// The same for people.
std::string status_lines(const nlohmann::json& status);
/// The same in the text format of Prometheus. It has no names of users, spaces or servers.
std::string status_metrics(const hearsay::server_status& status);

}  // namespace program
