// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/comparison/early_page.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

namespace hearsay::gossip {

bool early_page::fill(const set_aside_deltas& waiting, std::size_t& room, std::size_t largest) {
  std::vector<const set_aside_delta*> next;
  for (const set_aside_delta& each : waiting.all()) {
    if (each.number > last_) next.push_back(&each);
  }
  std::ranges::sort(next, {}, &set_aside_delta::number);  // a snapshot takes the place of older deltas
  for (const set_aside_delta* const each : next) {
    const std::size_t size = each->is_receipt() ? 0 : each->parts.size_bytes();
    if (room == 0 || each->reason != obstacle::future || size > largest) break;
    room -= std::min(room, size);
    std::ranges::copy(each->parts.encoded, std::back_inserter(parts_));
    last_ = each->number;
  }
  is_full_ = room == 0;
  return !is_full_;
}

causal_context early_page::with_receipts(causal_context of_state, const set_aside_deltas& waiting) const {
  for (const set_aside_delta& each : waiting.all()) {
    if (each.number > last_) break;
    each.parts.receipt.for_each_interval([&](replica_id by, interval dots) { of_state.insert(by, dots); });
  }
  return of_state;
}

std::uint64_t early_page::given() const {
  return is_full_ ? std::numeric_limits<std::uint64_t>::max() : last_;
}

void early_page::move_to(piece& answer) {
  if (last_ == after_) return;
  answer.early = last_;
  std::ranges::move(answer.parts, std::back_inserter(parts_));
  answer.parts = std::move(parts_);
}

}  // namespace hearsay::gossip
