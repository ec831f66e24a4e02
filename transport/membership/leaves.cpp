// SPDX-License-Identifier: BSL-1.0
//
// The part of the detector that deals with members that only dial out.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <charconv>

#include <hearsay/membership/detail/detector.hpp>

#include "transport/membership/draw.hpp"

namespace hearsay::membership {
namespace {

constexpr std::int64_t leaf_patience = 4;       // the factor on the timeouts of probes
constexpr std::int64_t dial_back_timeouts = 2;  // in units of probe_timeout: until a peer has dialled back
constexpr std::int64_t long_intervals = 25;     // in units of probe_interval: half a minute by default
constexpr duration shortest_leaf_pause = std::chrono::milliseconds(20);

bool contains(const std::vector<replica_id>& all, replica_id who) {
  return std::ranges::find(all, who) != all.end();
}

}  // namespace

// A tag that cannot be read names a hub that does not exist.
std::vector<replica_id> detector::hubs_in(const tag_map& tags) {
  const auto found = tags.find(hubs_tag);
  if (found == tags.end()) return {};
  const std::string& text = found->second;
  std::vector<replica_id> hubs;
  for (std::size_t at = 0; at <= text.size() && hubs.size() < max_hubs;) {
    const std::size_t end = std::min(text.find(',', at), text.size());
    std::from_chars(text.data() + at, text.data() + end, hubs.emplace_back().value, 16);
    at = end + 1;
  }
  return hubs;
}

bool detector::is_here(replica_id who) const {
  const auto found = seen_.find(who);
  return found != seen_.end() && found->second.here;
}

bool detector::is_orphan(const last_report& seen) const {
  const auto alive = [this](replica_id hub) { return hub == self_ || is_here(hub); };
  return seen.here && seen.role == role::none && !seen.hubs.empty() && std::ranges::none_of(seen.hubs, alive);
}

bool detector::unwatched(replica_id who) const {
  const auto found = seen_.find(who);
  return found != seen_.end() && ((!via_.empty() && ring_.empty()) || is_orphan(found->second));
}

detector::role detector::role_of(replica_id who) const {
  const auto found = seen_.find(who);
  return found == seen_.end() ? role::none : found->second.role;
}

// Leaves are often on slow links, and usually no other member can confirm a suspicion.
std::int64_t detector::patience(replica_id who) const {
  const auto found = seen_.find(who);
  return is_leaf() || (found != seen_.end() && !found->second.hubs.empty()) ? leaf_patience : 1;
}

std::vector<replica_id> detector::others() const {
  std::vector<replica_id> all = ring_;
  all.insert(all.end(), leaves_.begin(), leaves_.end());
  return all;
}

// Gives a live member the role that follows from its hubs and from those of this node.
void detector::place(replica_id who, last_report& seen, instant now) {
  any_leaves_ |= !seen.hubs.empty();
  role next = role::ring;
  if (is_leaf()) {
    next = contains(hubs_, who) ? role::ring : role::none;
  } else if (!seen.hubs.empty()) {
    next = contains(seen.hubs, self_) ? role::leaf : role::none;
  }
  if (next == seen.role) return;
  if (next == role::none) want(action::unlink, who);
  if (seen.role == role::none) want(action::link, who, seen.endpoint);
  set_role(who, seen, next);
  if (next == role::leaf) next_leaf_ = std::min(next_leaf_, now + shortest_leaf_pause);
  if (const auto doubt = suspicions_.find(who); doubt != suspicions_.end()) {
    doubt->second.judged = next != role::none;
    doubt->second.patient = patience(who) > 1;
    doubt->second.since = now;
  }
}

void detector::set_role(replica_id who, last_report& seen, role next) {
  if (seen.role != role::none) {
    std::vector<replica_id>& from = seen.role == role::ring ? ring_ : leaves_;
    assert(std::ranges::binary_search(from, who) && "the role of a member says in which list it is");
    from.erase(std::ranges::lower_bound(from, who));
    std::erase(deck_, who);
  }
  seen.role = next;
  helped_.erase(who);
  std::erase_if(probes_, [who](const probe& each) { return each.who == who; });
  if (next == role::none) return;
  std::vector<replica_id>& to = next == role::ring ? ring_ : leaves_;
  to.insert(std::ranges::upper_bound(to, who), who);
  if (next == role::ring)
    deck_.insert(deck_.begin() + static_cast<std::ptrdiff_t>(random_() % (deck_.size() + 1)), who);
}

// A peer dials back as soon as this node has connected to it. So a node that gets frames only over its own
// connections cannot be dialled. It acts as a leaf from the first such frame, or it would probe members that
// it cannot reach, and accuse them.
void detector::arrived(replica_id who, bool dialled, bool through_nat, instant now) {
  if (!dialled) {
    // One peer that can dial this node is enough, even a neighbour behind the same NAT. If one peer that
    // cannot dial it made it a leaf, one wrong firewall would shrink the majority.
    accepted_ = true;
    dialled_since_.reset();
    if (is_leaf()) set_hubs({}, now);
    return;
  }
  if (!dialled_since_) dialled_since_ = now;
  // A few such frames are normal while a peer replaces its connection.
  if (accepted_ && now - *dialled_since_ < long_intervals * options_.probe_interval) return;
  if (contains(hubs_, who)) return;
  // A seed answers before this node knows any member. It counts at once, so that this node dials nobody else
  // meanwhile: a neighbour behind the same NAT would dial back, and both would seem to be reachable.
  const bool known = seen_.contains(who);
  std::vector<replica_id> hubs = hubs_;
  std::erase_if(hubs, [&](replica_id hub) { return !is_here(hub) && (known || seen_.contains(hub)); });
  if (hubs.size() >= max_hubs || (known && !is_here(who))) return;
  hubs.push_back(who);
  set_hubs(std::move(hubs), now);
  next_hub_ = now;
  // If it ended before it has said so, the others would count it in their majorities for a day.
  if (through_nat && via_.empty()) name_hubs();
}

void detector::set_hubs(std::vector<replica_id> hubs, instant now) {
  hubs_ = std::move(hubs);
  for (auto& [who, seen] : seen_) {
    if (seen.here) place(who, seen, now);
  }
  if (!via_.empty()) return name_hubs();
  // Each new node is a leaf until its seed has dialled back. Others need not hear of that.
  const instant later = now + dial_back_timeouts * options_.probe_timeout;
  name_hubs_at_ = is_leaf() ? std::min(name_hubs_at_, later) : instant::max();
}

void detector::name_hubs() {
  name_hubs_at_ = instant::max();
  via_ = fmt::format("{}", fmt::join(hubs_, ","));
  if (!leaving()) want(action::announce, self_);  // also refutes what others made of their failed probes
}

void detector::probe_hubs(const members& all, instant now) {
  for (const replica_id hub : ring_) begin(all, hub, false, now);
  const bool safe = std::ranges::any_of(ring_, [this](replica_id hub) { return !suspicions_.contains(hub); });
  if (via_.empty() || leaving() || ring_.size() >= max_hubs || (safe && next_hub_ > now)) return;
  next_hub_ = now + long_intervals * options_.probe_interval;
  std::vector<const last_report*> untried;
  for (const auto& [who, seen] : seen_) {
    if (!seen.here || seen.role != role::none || !seen.hubs.empty()) continue;
    // A member that has just joined may be about to say that it is a leaf.
    const instant settled = seen.entered + 2 * dial_back_timeouts * options_.probe_timeout;
    if (settled <= now) untried.push_back(&seen);
    if (settled > now) next_hub_ = std::min(next_hub_, settled);
  }
  // If it answers, it becomes a hub.
  if (!untried.empty()) want(action::greet, {}, untried[draw::index(random_, untried.size())]->endpoint);
}

// Each leaf is probed once in an interval. The probes are spread over it, or they would fill the outbox.
void detector::probe_leaves(const members& all, instant now) {
  next_leaf_ = instant::max();
  if (leaves_.empty()) return;
  const duration each = std::max(duration{1}, options_.probe_interval / std::ssize(leaves_));
  const std::int64_t count = std::min<std::int64_t>(std::ssize(leaves_), 1 + shortest_leaf_pause / each);
  next_leaf_ = now + each * count;
  for (std::int64_t i = 0; i < count; ++i) {
    const auto next = std::ranges::upper_bound(leaves_, last_leaf_);
    last_leaf_ = next == leaves_.end() ? leaves_.front() : *next;
    begin(all, last_leaf_, false, now);
  }
}

// Nobody can probe a leaf whose hubs are gone. If it is alive and reaches any member, it names new hubs.
// Otherwise one member declares it dead, or it would never be forgotten. Until then it stays a leaf: as
// ordinary members, a thousand leaves would declare each other dead while their only hub restarts.
void detector::bury_orphans(instant now) {
  if (!any_leaves_ || leaving()) return;
  for (auto& [who, seen] : seen_) {
    if (!is_orphan(seen)) {
      seen.orphaned.reset();
    } else if (!seen.orphaned) {
      seen.orphaned = now;
    } else if (now - *seen.orphaned >= long_intervals * options_.probe_interval &&
               (ring_.empty() || self_ < ring_.front())) {
      want(action::declare_dead, who);
    }
  }
}

}  // namespace hearsay::membership
