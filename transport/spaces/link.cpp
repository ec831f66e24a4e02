// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/link.hpp"

#include <fmt/format.h>

#include <charconv>

namespace hearsay::spaces {

std::string link::endpoint() const { return fmt::format("{}/{}", connection, channel); }

link link::at(std::string_view endpoint) {
  link made;
  const char* const end = endpoint.data() + endpoint.size();
  std::from_chars(std::from_chars(endpoint.data(), end, made.connection).ptr + 1, end, made.channel);
  return made;
}

void post::send_frame(link to, const std::string& space, bytes frame) {
  if (host_.unsent(to.connection) >= room_of(to)) return void(++stats_.dropped_frames);
  host_.send(to.connection, to.is_partner() ? encode(relayed{space, std::move(frame)})
                                            : encode(carried{to.channel, std::move(frame)}));
}

void post::send(link to, const message& what) {
  // Frames leave room for the other messages, even after the largest one.
  if (host_.unsent(to.connection) >= 2 * room_of(to) + max_message_bytes)
    return stuck.push_back(to.connection);
  host_.send(to.connection, encode(what));
}

}  // namespace hearsay::spaces
