// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/ttl_timer.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace hearsay::gossip {
namespace {

constexpr std::chrono::milliseconds pause_for_busy{
    5};  // until an object is tried again that the program uses
constexpr std::chrono::milliseconds longest_pause{1'000};  // since the wall clock can be set

}  // namespace

void ttl_timer::set(const object_key& key, deadline first, const std::shared_ptr<object>& state) {
  if (const auto known = objects_.find(key); known != objects_.end()) {
    if (known->second.first == first) return;
    in_order_.erase({known->second.first, key});
    objects_.erase(known);
  }
  if (first == deadline()) return;
  objects_.emplace(key, std::pair(first, state));
  in_order_.emplace(first, key);
}

void ttl_timer::note(const std::shared_ptr<object>& state, const object_state& locked) {
  if (!state->has_ttls()) return;
  expired_until_ = std::max(expired_until_, locked.expired_until());
  const deadline first = locked.next_deadline();
  if (first < (in_order_.empty() ? deadline() : in_order_.begin()->first)) next_ = instant{0};
  set(state->key(), first, state);
}

void ttl_timer::note(const std::shared_ptr<object>& state) {
  if (!state->has_ttls()) return;
  if (const object::turn locked = state->try_turn()) return note(state, *locked);
  set(state->key(), deadline::from_milliseconds(0), state);
  next_ = instant{0};
}

void ttl_timer::expire(std::uint64_t wall, instant now) {
  if (next_ > now) return;
  std::vector<object_key> due;
  for (auto each = in_order_.begin(); each != in_order_.end() && each->first.passed(wall); ++each)
    due.push_back(each->second);
  for (const object_key& key : due) {
    const auto known = objects_.find(key);  // a listener may have changed the objects
    const std::shared_ptr<object> state = known == objects_.end() ? nullptr : known->second.second.lock();
    if (!state || state->key() != key) {  // it was erased
      set(key, deadline(), nullptr);
    } else if (const object::turn locked = state->try_turn()) {
      const object_state::merged result = locked->expire(wall);
      stats_.changes += result.changed ? 1 : 0;
      if (!result.failure.empty()) events_.add(event_kind::listener_failed, {}, key.name, result.failure);
      note(state, *locked);
    }
  }
  if (in_order_.empty()) return void(next_ = instant::max());
  const deadline first = in_order_.begin()->first;
  const auto left = std::min<std::uint64_t>(first.milliseconds() - wall, longest_pause.count());
  next_ = now + (first.passed(wall) ? pause_for_busy : std::chrono::milliseconds(left));
}

}  // namespace hearsay::gossip
