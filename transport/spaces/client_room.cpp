// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/client_room.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace hearsay::spaces {
namespace {

constexpr gossip::duration look_pause = std::chrono::seconds(1);  // a look encodes the objects

}  // namespace

void client_room::on_no_room(std::uint64_t allowed) {
  allowed_ = allowed;
  asks_ = false;
}

bool client_room::look(instant now) {
  looked_at_ = now;
  growth_ = engine_.growth();
  if (std::exchange(vector_, engine_.versions().hash()) != engine_.versions().hash()) {
    // Erased counters would keep their room for up to an hour.
    for (const auto& each : engine_.objects().opened()) {
      if (const gossip::object::turn locked = each->try_turn()) locked->hurry_sweep();
    }
  }
  const std::uint64_t before = std::exchange(size_, engine_.size(now));
  // The deltas of an unopened object can take much more room than its state, so only the server can judge
  // them.
  const std::uint64_t least = size_ - std::min<std::uint64_t>(size_, engine_.objects().set_aside_bytes());
  spare_ = allowed_ - std::min(allowed_, least);
  // Each attempt that fails makes the server load the space again. So the next one needs a decrease.
  const bool asks =
      least <= allowed_ && (asks_ || (before == UINT64_MAX ? size_ <= allowed_ : size_ < before));
  return std::exchange(asks_, asks) != asks;
}

gossip::instant client_room::next() const {
  if (asks_ && engine_.growth() - growth_ > spare_ + allowed_ / 32) return looked_at_;
  // Entries with a TTL leave without a change of the vector.
  return looked_at_ + (vector_ == engine_.versions().hash() ? 5 * look_pause : look_pause);
}

}  // namespace hearsay::spaces
