// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include <hearsay/membership/detail/disputes.hpp>

namespace hearsay::membership {
namespace {

bool older(const members& all, replica_id a, replica_id b) {
  const auto age = [&](replica_id id) { return std::pair(all.find(id)->profile.since, id); };
  return age(a) < age(b);
}

}  // namespace

const std::set<replica_id>& disputes::users_of(const users& all, const std::string& key) {
  static const auto& nobody = *new std::set<replica_id>();
  const auto found = all.find(key);
  return found == all.end() ? nobody : found->second;
}

std::vector<disputes::rival> disputes::enroll(const members& all, replica_id who, instant now) {
  std::vector<rival> found;
  const auto join = [&](std::set<replica_id>& others, bool same_endpoint) {
    others.insert(who);
    for (const replica_id other : others) {
      if (other == who || !all.find(other)) continue;
      const auto [first, second] = older(all, who, other) ? std::pair(who, other) : std::pair(other, who);
      open_.try_emplace(second,
                        dispute{all.find(second)->profile.endpoint, now + options_.report_after, first});
      if (second == self_ && rivals_.insert(first).second) found.push_back({first, same_endpoint});
    }
  };
  join(endpoints_[all.find(who)->profile.endpoint], true);
  join(names_[all.find(who)->profile.name], false);
  return found;
}

void disputes::release(replica_id who, const std::string& name, const std::string& endpoint) {
  const auto drop = [who](users& from, const std::string& key) {
    const auto found = from.find(key);
    if (found != from.end() && found->second.erase(who) != 0 && found->second.empty()) from.erase(found);
  };
  drop(names_, name);
  drop(endpoints_, endpoint);
  open_.erase(who);
}

void disputes::greeted(replica_id who, const std::string& endpoint, instant now) {
  if (!at(endpoint).empty() && !at(endpoint).contains(who) && open_.size() < options_.max_probes)
    open_.try_emplace(who, dispute{endpoint, now + options_.report_after, *at(endpoint).begin()});
}

void disputes::heard(replica_id who) {
  for (auto& [younger, each] : open_) each.certain |= each.older == who;
}

bool disputes::refused(const members& all, replica_id who) const {
  const member* entry = all.find(who);
  const auto wins = [&](replica_id other) { return all.find(other) && older(all, other, who); };
  return entry && entry->here() &&
         (std::ranges::any_of(named(entry->profile.name), wins) ||
          std::ranges::any_of(at(entry->profile.endpoint), wins));
}

std::vector<std::pair<replica_id, std::string>> disputes::take_due(const members& all, instant now) {
  std::vector<std::pair<replica_id, std::string>> messages;
  for (auto& [who, over] : open_) {
    const member* entry = all.find(who);
    if (over.due > now || (entry ? !refused(all, who) : !at(over.endpoint).contains(over.older))) continue;
    if (!std::exchange(over.certain,
                       true)) {  // a new process begins with the worst health, so its probe is slow
      over.due = now + options_.probe_timeout * 2 * (std::int64_t{options_.max_health} + 1);
      continue;
    }
    messages.emplace_back(
        who,
        fmt::format(
            "the name '{}' or the address {} of {} belongs to another live member: give each node its own",
            entry ? entry->profile.name : std::string(), over.endpoint,
            who == self_ ? "this node" : "a node"));
  }
  std::erase_if(open_, [now](const auto& each) { return each.second.due <= now; });
  return messages;
}

instant disputes::next() const {
  instant first = instant::max();
  for (const auto& [who, over] : open_) first = std::min(first, over.due);
  return first;
}

}  // namespace hearsay::membership
