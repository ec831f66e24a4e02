// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "transport/server/server_thread.hpp"

namespace hearsay::transport {

/// Answers one of the four requests of HTTP that a backend has; see docs/operating/server.md. It may wait,
/// and does not throw.
websocket::response answer_admin(server_thread& server, const websocket::request& asked);

}  // namespace hearsay::transport
