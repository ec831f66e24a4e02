// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/electorate.hpp"

#include <algorithm>
#include <chrono>

#include "transport/membership/votes.hpp"

namespace hearsay::gossip {

void electorate::heard(const membership::members& list, replica_id who, instant now) {
  // The last frames of a member that has ended before the restart may still arrive.
  first_heard_ = std::min(first_heard_, now);
  if (now - first_heard_ < std::chrono::seconds(1)) return;
  if (heard_.insert(who).second && heard_.size() > 2 * list.all().size())
    std::erase_if(heard_, [&](replica_id each) { return list.find(each) == nullptr; });
}

void electorate::tick(instant now) {
  std::erase_if(vanished_, [now](const auto& each) { return each.second <= now; });
}

voter_count electorate::count(const membership::members& list, timestamp expired) const {
  voter_count found;
  const auto named = list.by_name();
  for (const auto& [name, until] : vanished_) found.voters += named.contains(name) ? 0 : 1;
  for (const auto& [name, each] : named) {
    const auto& [who, member] = *each;
    if (member.is_leaf()) continue;
    if (member.status != membership::status::left) {
      ++(membership::abstains(member) ? found.abstaining : found.voters);
    } else if (const timestamp paused = membership::paused_at(member); paused > expired) {
      // It may have started again while this node was down, and be a majority together with others.
      const bool counts = paused < restarted_ && !heard_.contains(who);
      found.voters += counts ? 1 : 0;
      (counts ? found.awaited : found.paused).emplace_back(name);
    }
  }
  return found;
}

}  // namespace hearsay::gossip
