// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/peers/outbox.hpp"

#include <hearsay/wire/frame.hpp>

namespace hearsay::gossip {

outbox::outbox(const options& options, replica_id sender, counters& stats)
    : options_(options), cluster_(wire::cluster_tag(options.cluster)), sender_(sender), stats_(stats) {}

void outbox::send(const std::string& endpoint, kind kind, std::span<const std::byte> body) {
  bytes frame = wire::seal(static_cast<std::uint8_t>(kind), cluster_, sender_, body);
  ++stats_.frames_out[static_cast<std::size_t>(kind)];
  stats_.bytes_out[static_cast<std::size_t>(kind)] += frame.size();
  if (frames_.size() >= options_.outbox_frames) {
    frames_.pop_front();
    ++stats_.dropped_frames;
  }
  frames_.push_back({endpoint, std::move(frame)});
}

std::optional<outgoing> outbox::poll() {
  if (frames_.empty()) return std::nullopt;
  std::optional<outgoing> first(std::move(frames_.front()));
  frames_.pop_front();
  return first;
}

}  // namespace hearsay::gossip
