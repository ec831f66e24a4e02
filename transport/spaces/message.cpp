// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/message.hpp"

#include <hearsay/gossip/options.hpp>

namespace hearsay::spaces {
namespace {

template <std::size_t Index = 0>
std::optional<message> decode_kind(std::size_t kind, std::span<const std::byte> body) {
  if constexpr (Index == std::variant_size_v<message>) {
    return std::nullopt;
  } else {
    if (kind != Index) return decode_kind<Index + 1>(kind, body);
    return wire::decode<std::variant_alternative_t<Index, message>>(body, {.string_bytes = max_token_bytes},
                                                                    wire::rest::ignored);
  }
}

}  // namespace

bytes encode(const message& what) {
  const auto kind = static_cast<std::uint8_t>(what.index());
  return std::visit([kind](const auto& body) { return wire::encode(std::tie(kind, body)); }, what);
}

std::optional<message> decode(std::span<const std::byte> from) {
  if (from.empty()) throw decode_error("a message is empty");
  return decode_kind(static_cast<std::size_t>(from.front()), from.subspan(1));
}

std::optional<wire::frame> open_frame(std::span<const std::byte> frame) {
  static const std::uint32_t tag = wire::cluster_tag(gossip::options().cluster);
  const auto [opened, fault] = wire::open(frame, tag);
  return fault == wire::fault::none && opened.sender != replica_id{} ? std::optional(opened) : std::nullopt;
}

std::optional<fingerprint> digest_in(const wire::frame& frame) try {
  if (frame.kind != static_cast<std::uint8_t>(gossip::kind::digest)) return std::nullopt;
  const auto body = gossip::read<gossip::digest>(frame.body, {});
  return fingerprint{body.hash, body.states};
} catch (const decode_error&) {  // the engine reports that
  return std::nullopt;
}

}  // namespace hearsay::spaces
