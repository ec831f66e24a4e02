// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/goals.hpp"

#include <algorithm>
#include <map>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

std::uint64_t sum_of_folds(std::span<const version_vector::entry> vector) {
  std::uint64_t sum = 0;
  for (const auto& [origin, sequence] : vector)
    sum += sequence == version_vector::fold_sequence ? origin.value : 0;
  return sum;
}

// `locked` has the first batches that wait for the lock of an object.
std::uint64_t unlocked_batches(const origins& all, const std::map<replica_id, std::uint64_t>& locked,
                               replica_id origin) {
  const auto waiting = locked.find(origin);
  return waiting == locked.end() ? all.reached(origin) : std::min(all.reached(origin), waiting->second - 1);
}

}  // namespace

goal::goal(std::span<const version_vector::entry> theirs)
    : lacking(theirs.begin(), theirs.end()), folds(sum_of_folds(theirs)) {}

bool goal::is_outdated_by(std::span<const version_vector::entry> theirs) const {
  const std::uint64_t later = sum_of_folds(theirs);
  return theirs.empty() || (later != 0 && later != folds);
}

bool goals::is_outdated(const goal& wanted) const {
  const std::uint64_t own = sum_of_folds(with_.origins.offered());
  return own != 0 && own != wanted.folds;
}

bool goals::is_own(std::span<const version_vector::entry> vector) const {
  return std::ranges::equal(vector, with_.origins.versions().entries()) &&
         with_.postponed.waiting_for_program().empty();
}

std::uint64_t goals::visible(replica_id origin) const {
  return unlocked_batches(with_.origins, with_.postponed.waiting_for_program(), origin);
}

bool goals::reach(goal& wanted) const {
  const auto locked = with_.postponed.waiting_for_program();
  std::vector<version_vector::entry>& left = wanted.lacking;
  while (!left.empty() && unlocked_batches(with_.origins, locked, left.back().origin) >= left.back().sequence)
    left.pop_back();
  const auto refused = [this](const auto& each) {
    // An object may not fit until the program opens it. If this node waited for it, no program could start on
    // a folder that exceeds `options::set_aside_bytes`.
    const object_table::entry* const entry = with_.objects.find(each.first);
    if (role_rules(with_.options).opens_after_catching_up && (entry == nullptr || !entry->state) &&
        each.second.cause != gap_cause::early)
      return false;
    // A client with a fast clock has ended entries too early just before it meets its server, which has them.
    return !each.second.shared_by_peer &&
           (!each.second.batches.empty() || each.second.cause != gap_cause::expired_early ||
            role_rules(with_.options).relies_on_server);
  };
  // Listeners learn of a large delta only when its merge ends.
  return left.empty() && std::ranges::none_of(with_.objects.incomplete(), refused) &&
         !with_.postponed.is_merging();
}

}  // namespace hearsay::gossip
