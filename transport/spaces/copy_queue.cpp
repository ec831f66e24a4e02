// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/copy_queue.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::spaces {

void copy_queue::add(const std::string& space) {
  if (!places_.contains(space)) places_.emplace(space, queue_.insert(queue_.end(), space));
}

void copy_queue::remove(const std::string& space) {
  if (const auto place = places_.extract(space)) queue_.erase(place.mapped());
  if (empty()) turns_ = 0, group_ = least;  // the link may be busy by the next time
}

std::string copy_queue::take() {
  std::string space = queue_.front();
  --turns_;
  remove(space);
  return space;
}

void copy_queue::on_pulse(instant now) {
  constexpr duration load_time = std::chrono::milliseconds(50);
  if (probed_at_ == instant::max()) return;
  const duration trip = now - std::exchange(probed_at_, instant::max());
  if (trip <= prompt) {
    turns_ = std::exchange(group_, std::min(2 * group_, most));
  } else {
    turns_ = trip <= late || now >= turn_at_ + std::chrono::minutes(1) ? 1 : 0;
    group_ = least;
  }
  if (turns_ != 0) turn_at_ = now;
  // Only after some round trips do these spaces request their data.
  probe_at_ = now + load_time + std::min(3 * trip, prompt);
}

}  // namespace hearsay::spaces
