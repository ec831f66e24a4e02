// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/catching_up.hpp"

#include <algorithm>

namespace hearsay::gossip {

// If the first peer is gone, some of its batches may be nowhere. The next peer then takes its place.
bool catching_up::needs_vector(instant now) const {
  if (done_) return false;
  const peer* const first = with_.peers.find(first_peer_);
  return first == nullptr || first->closed || now - first->last_heard > with_.options.hello_after;
}

void catching_up::on_vector(const peer& from, std::span<const version_vector::entry> theirs) {
  // The first peer may have folded an entry of the goal since.
  if (!needs_vector(from.last_heard) && (from.id != first_peer_ || !theirs.empty())) return;
  first_peer_ = from.id;
  goal_.assign(theirs.begin(), theirs.end());
  check();
}

void catching_up::check() {
  if (done_ || first_peer_ == replica_id{}) return;
  const auto locked = with_.postponed.waiting_for_program();
  const auto here = [&](const version_vector::entry& each) {
    const auto waiting = locked.find(each.origin);
    return with_.origins.reached(each.origin) >= each.sequence &&
           (waiting == locked.end() || waiting->second > each.sequence);
  };
  while (!goal_.empty() && here(goal_.back())) goal_.pop_back();
  const auto refused = [](const auto& each) {
    return !each.second.shared_by_peer &&
           (!each.second.batches.empty() || each.second.cause != gap_cause::expired_early);
  };
  done_ = goal_.empty() && std::ranges::none_of(with_.gaps.all(), refused);
  if (done_) with_.notes.eras_known(true);
}

}  // namespace hearsay::gossip
