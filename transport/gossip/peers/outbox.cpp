// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/peers/outbox.hpp"

#include <algorithm>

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

void outbox::send(const std::string& endpoint, hello body, bool reader_has_data) {
  body.abilities |= hello::of_engine | standing_.bits();
  if (keeper_.contains(endpoint)) body.abilities |= hello::takes_pushes;
  if (latest_stamp_ != 0 && body.asked_at == 0 && body.release == 0)
    body.abilities |= hello_bits::has_latest_stamp, body.asked_at = latest_stamp_;
  if (!reader_has_data) body.lost = lost_;
  send(endpoint, hello::id, wire::encode(body));
}

bool outbox::add_to_update(const std::string& endpoint, replica_id reader, const inquiry& asked) {
  const auto is_for_it = [&](const outgoing& each) { return each.endpoint == endpoint; };
  const auto last = std::find_if(frames_.rbegin(), frames_.rend(), is_for_it);
  if (last == frames_.rend() || asked.number == 0) return false;
  const wire::frame queued = wire::open(last->frame, cluster_, options_.wire).first;
  if (static_cast<kind>(queued.kind) != update::id) return false;
  auto body = wire::decode<update>(queued.body, wire::limits::none());
  if (std::exchange(body.number, asked.number) != 0) return false;
  body.written = asked.written;
  if (body.asked(queued.sender, reader) != asked) return false;
  bytes frame = wire::seal(queued.kind, cluster_, queued.sender, wire::encode(body));
  if (frame.size() > options_.wire.frame_bytes) return false;
  stats_.bytes_out[queued.kind] += frame.size() - last->frame.size();
  last->frame = std::move(frame);
  return true;
}

std::optional<outgoing> outbox::poll() {
  if (frames_.empty()) return std::nullopt;
  std::optional<outgoing> first(std::move(frames_.front()));
  frames_.pop_front();
  return first;
}

}  // namespace hearsay::gossip
