// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/node/backup.hpp>

#include "channel.hpp"

/// A backup on a connection. The agent accepts the request with a first reply. Then the pieces follow, each
/// as two messages: a byte for its sort with its key, and its value. An empty message ends them, and a last
/// reply has the outcome as JSON. No time limit applies after the first reply.
namespace program {

/// Sends one piece. Throws `no_agent` if the other process has closed the connection.
void send_piece(const channel& to, const hearsay::detail::backup_piece& piece);
/// Receives all pieces. Throws `std::runtime_error` if the connection ends before them.
void receive_pieces(const channel& from, const hearsay::detail::backup_sink& take);

}  // namespace program
