// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/pruning.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "transport/membership/votes.hpp"

namespace hearsay::gossip {

// The horizon also passes members that this node has never heard of, and a majority may have admitted some.
// Short-lived processes do not count: neither do the live ones make a majority, nor do the dead ones suggest
// a partition.
bool pruning::has_majority(const membership::members& list, timestamp established) const {
  std::size_t alive = 0, dead = 0;
  for (const auto& [name, each] : list.by_name()) {
    const auto& [who, entry] = *each;
    if (entry.status == membership::status::left || !membership::has_vote(entry)) continue;
    alive += entry.here() && entry.profile.since <= established ? 1 : 0;
    dead += !entry.here() && !brief_.contains(who) ? 1 : 0;
  }
  return dead == 0 || alive > dead;
}

// Each step costs as much as the members that stay, so it waits for half as many processes that have ended.
std::optional<pruning::stamps> pruning::due(const membership::members& list, timestamp established) const {
  const auto& all = list.all();
  const auto ended = std::ranges::count_if(all, [](const auto& each) { return !each.second.here(); });
  if (std::cmp_less(ended, least_ended) || !has_majority(list, established)) return std::nullopt;
  const auto named = list.by_name();
  std::vector<timestamp> useless;  // the last stamps of the processes that have left or were replaced
  for (const auto& each : all) {
    const membership::member& entry = each.second;
    const auto first = named.find(entry.profile.name);
    if ((entry.status == membership::status::left && membership::paused_at(entry) == timestamp()) ||
        (!entry.here() && (first == named.end() || first->second != &each)))
      useless.push_back(std::max(entry.incarnation, entry.profile_time));
  }
  const std::size_t enough = std::max(least_ended, (all.size() - useless.size()) / 2);
  if (useless.size() < enough) return std::nullopt;
  std::ranges::sort(useless);
  return stamps{useless[enough - 1], useless[useless.size() - enough], useless.back()};
}

bool pruning::is_revived(const membership::members& list, replica_id who) const {
  const membership::member* const member = list.find(who);
  return member != nullptr && member->status == membership::status::dead && left_.contains(who) &&
         member->profile.tags.contains(membership::last_seen_tag);
}

void pruning::observe(const membership::members& list, replica_id who, timestamp established) {
  const membership::member* const member = list.find(who);
  left_.erase(who);
  if (member == nullptr) return;
  if (member->status == membership::status::left) left_.insert(who);
  if (member->here()) brief_.erase(who);
  if (!member->here() && member->profile.since > established) brief_.insert(who);
}

void pruning::sweep(const membership::members& list) {
  for (std::set<replica_id>* const ids : {&left_, &brief_})
    std::erase_if(*ids, [&](replica_id who) { return list.find(who) == nullptr; });
}

}  // namespace hearsay::gossip
