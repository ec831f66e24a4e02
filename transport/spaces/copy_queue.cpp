// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/copy_queue.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::spaces {

void copy_queue::add(const std::string& space) {
  if (!contains(space)) places_.emplace(space, queue_.insert(queue_.end(), space));
}

void copy_queue::remove(const std::string& space) {
  if (const auto place = places_.extract(space)) queue_.erase(place.mapped());
  if (empty()) turns_ = 0, group_ = least;  // the link may be busy by the next time
}

std::string copy_queue::take() {
  std::string space = queue_.front();
  --turns_;
  remove(space);
  running_.insert(space);
  return space;
}

void copy_queue::on_pulse(const std::set<std::string>& copying, instant now) {
  constexpr duration load_time = std::chrono::milliseconds(50);
  std::erase_if(running_, [&](const std::string& space) { return !copying.contains(space); });
  if (awaited_ == 0 || --awaited_ != 0) return;
  const bool is_overdue = now >= turn_at_ + std::chrono::minutes(1);
  // The copies cannot have delayed this pulse, so the link itself may have become slower.
  if (is_overdue && running_.empty()) fastest_ = duration::max();
  fastest_ = std::min(fastest_, now - probed_at_);
  const duration delay = now - probed_at_ - fastest_;
  if (delay <= prompt) {
    turns_ = std::exchange(group_, std::min(2 * group_, most_running));
  } else {
    turns_ = delay <= late || is_overdue ? 1 : 0;
    group_ = least;
  }
  const std::size_t room = most_running - std::min(running_.size(), most_running);
  turns_ = std::min(turns_, std::max<std::size_t>(room, now >= turn_at_ + stuck_time ? 1 : 0));
  if (turns_ != 0) turn_at_ = now;
  // Only after some round trips do these spaces request their data.
  probe_at_ = now + load_time + 3 * std::min(fastest_, late);
}

}  // namespace hearsay::spaces
