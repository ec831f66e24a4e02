// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/node/node.hpp>

#include "agent_log.hpp"

namespace program {

/// Starts a node. One without a name is named after its endpoint. So if it has a data folder and may take any
/// port, it prefers that of its last run, which would otherwise stay a dead member with a vote.
hearsay::node start_at_last_port(const hearsay::node_options& options);
/// Notes the port of such a node in its data folder, if the disk allows that. Logs a change.
void save_port(const hearsay::node_options& options, const hearsay::node& running, log_format format);

}  // namespace program
