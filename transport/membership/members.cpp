// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <limits>
#include <stdexcept>
#include <vector>

#include <hearsay/membership/members.hpp>

#include "transport/membership/votes.hpp"

namespace hearsay::membership {
namespace {

std::size_t size_of(const tag_map& tags) {
  std::size_t bytes = 0;
  for (const auto& [key, value] : tags) bytes += key.size() + value.size();
  return bytes;
}

// Removes from a member what the horizon has forgotten. Returns false if nothing is left. The status and the
// profile have separate stamps, so it does not matter which of them arrived first.
bool remember(member& entry, timestamp horizon) {
  if (entry.incarnation <= horizon) {
    entry.incarnation = {};
    entry.status = status::alive;
    entry.accusers.clear();
  }
  if (entry.profile_time <= horizon) {
    entry.profile_time = {};
    entry.profile = {};
  }
  return entry.incarnation.value != 0 || entry.profile_time.value != 0;
}

// When a member has last said something itself.
timestamp last_seen(const member& entry) {
  timestamp seen = std::max(entry.incarnation, entry.profile_time);
  if (const auto tag = entry.profile.tags.find(last_seen_tag); tag != entry.profile.tags.end())
    std::from_chars(tag->second.data(), tag->second.data() + tag->second.size(), seen.value);
  return seen;
}

// Joins the status of `theirs` into `mine`. Returns what was new, with incarnation 0 if nothing was.
member join_status(member& mine, const member& theirs) {
  member changes;
  const auto rank = [](const member& entry) { return std::pair(entry.incarnation, entry.status); };
  if (rank(mine) < rank(theirs)) {
    mine.incarnation = theirs.incarnation;
    mine.status = theirs.status;
    mine.accusers = theirs.accusers;
    changes = {theirs.incarnation, theirs.status, theirs.accusers, {}, {}};
  } else if (rank(mine) == rank(theirs) && theirs.status == status::suspect) {
    std::vector<replica_id> all;
    std::ranges::set_union(mine.accusers, theirs.accusers, std::back_inserter(all));
    all.resize(std::min(all.size(), max_accusers));
    std::ranges::set_difference(all, mine.accusers, std::back_inserter(changes.accusers));
    mine.accusers = std::move(all);
    if (!changes.accusers.empty()) {
      changes.incarnation = theirs.incarnation;
      changes.status = theirs.status;
    }
  }
  return changes;
}

// Splits a member into its profile and its status. A suspicion is split into one part for each accuser.
std::vector<member> smallest_parts(const member& entry) {
  std::vector<member> all;
  if (entry.profile_time.value != 0)
    all.push_back({{}, status::alive, {}, entry.profile_time, entry.profile});
  for (const replica_id by : entry.accusers) all.push_back({entry.incarnation, entry.status, {by}, {}, {}});
  if (entry.incarnation.value != 0 && entry.accusers.empty())
    all.push_back({entry.incarnation, entry.status, {}, {}, {}});
  return all;
}

}  // namespace

std::string_view to_string(status which) noexcept {
  constexpr std::string_view names[] = {"alive", "suspect", "dead", "left"};
  return names[static_cast<std::size_t>(which)];
}

std::string profile::fault() const {
  if (endpoint.empty() || endpoint.size() > max_name_bytes || name.size() > max_name_bytes)
    return fmt::format("a member's endpoint must have 1 to {0} bytes, and its name at most {0}",
                       max_name_bytes);
  if (const std::size_t bytes = size_of(tags); bytes > max_tags_bytes)
    return fmt::format("a member's tags may have at most {} bytes, not {}", max_tags_bytes, bytes);
  return {};
}

void member::check() const {
  if (status == status::suspect) {
    const auto falls = [](replica_id a, replica_id b) { return a >= b; };
    if (accusers.empty() || accusers.size() > max_accusers ||
        std::ranges::adjacent_find(accusers, falls) != accusers.end()) {
      throw decode_error("the accusers of a member are missing, too many, or not in order");
    }
  }
  if (incarnation.value == 0 && profile_time.value == 0)
    throw decode_error("a member has neither a status nor a profile");
  if (profile_time.value == 0) return;
  if (const std::string what = profile.fault(); !what.empty()) throw decode_error(what);
}

std::string member::printed() const {
  std::string out;
  if (profile_time.value != 0) out += fmt::format("{} at {} ", profile.name, profile.endpoint);
  if (incarnation.value != 0) out += fmt::format("{} in {}", to_string(status), incarnation);
  if (status == status::suspect) out += fmt::format(" by {}", accusers.size());
  return out;
}

members members::announce(replica& by, profile profile) {
  if (const std::string what = profile.fault(); !what.empty()) throw std::invalid_argument(what);
  members delta;
  const member* known = find(by.id());
  member said;
  said.incarnation = said.profile_time = by.time().now(known ? floor_of(*known) : horizon_);
  said.profile = std::move(profile);
  delta.members_.emplace(by.id(), std::move(said));
  merge(delta);
  return delta;
}

members members::refute(replica& by) {
  members delta;
  const member* known = find(by.id());
  if (!known || known->profile_time.value == 0) return delta;
  delta.members_[by.id()].incarnation = by.time().now(floor_of(*known));
  merge(delta);
  return delta;
}

members members::retag(replica& by, tag_map tags) {
  members delta;
  const member* known = find(by.id());
  if (!known || known->profile_time.value == 0 || known->profile.tags == tags) return delta;
  member said;
  said.profile = known->profile;
  said.profile.tags = std::move(tags);
  if (const std::string what = said.profile.fault(); !what.empty()) throw std::invalid_argument(what);
  said.profile_time = by.time().now(floor_of(*known));
  delta.members_.emplace(by.id(), std::move(said));
  merge(delta);
  return delta;
}

members members::leave(replica& by) {
  members delta;
  const member* known = find(by.id());
  if (!known || known->status == status::left) return delta;
  member& said = delta.members_[by.id()];
  said.incarnation = by.time().now(floor_of(*known));
  said.status = status::left;
  merge(delta);
  return delta;
}

members members::accuse(replica& by, replica_id who) {
  const member* known = find(who);
  if (!known || known->incarnation.value == 0 || known->status > status::suspect) return {};
  members said;
  said.members_[who] = {known->incarnation, status::suspect, {by.id()}, {}, {}};
  return absorb(said);
}

members members::declare_dead(replica&, replica_id who) {
  const member* known = find(who);
  if (!known || known->incarnation.value == 0 || known->status >= status::dead) return {};
  members delta;
  delta.members_[who] = {known->incarnation, status::dead, {}, {}, {}};
  merge(delta);
  return delta;
}

members members::forget(replica&, timestamp before) {
  members delta;
  before = std::min(before, below_live());
  const bool some = std::ranges::any_of(members_, [&](const auto& each) {
    return each.second.incarnation <= before && each.second.profile_time <= before;
  });
  if (before <= horizon_ || !some) return delta;
  delta.horizon_ = before;
  merge(delta);
  return delta;
}

members members::prune(replica&, timestamp before, timestamp expired) {
  members delta;
  delta.horizon_ = std::min(before, below_live());
  if (delta.horizon_ <= horizon_) return {};
  const timestamp above{delta.horizon_.value + 1};
  for (const auto& [name, each] : by_name()) {
    const auto& [id, entry] = *each;
    const bool may_return = entry.status == status::dead || paused_at(entry) > expired;
    if (!may_return || std::min(entry.incarnation, entry.profile_time) >= above) continue;
    const timestamp seen = last_seen(entry);
    if (seen <= expired) continue;
    member kept{std::max(entry.incarnation, above),
                entry.status,
                {},
                std::max(entry.profile_time, above),
                entry.profile};
    tag_map& tags = kept.profile.tags;
    tags[last_seen_tag] = std::to_string(seen.value);
    // A member that returns announces its tags again.
    if (!kept.profile.fault().empty())
      std::erase_if(tags, [](const auto& tag) { return !tag.first.starts_with("hearsay."); });
    delta.members_.emplace(id, std::move(kept));
  }
  merge(delta);
  return delta;
}

members members::declare_left(replica& by, replica_id who, profile known) {
  const member* const before = find(who);
  const bool paused = before != nullptr && paused_at(*before) != timestamp();
  if (before != nullptr && !paused && (before->here() || before->status == status::left)) return {};
  member said{before != nullptr ? before->incarnation : timestamp(), status::left, {}, {}, {}};
  if (said.incarnation == timestamp()) said.incarnation = by.time().now(horizon_);
  if (before == nullptr) {
    if (const std::string what = known.fault(); !what.empty()) throw std::invalid_argument(what);
    said.profile_time = said.incarnation;
    said.profile = std::move(known);
  } else if (paused) {
    said.profile_time = by.time().now(floor_of(*before));
    said.profile = before->profile;
    said.profile.tags.erase(paused_tag);
  }
  members delta;
  delta.members_.emplace(who, std::move(said));
  merge(delta);
  return delta;
}

std::map<std::string_view, const members::map::value_type*> members::by_name() const {
  const auto rank = [](const member& each) { return std::pair(each.here(), each.profile.since); };
  std::map<std::string_view, const map::value_type*> found;
  for (const auto& each : members_) {
    // The horizon has passed the profile of such a member, or a crash has lost it. No node watches it, so an
    // accusation would never end.
    if (each.second.profile_time == timestamp() && each.second.status != status::alive) continue;
    // Or the other way round, after a change of its tags. Nobody would ever declare it dead again.
    if (each.second.incarnation == timestamp()) continue;
    const map::value_type*& latest = found[each.second.profile.name];
    if (latest == nullptr || rank(latest->second) < rank(each.second)) latest = &each;
  }
  return found;
}

timestamp members::below_live() const {
  timestamp below{std::numeric_limits<std::uint64_t>::max() - 1};
  for (const auto& [id, entry] : members_) {
    if (entry.here())
      below = std::min(below, timestamp{std::min(entry.incarnation, entry.profile_time).value - 1});
  }
  return below;
}

const member* members::find(replica_id who) const {
  const auto found = members_.find(who);
  return found == members_.end() ? nullptr : &found->second;
}

hearsay::metrics members::metrics() const {
  std::size_t bytes = sizeof *this;
  for (const auto& [id, entry] : members_)
    bytes += sizeof(map::value_type) + 4 * sizeof(void*) + entry.accusers.capacity() * sizeof(replica_id);
  return {members_.size(), members_.size(), members_.size(), 0, bytes};
}

timestamp members::newest() const {
  timestamp latest = horizon_;
  for (const auto& [id, entry] : members_) latest = std::max({latest, entry.incarnation, entry.profile_time});
  return latest;
}

void members::join(const members& other, members* changes) {
  if (other.horizon_ > horizon_) {
    raise_horizon(other.horizon_);
    if (changes) changes->horizon_ = horizon_;
  }
  for (const auto& [id, theirs] : other.members_) {
    member said = theirs;
    if (!remember(said, horizon_)) continue;
    member& mine = members_[id];
    member fresh = join_status(mine, said);
    if (std::tie(mine.profile_time, mine.profile) < std::tie(said.profile_time, said.profile)) {
      fresh.profile_time = mine.profile_time = said.profile_time;
      fresh.profile = mine.profile = said.profile;
    }
    if (changes && (fresh.incarnation.value != 0 || fresh.profile_time.value != 0))
      changes->members_.insert_or_assign(id, std::move(fresh));
  }
}

void members::raise_horizon(timestamp to) {
  horizon_ = to;
  for (auto each = members_.begin(); each != members_.end();)
    each = remember(each->second, to) ? std::next(each) : members_.erase(each);
}

timestamp members::floor_of(const member& entry) const {
  return std::max({entry.incarnation, entry.profile_time, horizon_});
}

members members::part(cursor& at, std::size_t max_bytes) const {
  constexpr std::size_t entry_bytes = 48;  // without strings
  constexpr auto all_told = std::numeric_limits<std::uint64_t>::max();
  members out;
  if (at.end) return out;
  const replica_id from{at.first};
  auto next = at.second == all_told ? members_.upper_bound(from) : members_.lower_bound(from);
  if (max_bytes == 0 && next != members_.end()) {
    const auto all = smallest_parts(next->second);
    // There may be fewer parts than before. Then the last one supersedes those that are gone.
    const auto which = next->first == from
                           ? static_cast<std::size_t>(std::min<std::uint64_t>(at.second, all.size() - 1))
                           : 0;
    const bool last = which + 1 == all.size();
    out.members_.emplace(next->first, all[which]);
    at.first = next->first.value;
    at.second = last ? all_told : which + 1;
    at.end = last && std::next(next) == members_.end() && horizon_ == timestamp{};
    return out;
  }
  std::size_t size = 0;
  for (; next != members_.end() && (out.members_.empty() || size < max_bytes); ++next) {
    const auto& profile = next->second.profile;
    size += entry_bytes + profile.name.size() + profile.endpoint.size() + size_of(profile.tags);
    out.members_.insert(out.members_.end(), *next);
  }
  at.end = next == members_.end();
  at.second = 0;
  if (at.end) {
    out.horizon_ = horizon_;  // in the last part, since it may have removed members during the walk
  } else {
    at.first = next->first.value;
  }
  return out;
}

std::string members::printed() const {
  std::string out = "{";
  const char* comma = "";
  for (const auto& [id, entry] : members_)
    out += fmt::format("{}{}: {}", std::exchange(comma, ", "), id, entry);
  if (horizon_.value != 0) out += fmt::format("{}above {}", comma, horizon_);
  return out + '}';
}

void members::append(replica_id id, member entry) {
  if (id == replica_id{}) throw decode_error("a member has id 0, which no replica has");
  const bool ascends = members_.empty() || members_.rbegin()->first < id;
  const auto below = [&](timestamp stamp) { return stamp.value != 0 && stamp <= horizon_; };
  if (!ascends || below(entry.incarnation) || below(entry.profile_time))
    throw decode_error("the members of a cluster are not in order, or not above their horizon");
  members_.emplace_hint(members_.end(), id, std::move(entry));
}

}  // namespace hearsay::membership
