// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/node/detail/system_calls.hpp>
#include <hearsay/node/options.hpp>

/// How the processes of one machine share the ports from 7400 on.
namespace hearsay::settings {

inline constexpr int default_port = 7400;
inline constexpr int shared_ports = 64;

/// Finds that out without a connection, and without keeping another process from the port.
bool has_listener(int port);

/// If this node has a secret and the default port, keeps jobs from that port while the result is open, and
/// for about a minute afterwards, so that the node can restart. Does nothing if the system refuses that.
detail::descriptor reserve_port(const node_options& node);
bool is_default_port_reserved();

}  // namespace hearsay::settings
