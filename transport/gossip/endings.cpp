// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <chrono>
#include <utility>

#include <hearsay/gossip/endings.hpp>

namespace hearsay::gossip {
namespace {

constexpr std::chrono::milliseconds pause_for_busy{
    5};  // until an object is tried again that the program uses
constexpr std::chrono::milliseconds longest_pause{1'000};  // since the wall clock can be set

}  // namespace

void endings::set(const object_key& key, deadline first, const std::shared_ptr<object>& state) {
  if (const auto known = objects_.find(key); known != objects_.end()) {
    if (known->second.first == first) return;
    in_order_.erase({known->second.first, key});
    objects_.erase(known);
  }
  if (first == deadline()) return;
  objects_.emplace(key, std::pair(first, state));
  in_order_.emplace(first, key);
}

void endings::note(const std::shared_ptr<object>& state) {
  const auto first = state->next_deadline();
  if (!first) return;  // the program uses it; its changes are noted later
  const auto before = in_order_.empty() ? deadline() : in_order_.begin()->first;
  set(state->key(), *first, state);
  if (*first < before) next_ = instant{0};
}

void endings::expire(std::uint64_t wall, instant now) {
  if (next_ > now) return;
  std::chrono::milliseconds pause = longest_pause;
  while (!in_order_.empty() && in_order_.begin()->first.passed(wall)) {
    const object_key key = in_order_.begin()->second;
    const std::shared_ptr<object> state = objects_.at(key).second.lock();
    object::merged result;
    if (state) result = state->expire(wall);
    if (!result.failure.empty()) events_.add(event_kind::listener_failed, {}, key.name, result.failure);
    if (result.busy) {
      pause = pause_for_busy;
      break;
    }
    set(key, state ? state->next_deadline().value_or(deadline::from_milliseconds(wall + 1)) : deadline(),
        state);
  }
  if (!in_order_.empty() && !in_order_.begin()->first.passed(wall))
    pause = std::min(pause, std::chrono::milliseconds(in_order_.begin()->first.milliseconds() - wall));
  next_ = in_order_.empty() ? instant::max() : now + pause;
}

}  // namespace hearsay::gossip
