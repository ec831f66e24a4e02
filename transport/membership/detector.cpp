// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cassert>
#include <iterator>

#include <hearsay/membership/detail/detector.hpp>
#include <hearsay/wire/codec.hpp>

#include "transport/membership/draw.hpp"
#include "transport/membership/logarithm.hpp"
#include "transport/membership/votes.hpp"

namespace hearsay::membership {
namespace {

constexpr std::size_t first_pings = 3;  // the first answer sets the health of a new node
constexpr std::int64_t last_pings = 4;  // to a suspect
constexpr std::size_t reconnect_greetings = 16;
constexpr std::int64_t retry_growth = 64;
constexpr std::size_t retry_crowd = 16;
constexpr std::int64_t refutation_timeouts = 2;  // in units of probe_timeout
constexpr std::int64_t reconnect_timeouts = 8;   // the same: until a leaf has replaced a dead connection
constexpr duration join_burst = std::chrono::seconds(1);  // members that join within this time join together

}  // namespace

detector::detector(const membership::options& options, replica_id self, std::string endpoint,
                   std::uint64_t seed, instant now)
    : options_(options), self_(self), endpoint_(std::move(endpoint)), random_(seed) {
  // Until a member has answered, this node itself may be slow or cut off.
  health_ = options_.lifeguard ? options_.max_health : 0;
  next_probe_ = promised_ = now + random_up_to(options_.probe_interval);
  turn_ = static_cast<unsigned>(random_() % std::max(1u, options_.random_probe_every));
  next_retry_ = now + random_up_to(options_.retry_max);
  died_ = now - retry_growth * options_.retry_max;
  next_renewal_ = now + options_.forget_after / 4;
  next_forget_ = now + options_.forget_after / 16 + random_up_to(options_.forget_after / 16);
}

void detector::observe(const members& all, replica_id who, instant now) {
  const member* entry = all.find(who);
  if (who == self_) {
    observe_self(all, entry, now);
    return;
  }
  last_report& seen = seen_[who];
  const bool here = entry && entry->here();
  if (here && refute_until_.erase(who) != 0) report(change::cleared, who, entry->profile.name);
  if (here && !seen.here) enter(all, who, *entry, now);
  if (!here && seen.here && !await_refutation(all, who, entry, now)) on_gone(who, entry, now);
  if (here && seen.profile_time != entry->profile_time) {
    if (seen.name != entry->profile.name) {
      exit(who, seen, entry);
      enter(all, who, *entry, now);
    } else {
      follow(all, who, *entry, now);
    }
  }
  if (here && entry->status == status::suspect) {
    suspect(all, who, *entry, now);
  } else if (here && suspicions_.erase(who) != 0) {
    report(change::cleared, who, entry->profile.name);
  }
  if (!entry) seen_.erase(who);
}

void detector::sweep(const members& all, instant now) {
  std::vector<replica_id> gone;
  for (const auto& [who, seen] : seen_) {
    // The horizon can also pass the status alone, or the profile alone.
    const member* const entry = all.find(who);
    if (!entry || (seen.here && (entry->incarnation.value == 0 || entry->profile_time.value == 0)))
      gone.push_back(who);
  }
  for (const replica_id who : gone) observe(all, who, now);
  observe(all, self_, now);
}

void detector::observe_self(const members& all, const member* entry, instant now) {
  if (leaving() && entry && entry->status == status::left) return;
  // With `last_seen_tag`, pruning has renewed the profile of this node, which could hide a change of its
  // tags.
  if (!entry || entry->incarnation.value == 0 || entry->profile_time.value == 0 ||
      entry->profile.endpoint != endpoint_ || entry->profile.name != options_.name ||
      entry->profile.tags.contains(last_seen_tag)) {
    want(action::announce, self_);
  } else if (entry->status != status::alive) {
    worsen_health();
    want(action::refute, self_);
  } else {
    enroll(all, self_, now);
  }
}

void detector::enter(const members& all, replica_id who, const member& entry, instant now) {
  last_report& seen = seen_[who];
  assert(who != self_ && seen.role == role::none && "each other member is probed once a round");
  const profile& told = entry.profile;
  seen = {true, entry.profile_time, told.name, told.endpoint, told.tags, hubs_in(told.tags), now};
  place(who, seen, now);
  // When many members join at the same time, all of them are slow. A new node also learns of older members.
  const member* const self = all.find(self_);
  const bool joins = self && self->profile.since < entry.profile.since;
  if (joins && now - std::exchange(entered_, now) < join_burst) worsen_health();
  report(change::joined, who, seen.name);
  intents_.back().endpoint = seen.endpoint;
  enroll(all, who, now);
  if (seen.role != role::none && ring_.size() <= first_pings && reached_ == replica_id{})
    begin(all, who, false, now);
}

// Takes over a later profile with the same name. A member that moves stays the same member.
void detector::follow(const members& all, replica_id who, const member& entry, instant now) {
  last_report& seen = seen_[who];
  const bool moves = seen.endpoint != entry.profile.endpoint;
  if (moves || without_vote_tags(seen.tags) != without_vote_tags(entry.profile.tags))
    report(change::retagged, who, seen.name);
  seen.profile_time = entry.profile_time;
  seen.tags = entry.profile.tags;
  seen.hubs = hubs_in(seen.tags);
  place(who, seen, now);
  if (!moves) return;
  // Their pings went to the old endpoint.
  std::erase_if(probes_, [who](const probe& each) { return each.who == who; });
  if (seen.role != role::none) want(action::link, who, entry.profile.endpoint);
  release(who, seen);
  seen.endpoint = entry.profile.endpoint;
  enroll(all, who, now);
}

void detector::release(replica_id who, const last_report& seen) {
  disputes_.release(who, seen.name, seen.endpoint);
  // After a restart, the new process may be at the endpoint already.
  if (const auto& there = disputes_.at(seen.endpoint);
      !there.empty() && role_of(*there.begin()) != role::none)
    want(action::link, *there.begin(), seen.endpoint);
}

void detector::moved(std::string endpoint, instant now) {
  disputes_.release(self_, options_.name, endpoint_);  // another member may have or get this endpoint
  endpoint_ = std::move(endpoint);
  accepted_ = false;
  dialled_since_.reset();
  // Answers went to the old endpoint, so their absence says nothing about other members.
  probes_.clear();
  for (auto& [who, each] : suspicions_) each.since = now, each.pings = 0;
  worsen_health();
  if (!leaving()) want(action::announce, self_);
}

void detector::exit(replica_id who, last_report& seen, const member* entry) {
  seen.here = false;
  set_role(who, seen, role::none);
  suspicions_.erase(who);
  refute_until_.erase(who);
  want(action::unlink, who);
  release(who, seen);
  report(entry && entry->status == status::left ? change::left : change::died, who, seen.name);
  intents_.back().endpoint = seen.endpoint;
  intents_.back().replaced = !disputes_.named(seen.name).empty() || !disputes_.at(seen.endpoint).empty();
  // The list may have dropped the profile.
  intents_.back().had_vote =
      has_vote(entry && entry->profile_time.value != 0 ? entry->profile.tags : seen.tags);
}

// Nodes that are cut off believe that all others are dead, and say so when they are back. A death without a
// suspicion before it comes from such nodes. The member is then pinged, and has time to refute.
bool detector::await_refutation(const members& all, replica_id who, const member* entry, instant now) {
  if (!entry || entry->status != status::dead || suspicions_.contains(who) || leaving()) return false;
  const last_report& seen = seen_[who];
  if (disputes_.named(seen.name).size() > 1 || disputes_.at(seen.endpoint).size() > 1)
    return false;  // after a restart
  const duration wait = slowed(refutation_timeouts * options_.probe_timeout) * patience(who);
  if (!refute_until_.try_emplace(who, now + wait).second) return true;
  report(change::suspected, who, seen.name);
  if (is_confirmer(who)) send_ping(all, who, static_cast<std::uint32_t>(random_()), false);
  return true;
}

void detector::on_gone(replica_id who, const member* entry, instant now) {
  exit(who, seen_[who], entry);
  if (!entry || entry->status != status::dead) return;
  died_ = now;
  next_retry_ = std::min(next_retry_, now + random_up_to(retry_pause(now)));
}

void detector::suspect(const members& all, replica_id who, const member& entry, instant now) {
  assert(who != self_ && "a node refutes a suspicion of itself");
  auto [found, fresh] = suspicions_.try_emplace(who);
  suspicion& held = found->second;
  if (fresh || held.incarnation != entry.incarnation) {
    // A node that is no accuser itself leaves the decision to the accusers. It waits longer, in case they are
    // gone.
    const auto jitter = static_cast<std::int64_t>(random_() % 1024);
    held = {entry.incarnation, now, 0, false, options_.probe_timeout + options_.probe_timeout * jitter / 512};
    report(change::suspected, who, entry.profile.name);
  }
  held.judged = role_of(who) != role::none;
  held.patient = patience(who) > 1;
  held.accusers = entry.accusers.size();
  held.own = std::ranges::binary_search(entry.accusers, self_);
  if (fresh && !held.own && options_.lifeguard && is_confirmer(who)) begin(all, who, false, now);
}

bool detector::is_confirmer(replica_id who) const {
  if (const role its = role_of(who); its != role::ring) return its == role::leaf;
  const auto index = [&](replica_id id) {
    return static_cast<std::size_t>(std::ranges::lower_bound(ring_, id) - ring_.begin());
  };
  const std::size_t from = index(who), to = index(self_), n = ring_.size();
  // The number of members between the two on the ring. `ring_` does not contain this node.
  const std::size_t between = who < self_ ? to - from - 1 : n - from - 1 + to;
  return between < options_.confirmers;
}

// If this process was restarted, its rival is gone. With the same endpoint that is certain, so the rival is
// declared dead and must refute. With the same name, it is pinged once.
void detector::enroll(const members& all, replica_id who, instant now) {
  for (const auto& [rival, same_endpoint] : disputes_.enroll(all, who, now)) {
    if (leaving()) return;
    same_endpoint ? want(action::declare_dead, rival) : begin(all, rival, true, now);
  }
}

void detector::lost(const members& all, const std::string& endpoint, instant now) {
  extend_timers(now);
  if (leaving()) return;
  for (const replica_id who : disputes_.at(endpoint)) {
    if (who != self_ && is_confirmer(who)) begin(all, who, false, now);
  }
}

duration detector::timeout(const suspicion& doubt) const {
  const std::size_t n = ring_.size() + 1;
  const double growth = std::max(1.0, logarithm(static_cast<double>(n)) / logarithm(10));
  const double shortest = growth * static_cast<double>(options_.suspicion_min.count());
  double span = shortest;
  const auto most = std::min<std::size_t>(options_.confirmations, n > 2 ? n - 2 : 0);
  if (options_.lifeguard && most > 0) {
    const double longest = shortest * options_.suspicion_spread;
    const std::size_t others = doubt.heard || doubt.accusers == 0 ? 0 : doubt.accusers - 1;
    const auto confirmed = static_cast<double>(std::min(most, others));
    span =
        longest - (longest - shortest) * logarithm(confirmed + 1) / logarithm(static_cast<double>(most) + 1);
  }
  // A suspect whose frames still arrive is behind a slow link, so its next frame can take a while, too.
  const std::int64_t least = doubt.patient ? reconnect_timeouts : doubt.heard ? refutation_timeouts : 0;
  const duration own =
      std::max(slowed(duration(static_cast<std::int64_t>(span))), least * options_.probe_timeout);
  return doubt.own ? own : 2 * own + doubt.extra_wait;
}

// A refutation can take longer than a suspicion: it waits behind all earlier updates of its member. A longer
// timeout would delay every true death, and still end before a long backlog.
void detector::heard(replica_id who, instant now) {
  extend_timers(now);
  disputes_.heard(who);
  const auto found = suspicions_.find(who);
  if (found == suspicions_.end()) return;
  found->second.since = now;
  found->second.pings = 0;
  found->second.heard = true;
}

// The time of the next ping to a suspect, or of its death after the last one. An accuser pings within the
// shortest timeout, since confirmations may arrive. The others ping in the second half, which few of them
// reach. A timeout that shrinks skips no ping.
instant detector::due(const suspicion& doubt) const {
  if (!doubt.judged) return instant::max();
  const duration whole = timeout(doubt);
  const duration pause = (doubt.own ? slowed(options_.suspicion_min) : whole / 2) / (last_pings + 1);
  const duration first_ping = doubt.own ? pause : whole / 2;
  return std::max(doubt.since + (pings_left(doubt) ? first_ping : whole), doubt.pinged + pause);
}

bool detector::pings_left(const suspicion& doubt) const {
  return options_.lifeguard && doubt.pings < last_pings;
}

// The earliest deadline of a probe, a suspicion or the like.
instant detector::next_judgement() const {
  instant first = std::min(next_probe_, next_leaf_);
  for (const probe& each : probes_) first = std::min(first, each.due);
  for (const relayed& each : relayed_) first = std::min(first, each.due);
  for (const auto& [who, each] : suspicions_) first = std::min(first, due(each));
  for (const auto& [who, until] : refute_until_) first = std::min(first, until);
  return first;
}

std::vector<intent> detector::take(instant now) {
  promised_ = std::max(now, next_judgement());  // a confirmation can move a deadline to before `now`
  return std::exchange(intents_, {});
}

void detector::extend_timers(instant now) {
  if (!options_.lifeguard || promised_ + options_.max_timer_delay >= now) return;
  // This process stood still and does not know what others did meanwhile. So its timers stood still, too.
  const duration missed = now - promised_ + options_.direct_timeout;
  for (probe& each : probes_) each.due += missed, each.end += missed;
  for (relayed& each : relayed_) each.due += missed;
  for (auto& [who, each] : suspicions_) each.since += missed;
  for (auto& [who, until] : refute_until_) until += missed;
  next_probe_ += missed;
  promised_ = now;
  worsen_health();
}

instant detector::next() const {
  return std::min(
      {next_judgement(), next_retry_, next_renewal_, next_forget_, name_hubs_at_, disputes_.next()});
}

void detector::tick(const members& all, instant now) {
  extend_timers(now);
  for (std::size_t i = 0; i < probes_.size(); ++i) {
    if (probes_[i].due <= now && !probes_[i].indirect && probes_[i].end > now) ask_others(all, probes_[i]);
  }
  std::vector<probe> failed;
  std::erase_if(probes_, [&](probe& each) {
    const bool over = each.end <= now;
    if (over) failed.push_back(std::move(each));
    return over;
  });
  for (const probe& each : failed) fail(each);
  std::erase_if(relayed_, [&](relayed& each) {
    if (each.due > now) return false;
    if (each.nacked) return true;
    each.nacked = true;
    each.due = now + options_.probe_timeout;
    send(each.asker, kind::nack, nack{each.theirs});
    return false;
  });
  for (auto& [who, each] : suspicions_) {
    if (due(each) > now) continue;
    if (pings_left(each)) {
      send_ping(all, who, static_cast<std::uint32_t>(random_()), true);
      ++each.pings;
      each.pinged = now;
      continue;
    }
    want(action::declare_dead, who);
    each.since = now;  // the suspicion ends when the member is dead
  }
  for (auto each = refute_until_.begin(); each != refute_until_.end();) {
    const auto [who, until] = *each++;
    if (until <= now) on_gone(who, all.find(who), now);
  }
  if (next_probe_ <= now) probe_next(all, now);
  if (next_leaf_ <= now) probe_leaves(all, now);
  if (name_hubs_at_ <= now) name_hubs();
  if (next_retry_ <= now) {
    next_retry_ = now + retry_pause(now);
    greet_dead(all, 1);
  }
  if (next_renewal_ <= now) {
    next_renewal_ = now + options_.forget_after / 4;
    if (!leaving()) want(action::announce, self_);
  }
  if (next_forget_ <= now) {
    next_forget_ = now + options_.forget_after / 16;
    if (ring_.empty() || (!is_leaf() && self_ < ring_.front())) want(action::forget, self_);
  }
  for (auto& [who, why] : disputes_.take_due(all, now)) report(change::refused, who, std::move(why));
}

// A new partition is more likely to end soon than an old one. One contact is enough to reconnect both sides,
// so what counts is how often all members together send hellos.
duration detector::retry_pause(instant now) const {
  const auto crowd = static_cast<std::int64_t>(ring_.size() / retry_crowd);
  const duration least = options_.retry_min * std::max<std::int64_t>(crowd, 1);
  return std::min(options_.retry_max, std::max(least, (now - died_) / retry_growth));
}

void detector::greet_dead(const members& all, std::size_t most) {
  if (leaving()) return;
  std::vector<std::string> dead;
  const auto latest = all.by_name();
  for (const auto& [who, seen] : seen_) {
    const member* entry = all.find(who);
    // A later process may have another address or key. Nobody is at the old one then.
    if (const auto named = entry ? latest.find(entry->profile.name) : latest.end();
        named != latest.end() && named->second->second.status != status::dead)
      continue;
    if (entry && entry->status == status::dead && entry->profile_time.value != 0 && !entry->is_leaf() &&
        disputes_.at(entry->profile.endpoint).empty())
      dead.push_back(entry->profile.endpoint);
  }
  for (; most > 0 && !dead.empty(); --most) {
    std::swap(dead[draw::index(random_, dead.size())], dead.back());
    want(action::greet, {}, dead.back());
    dead.pop_back();
  }
}

void detector::reconnect(const members& all) { greet_dead(all, reconnect_greetings); }

void detector::probe_next(const members& all, instant now) {
  next_probe_ = now + slowed(options_.probe_interval);
  if (is_leaf()) return probe_hubs(all, now);
  bury_orphans(now);
  if (ring_.empty()) return;
  const auto next = std::ranges::upper_bound(ring_, self_);
  begin(all, next == ring_.end() ? ring_.front() : *next, false, now);
  if (turn_-- != 0) return;
  turn_ = std::max(1u, options_.random_probe_every) - 1;
  if (deck_.empty()) shuffle();
  if (deck_.empty()) return;
  const replica_id who = deck_.back();
  deck_.pop_back();
  begin(all, who, false, now);
}

// Probes of the same few members need no new connections, however many others there are.
void detector::shuffle() {
  std::ranges::copy_if(ring_, std::back_inserter(deck_),
                       [this](replica_id who) { return is_confirmer(who) || lacks_batches(who); });
  draw::shuffle(random_, deck_);
}

}  // namespace hearsay::membership
