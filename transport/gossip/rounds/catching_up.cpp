// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/catching_up.hpp"

#include <algorithm>
#include <map>

namespace hearsay::gossip {
namespace {

std::uint64_t sum_of_folds(std::span<const version_vector::entry> vector) {
  std::uint64_t sum = 0;
  for (const auto& [origin, sequence] : vector)
    sum += sequence == version_vector::fold_sequence ? origin.value : 0;
  return sum;
}

// How many batches of an origin a reader sees. `locked` has the first ones that wait for the lock of an
// object.
std::uint64_t visible(const origins& all, const std::map<replica_id, std::uint64_t>& locked,
                      replica_id origin) {
  const auto waiting = locked.find(origin);
  return waiting == locked.end() ? all.reached(origin) : std::min(all.reached(origin), waiting->second - 1);
}

}  // namespace

// If the first peer is gone, some of its batches may be nowhere. The next peer then takes its place.
bool catching_up::needs_vector(instant now) const {
  if (done_) return false;
  const peer* const first = with_.peers.find(first_peer_);
  return first == nullptr || first->closed || now - first->last_heard > with_.options.hello_after;
}

const peer* catching_up::has_new_goal() const {
  const std::uint64_t own = done_ ? 0 : sum_of_folds(with_.origins.offered());
  return own != 0 && own != folds_ ? with_.peers.find(first_peer_) : nullptr;
}

void catching_up::on_vector(const peer& from, std::span<const version_vector::entry> theirs) {
  // The first peer may have folded an entry of the goal since.
  const std::uint64_t folds = sum_of_folds(theirs);
  const bool folded = !done_ && from.id == first_peer_ && (theirs.empty() || (folds != 0 && folds != folds_));
  if (!needs_vector(from.last_heard) && !folded) return;
  folds_ = folds;
  first_peer_ = from.id;
  goal_.assign(theirs.begin(), theirs.end());
  // The vector may be older than a confirmation of this mirror. What other peers have asked for is in it, or
  // may be nowhere.
  for (const version_vector::entry& each : promised_[from.id].entries()) {
    const bool listed = std::ranges::count(theirs, each.origin, &version_vector::entry::origin) != 0;
    if (listed || !folded || theirs.empty()) goal_.push_back(each);
  }
  check();
}

std::uint64_t catching_up::show(const version_vector::entry& batches, replica_id via) {
  if (done_) {
    const std::uint64_t merged =
        visible(with_.origins, with_.postponed.waiting_for_program(), batches.origin);
    return with_.gaps.awaits_erasure() ? with_.gaps.complete_up_to(batches.origin, merged) : merged;
  }
  const auto listed = std::ranges::find(goal_, batches.origin, &version_vector::entry::origin);
  version_vector::entry& wanted = listed != goal_.end() ? *listed : goal_.emplace_back(batches);
  wanted.sequence = std::max(wanted.sequence, batches.sequence);
  promised_[via].raise(batches.origin, batches.sequence);
  return batches.sequence;
}

void catching_up::check() {
  if (done_ || first_peer_ == replica_id{}) return;
  const auto locked = with_.postponed.waiting_for_program();
  while (!goal_.empty() && visible(with_.origins, locked, goal_.back().origin) >= goal_.back().sequence)
    goal_.pop_back();
  const auto refused = [this](const auto& each) {
    // An object may not fit until the program opens it.
    const object_table::entry* const entry = with_.objects.find(each.first);
    if (role_rules(with_.options).opens_after_catching_up && (entry == nullptr || !entry->state) &&
        each.second.cause != gap_cause::early)
      return false;
    return !each.second.shared_by_peer &&
           (!each.second.batches.empty() || each.second.cause != gap_cause::expired_early);
  };
  done_ = goal_.empty() && std::ranges::none_of(with_.gaps.all(), refused);
  if (done_) with_.late.on_caught_up();
  if (done_) with_.written.eras_known(true), promised_.clear();
}

}  // namespace hearsay::gossip
