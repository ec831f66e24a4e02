// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <functional>

#include <hearsay/node.hpp>

#include "channel.hpp"
#include "protocol.hpp"

namespace program {

/// The agent's side of a command for backups, between its two replies; see backup_stream.hpp. `options` are
/// those of the node. Returns the outcome.
nlohmann::json serve_backup(hearsay::node& node, const hearsay::node_options& options, const request& wanted,
                            const channel& client);

/// @name Commands before version 0.4 send and take a backup as a whole file, which lies in /tmp meanwhile.
/// @{
/// Returns false if the client has gone.
bool send_export(const hearsay::node& node, const channel& client, const std::function<bool(reply)>& answer);
reply take_import(const hearsay::node& node, const channel& client, const request& wanted);
/// @}

/// The objects and flaws of a backup as JSON.
nlohmann::json report_json(const hearsay::backup_report& report);

}  // namespace program
