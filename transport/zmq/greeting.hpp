// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/node/options.hpp>

namespace hearsay::transport {

/// The first frame on a tcp connection, from the node that has dialled and then from the other one. It names
/// its sender, and says that the sender reads the connection. To an engine, and to a node of version 0.2,
/// it is the answer to a hello.
struct greeting {
  replica_id id{};
  std::string endpoint{};
  std::uint64_t salt = 0;  ///< see `security`
  bool can_move = false;   ///< see `gossip::hello`
  bool endpoint_taken = false;
  bool translated = false;

  bool operator==(const greeting&) const = default;

  /// The frame, for the cluster with this tag.
  bytes seal(std::uint32_t cluster) const;
  /// The greeting in a frame. Empty if the frame is anything else, or exceeds the limits.
  static std::optional<greeting> open(std::span<const std::byte> frame, std::uint32_t cluster,
                                      const gossip::options& limits);
};

}  // namespace hearsay::transport
