// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/joining.hpp"

#include <algorithm>

#include "transport/gossip/peers/own_keeper.hpp"

namespace hearsay::gossip {

// If the first peer is gone, some of its batches may be nowhere. The next peer then takes its place.
bool joining::needs_vector(instant now) const {
  if (done_) return false;
  const peer* const first = with_.peers.find(first_peer_);
  return first == nullptr || first->closed || now - first->last_heard > with_.options.hello_after;
}

const peer* joining::has_new_goal() const {
  return !done_ && with_.goals.is_outdated(goal_) ? with_.peers.find(first_peer_) : nullptr;
}

void joining::on_vector(const peer& from, std::span<const version_vector::entry> theirs) {
  if (!takes_vector(from, theirs)) return;
  const bool folded = is_folded(from, theirs);
  first_peer_ = from.id;
  goal_ = goal(theirs);
  // The vector may be older than a confirmation of this mirror. What an earlier keeper has asked for is in
  // it, or may be nowhere.
  for (const version_vector::entry& each : promised_[from.id].entries()) {
    const bool listed = std::ranges::count(theirs, each.origin, &version_vector::entry::origin) != 0;
    if (listed || !folded || theirs.empty()) goal_.lacking.push_back(each);
  }
  check();
}

void joining::forget_folded(const peer& by, std::span<const version_vector::entry> theirs) {
  const auto found = promised_.find(by.id);
  if (found == promised_.end() || std::ranges::none_of(theirs, &version_vector::entry::is_fold)) return;
  version_vector listed;
  for (const version_vector::entry& each : theirs) listed.raise(each.origin, found->second.at(each.origin));
  found->second = listed;
}

std::uint64_t joining::show(const version_vector::entry& batches, replica_id via) {
  // Batches that only another machine has may never come, and this node would never join.
  if (done_ || !is_own_keeper(with_.options, with_.peers.find(via))) {
    const std::uint64_t merged = with_.goals.visible(batches.origin);
    return with_.gaps.awaits_erasure() ? with_.gaps.complete_up_to(batches.origin, merged) : merged;
  }
  std::vector<version_vector::entry>& left = goal_.lacking;
  const auto listed = std::ranges::find(left, batches.origin, &version_vector::entry::origin);
  version_vector::entry& wanted = listed != left.end() ? *listed : left.emplace_back(batches);
  wanted.sequence = std::max(wanted.sequence, batches.sequence);
  promised_[via].raise(batches.origin, batches.sequence);
  return batches.sequence;
}

void joining::check() {
  if (!done_ && first_peer_ != replica_id{} && with_.goals.reach(goal_)) finish();
}

void joining::on_other_goal() {
  if (!done_ && !role_rules(with_.options).confirms_what_it_shows) finish();
}

void joining::finish() {
  done_ = true;
  with_.late.on_caught_up();
  with_.written.eras_known(true);
  promised_.clear();
}

}  // namespace hearsay::gossip
