// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <iterator>
#include <utility>

#include <hearsay/crdt/detail/slice.hpp>

namespace hearsay::detail {

void slice_cutter::add_live(replica_id by, interval run) {
  live_.back().insert(by, run);
  if (size.bytes() + live_.back().intervals() * interval_bytes < max_bytes_) return;
  live_.emplace_back();
  size = {};
}

void slice_cutter::add_dead(replica_id by, interval run) {
  dead_.back().insert(by, run);
  if (dead_.back().intervals() * interval_bytes >= max_bytes_) dead_.emplace_back();
}

std::vector<causal_context> slice_cutter::finish(const causal_context& all) {
  if (live_.size() == 1 && size.bytes() + all.intervals() * interval_bytes < max_bytes_) return {all};
  std::ranges::move(dead_, std::back_inserter(live_));
  std::erase_if(live_, [](const causal_context& each) { return each.empty(); });
  return std::move(live_);
}

}  // namespace hearsay::detail
