// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <stdexcept>
#include <string>

#include "transport/spaces/message.hpp"
#include "transport/websocket/hub.hpp"

namespace hearsay::transport {

/// The options of the WebSockets that carry the messages of spaces.
inline websocket::hub::options sockets_for_spaces(std::string ca_file) {
  return {.protocol = "hearsay.1", .message_bytes = spaces::max_message_bytes, .ca_file = std::move(ca_file)};
}

/// Parses the address of a server. Throws `std::invalid_argument`, also if the token would cross a network
/// without encryption, unless that is allowed.
inline websocket::url server_address(const std::string& text, bool allow_insecure_network) {
  websocket::url found(text);
  if (found.secure || found.is_local() || allow_insecure_network) return found;
  throw std::invalid_argument(fmt::format(
      "{} would get the token without encryption: use wss://, or allow an insecure network", text));
}

/// A token without the end of the line that it has in a file.
inline std::string trimmed_token(std::string token) {
  token.erase(token.find_last_not_of(" \r\n") + 1);
  return token;
}

}  // namespace hearsay::transport
