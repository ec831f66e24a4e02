// SPDX-License-Identifier: BSL-1.0
#include "transport/zmq/greeting.hpp"

#include <hearsay/gossip/message.hpp>
#include <hearsay/wire/frame.hpp>

namespace hearsay::transport {

using gossip::hello;

bytes greeting::seal(std::uint32_t cluster) const {
  const hello body{
      .endpoint = endpoint,
      .answer = true,
      .abilities = hello::reads_connection | hello::of_engine | (can_move ? hello::can_move : 0) |
                   (endpoint_taken ? hello::endpoint_taken : 0) | (translated ? hello::translated : 0),
      .salt = salt};
  return wire::seal(static_cast<std::uint8_t>(hello::id), cluster, id, wire::encode(body));
}

std::optional<greeting> greeting::open(std::span<const std::byte> frame, std::uint32_t cluster,
                                       const gossip::options& limits) {
  constexpr std::size_t other_fields = 1024;  // also those of later versions
  if (frame.size() > other_fields + limits.max_name_bytes) return std::nullopt;  // saves a second checksum
  const auto [opened, fault] = wire::open(frame, cluster, limits.wire);
  if (fault != wire::fault::none || opened.kind != static_cast<std::uint8_t>(hello::id) ||
      opened.sender == replica_id{})
    return std::nullopt;
  try {
    auto body = gossip::read<hello>(opened.body, limits.wire);
    const auto has = [&](std::uint64_t bit) { return (body.abilities & bit) != 0; };
    if (!has(hello::reads_connection) || body.endpoint.empty() ||
        body.endpoint.size() > limits.max_name_bytes)
      return std::nullopt;
    return greeting{opened.sender,        std::move(body.endpoint),   body.salt,
                    has(hello::can_move), has(hello::endpoint_taken), has(hello::translated)};
  } catch (const decode_error&) {
    return std::nullopt;  // the engine reports it
  }
}

}  // namespace hearsay::transport
