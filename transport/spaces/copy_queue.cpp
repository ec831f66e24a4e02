// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/copy_queue.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::spaces {

void copy_queue::add(const std::string& space) {
  if (queued_.insert(space).second) queue_.push_back(space);
}

std::string copy_queue::take() {
  std::string space = std::move(queue_.front());
  queue_.pop_front();
  queued_.erase(space);
  --turns_;
  if (empty()) *this = {};  // the next spaces may have another partner, or another link
  return space;
}

void copy_queue::on_pulses(instant now) {
  constexpr duration load_time = std::chrono::milliseconds(50);
  const duration trip = now - std::exchange(probed_at_, instant::max());
  fastest_ = std::min(fastest_, trip);
  if (trip - fastest_ > slack) return void(group_ = least);
  turns_ = std::exchange(group_, std::min(2 * group_, most));
  // Only after some round trips do these spaces request their data.
  probe_at_ = now + load_time + 3 * std::min(fastest_, slack);
}

}  // namespace hearsay::spaces
