// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/flush_queue.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace hearsay::gossip {
namespace {

constexpr duration flush_again = std::chrono::milliseconds(2);  // after an object that the program uses

}  // namespace

void flush_queue::touched(std::shared_ptr<object> object, instant now) {
  waiting_.touched.try_emplace(std::move(object), ++touches_);
  schedule_flush(now);
}

bool flush_queue::has_flushed(std::uint64_t touches) const {
  return waiting_.erased.empty() &&
         std::ranges::all_of(waiting_.touched, [&](const auto& each) { return each.second > touches; });
}

// The first update after a pause leaves at once. Those that follow it closely share a batch.
void flush_queue::schedule_flush(instant now) { flush_at_ = std::min(flush_at_, std::max(now, next_flush_)); }

void flush_queue::erased(const object_key& key, bytes encoded, instant now) {
  waiting_.erased[key] = std::move(encoded);
  schedule_flush(now);
}

flush_queue::work flush_queue::take(instant now) {
  if (!waiting_.touched.empty() || !waiting_.erased.empty()) next_flush_ = now + options_.flush_delay;
  flush_at_ = instant::max();
  return std::exchange(waiting_, {});
}

void flush_queue::put_back(const std::shared_ptr<object>& busy, std::uint64_t number, instant now) {
  waiting_.touched.insert_or_assign(busy, number);
  flush_at_ = std::min(flush_at_, now + flush_again);
}

}  // namespace hearsay::gossip
