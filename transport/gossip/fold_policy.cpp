// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/fold_policy.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "transport/gossip/peers/seed_list.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

std::size_t fold_policy::enough() const {
  return std::clamp<std::size_t>(with_.options.max_origins / 8, 2, least_ended);
}

fold_policy::life fold_policy::life_of(replica_id origin, const history& seen) const {
  const peer* const remote = with_.peers.find(origin);
  const membership::member* const member = with_.group ? with_.group->known().find(origin) : nullptr;
  if (origin == with_.identity.id() || (member != nullptr && member->here()) ||
      (remote != nullptr && !remote->closed && remote->unanswered < seed_list::silent_after))
    return life::running;
  const bool was_own = std::ranges::find(with_.written.origins, origin) != with_.written.origins.end();
  if (role_rules(with_.options).takes_strangers_for_ended) return life::ended;
  return with_.group || seen.was_peer || was_own ? life::ended : life::unknown;
}

// A fold would hide which of its batches an object lacks, so that two incomplete nodes could not repair each
// other. A delta that waits for its time is no such lack, since a copy includes it.
causal_context fold_policy::unsettled() const {
  causal_context all;
  for (const auto& [key, lacks] : with_.objects.incomplete()) all.merge(lacks.batches);
  for (const auto& [size, key] : with_.objects.by_size()) {
    const object_table::entry& slot = with_.objects.at(key);
    if (slot.state && !slot.waiting.are_all_early()) all.merge(with_.objects.missing(key));
  }
  return all;
}

void fold_policy::fold_due(bool alone, instant now) {
  if (!role_rules(with_.options).makes_folds) return;
  std::erase_if(seen_, [this](const auto& each) { return with_.versions.at(each.first) == 0; });
  // Peers that lack batches of a fold need another round trip.
  const duration settled = alone ? duration{0} : 2 * with_.options.round_max;
  const duration day = with_.options.members ? with_.options.members->forget_after : std::chrono::hours(24);
  const causal_context lacking = is_crowded() ? causal_context() : unsettled();
  std::vector<std::pair<instant, version_vector::entry>> chosen, unknown;
  std::size_t ended = 0;
  bool overdue = false;
  for (const version_vector::entry& each : with_.versions.entries()) {
    history& seen = seen_[each.origin];
    if (std::exchange(seen.sequence, each.sequence) != each.sequence) seen.since = now;
    const duration idle = now - seen.since;
    const life is = each.is_fold() ? life::ended : life_of(each.origin, seen);
    if (is == life::running || lacking.max(each.origin) != 0) continue;
    if (each.is_fold()) {
      chosen.emplace_back(instant::min(), each);
    } else if (is_crowded() || idle >= day || (is == life::ended && idle >= settled)) {
      chosen.emplace_back(seen.since, each);
      overdue |= idle >= day;
      ++ended;
    } else if (is == life::unknown && idle >= long_idle) {
      unknown.emplace_back(seen.since, each);
    }
  }
  if (unknown.size() >= least_unknown) {
    chosen.insert(chosen.end(), unknown.begin(), unknown.end());
  } else if (!overdue && ended < enough() && (!is_crowded() || chosen.size() < enough())) {
    return;
  }
  // Peers that copy a fold from here inherit the gaps in it, and then no node could repair them.
  const auto ends_soon = [&](const auto& each) {
    const gap& lacks = each.second;
    return (lacks.cause == gap_cause::early || lacks.cause == gap_cause::inherited) &&
           now - lacks.since < std::chrono::seconds(is_crowded() ? 5 : 30);
  };
  if (with_.spread.is_held(now) || std::ranges::any_of(with_.objects.incomplete(), ends_soon)) return;
  std::ranges::stable_sort(chosen, {}, [](const auto& each) { return each.first; });
  chosen.resize(std::min(chosen.size(), with_.spread.most_entries()));
  folds::list entries;
  for (const auto& each : chosen) entries.push_back(each.second);
  std::ranges::sort(entries, {}, &version_vector::entry::origin);
  with_.folds.add(std::move(entries), true, now);
  with_.spread.forget_old(now);
}

}  // namespace hearsay::gossip
