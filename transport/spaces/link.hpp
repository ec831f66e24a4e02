// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include <hearsay/spaces/server.hpp>

#include "transport/spaces/message.hpp"

namespace hearsay::spaces {

using gossip::duration;
using gossip::instant;

/// The way from a server to one peer of a space: a channel of a client, or the connection to a partner.
struct link {
  server::connection connection = 0;
  std::uint32_t channel = 0;  ///< 0 for a partner

  bool is_partner() const { return channel == 0; }
  /// The endpoint of the peer. The server makes it, so no frame can name that of another peer.
  std::string endpoint() const;
  /// The reverse.
  static link at(std::string_view endpoint);
  /// Stands for a peer that has sent no frame yet. Its first one replaces this id.
  replica_id placeholder() const { return {wire::hash(endpoint()) | 1}; }

  auto operator<=>(const link&) const = default;
};

/// Sends the messages of a server.
///
/// > The bytes that wait for a connection are bounded. Only frames are dropped, since the engines repeat
/// them.
class post {
 public:
  /// A partner gets the frames of all spaces.
  static constexpr std::size_t partner_bytes = std::size_t{16} << 20;

  post(server::host& around, const server_limits& limits, server_stats& stats)
      : host_(around), limits_(limits), stats_(stats) {}

  /// Sends a frame, or drops it.
  void send_frame(link to, const std::string& space, bytes frame);
  /// Sends any other message. A connection that is too far behind is added to `stuck` instead.
  void send(link to, const message& what);

  /// The connections that have missed a message, and have to be closed.
  std::vector<server::connection> stuck;

 private:
  std::size_t room_of(link to) const { return to.is_partner() ? partner_bytes : limits_.unsent_bytes; }

  server::host& host_;
  const server_limits& limits_;
  server_stats& stats_;
};

}  // namespace hearsay::spaces
