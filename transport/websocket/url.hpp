// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>
#include <string_view>

namespace hearsay::websocket {

/// The address of a WebSocket.
struct url {
  /// Takes `ws://HOST[:PORT][/PATH]`, or the same with `wss`. Throws `std::invalid_argument`.
  explicit url(std::string_view text);

  /// True for 127.0.0.0/8, ::1 and `localhost`.
  bool is_local() const;

  bool secure = false;
  std::string authority;  ///< the host and the port as they were written
  std::string host;       ///< without brackets
  std::string port;
  std::string target;  ///< the path and the query
};

}  // namespace hearsay::websocket
