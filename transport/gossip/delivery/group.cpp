// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/group.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <stdexcept>

#include "transport/gossip/delivery/tag_names.hpp"
#include "transport/gossip/roles/rules.hpp"
#include "transport/membership/votes.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration introduction = std::chrono::seconds(2);
constexpr duration return_time = std::chrono::minutes(1);  // for a hidden member to find a new process
constexpr std::int64_t vanishing_timeouts = 20;            // in units of probe_timeout; see `electorate`
constexpr auto first_watch = static_cast<std::uint8_t>(kind::ping);
static_assert(first_watch + membership::kinds == static_cast<std::size_t>(kind::fragment));

event_kind event_of(membership::change what) {
  switch (what) {
    case membership::change::joined:
      return event_kind::member_joined;
    case membership::change::suspected:
      return event_kind::member_suspected;
    case membership::change::cleared:
      return event_kind::member_cleared;
    case membership::change::retagged:
      return event_kind::member_changed;
    case membership::change::died:
      return event_kind::member_died;
    case membership::change::left:
      return event_kind::member_left;
    case membership::change::refused:
      break;
  }
  return event_kind::member_refused;
}

membership::options& named(membership::options& own, const std::string& endpoint) {
  if (own.name.empty()) own.name = endpoint;
  if (const std::string fault = membership::profile{{}, endpoint, {}, {}}.fault(); !fault.empty())
    throw option_error("endpoint", fault);
  return own;
}

}  // namespace

group::group(const needs& with, std::shared_ptr<replicated<membership::members>> list,
             membership::options& own, instant now)
    : with_(with),
      own_(named(own, with_.options.endpoint)),
      members_(std::move(list)),
      detector_(own_, with_.identity.id(), with_.options.endpoint, with_.random(), now),
      reunion_(known(), own_.name, now),
      listener_(members_->on_change(
          [this](const membership::members& changes) {
            for (const auto& [who, what] : changes.all()) changed_.push_back(who);
          },
          {.local = true})),
      started_(now),
      ticked_(now) {
  detector_.lacks_batches = [this](replica_id who) {
    return with_.holders.of(who).acked < with_.own.sealed();
  };
  abstains_ = abstains();
  if (with_.options.storage && !known().all().empty()) {
    const auto lead = std::chrono::duration_cast<std::chrono::milliseconds>(with_.options.max_clock_lead);
    electorate_.on_restart(
        timestamp::from_milliseconds(with_.identity.wall() + static_cast<std::uint64_t>(lead.count())));
  }
  bury_predecessors(now);
  for (const auto& [who, what] : known().all()) changed_.push_back(who);
  const replica_id self = with_.identity.id();
  const membership::member* const before = known().find(self);
  since_ = before && before->profile_time.value != 0 ? before->profile.since : with_.identity.time().now();
  changed_.push_back(self);
  with_.rounds.introduce_until(now + introduction);
  update([&](auto& all, replica& me) { return all.announce(me, profile()); }, now);
}

// A member with this node's name or endpoint that is known before any peer has answered is an earlier process
// or id of this node. If it runs on a copy of the disk instead, it refutes its death, and the dispute is
// reported.
void group::bury_predecessors(instant now) {
  std::vector<replica_id> earlier;
  for (const auto& [who, member] : known().all()) {
    const bool same = member.profile.name == own_.name || member.profile.endpoint == with_.options.endpoint;
    if (same && member.here() && who != with_.identity.id()) earlier.push_back(who);
  }
  for (const replica_id who : earlier)
    update([who](auto& all, replica& me) { return all.declare_dead(me, who); }, now);
}

// A mirror does not wait to hear of a disk, since the others may keep only its first announcement.
bool group::abstains() const {
  return with_.standings.own().abstains || !role_rules(with_.options).counts_as_copy;
}

membership::profile group::profile() const {
  return {own_.name, with_.options.endpoint, since_, with_own_tags(own_.tags)};
}

// If the tags of the program leave no room, others take this node for an ordinary member.
void group::add_tag(membership::tag_map& to, const char* name, std::string value) const {
  to[name] = std::move(value);
  if (!membership::profile{own_.name, with_.options.endpoint, since_, to}.fault().empty()) to.erase(name);
}

membership::tag_map group::with_own_tags(membership::tag_map tags) const {
  if (!detector_.via().empty()) add_tag(tags, membership::hubs_tag, detector_.via());
  if (abstains_) add_tag(tags, membership::abstains_tag, {});
  return tags;
}

const membership::members& group::known() const {
  return members_->read([](const membership::members& all) -> const membership::members& { return all; });
}

std::vector<std::pair<replica_id, membership::member>> group::members() const {
  std::vector<std::pair<replica_id, membership::member>> here;
  for (const auto& [who, member] : known().all()) {
    if (detector_.may_refute(who)) {
      here.emplace_back(who, member).second.status = membership::status::suspect;
    } else if (member.here() && !detector_.refused(known(), who)) {
      here.emplace_back(who, member);
      if (detector_.unwatched(who)) here.back().second.status = membership::status::suspect;
    }
  }
  for (auto& [who, each] : here)
    each.profile.tags = membership::without_vote_tags(std::move(each.profile.tags));
  return here;
}

template <class Change>
void group::update(Change change, instant now) {
  members_->update(with_.identity.self(), change, [&] { with_.flushes.touched(members_, now); });
}

void group::set_tags(membership::tag_map tags, instant now) {
  check_tag_names(tags);
  update([&](auto& all, replica& me) { return all.retag(me, with_own_tags(tags)); }, now);
  own_.tags = std::move(tags);
}

void group::announce_leave(instant now) {
  if (returns_) {
    membership::tag_map tags = with_own_tags(own_.tags);
    add_tag(tags, membership::paused_tag, std::to_string(with_.identity.wall()));
    update([&](auto& all, replica& me) { return all.retag(me, tags); }, now);
  }
  update([](auto& all, replica& me) { return all.leave(me); }, now);
}

std::map<replica_id, std::uint64_t> group::unacknowledged() const {
  std::map<replica_id, std::uint64_t> found;
  const std::uint64_t own = with_.own.sealed();
  for (const replica_id who : detector_.others()) {
    const std::uint64_t known = with_.holders.of(who).acked;
    found[who] = own - std::min(own, known);
  }
  return found;
}

std::vector<replica_id> group::others() const {
  std::vector<replica_id> found;
  for (const auto& [who, member] : known().all()) {
    if ((member.here() || detector_.may_refute(who)) && member.profile.name != own_.name)
      found.push_back(who);
  }
  return found;
}

std::vector<hidden_members::voter> group::all_hidden() const {
  return hidden_.find(with_.objects.at(members_->key()).waiting, known(), with_.peers, with_.options.wire,
                      ticked_);
}

// A member that is gone must not vote until its time comes, which can take years. A restart sets all its
// deltas aside again, so that is no sign of life.
std::vector<hidden_members::voter> group::hidden() const {
  std::vector<hidden_members::voter> found;
  const std::uint64_t soon =
      with_.identity.wall() + static_cast<std::uint64_t>(own_.forget_after / std::chrono::milliseconds(1));
  for (const auto& each : all_hidden()) {
    if (ticked_ < started_ + return_time || each.stamp.milliseconds() <= soon ||
        each.heard > std::max(started_, ticked_ - own_.forget_after))
      found.push_back(each);
  }
  return found;
}

bool group::remembers_others() const { return known().by_name().size() > 1; }

bool group::misses_others() const {
  if (!returns_ && !voters().awaited.empty()) return true;
  const auto dead = [](const auto& each) {
    return each.second->second.status == membership::status::dead &&
           !membership::abstains(each.second->second);
  };
  // No failure detector watches a hidden member.
  const auto is_out_of_reach = [this](const hidden_members::voter& each) {
    const peer* const remote = with_.peers.find(each.id);
    return remote == nullptr || remote->closed;
  };
  return std::ranges::any_of(known().by_name(), dead) || !absent().unlisted().empty() ||
         std::ranges::any_of(all_hidden(), is_out_of_reach);
}

timestamp group::ago(duration time) const {
  const auto age =
      static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(time).count());
  const std::uint64_t wall = with_.identity.wall();
  return timestamp::from_milliseconds(wall - std::min(wall, age));
}

void group::forget(const std::string& name, instant now) {
  const auto all = known().by_name();
  const auto listed = all.find(name);
  const lost_peer* const contact = absent().find(name);
  if (name.empty() || (listed == all.end() && contact == nullptr))
    throw std::invalid_argument(
        fmt::format("cannot forget '{}': no member has this name. The status lists the members",
                    name.substr(0, membership::max_name_bytes)));
  const replica_id who = listed != all.end() ? listed->second->first : replica_id{with_.random() | 1};
  if (listed != all.end() && (listed->second->second.here() || detector_.may_refute(who)))
    throw std::invalid_argument(fmt::format(
        "cannot forget '{}': it is a current member. Stop it, and wait until it is believed to be dead",
        name));
  // The other nodes may remember it as a lost contact, too.
  const membership::profile last{name, contact != nullptr ? contact->endpoint : std::string(), {}, {}};
  update([&](auto& list, replica& me) { return list.declare_left(me, who, last); }, now);
}

void group::prune(bool alone, instant now) {
  const auto useless = pruning_.due(known(), ago(pruning::established_after));
  if (!useless || detector_.leaving()) return;
  const membership::member* const self = known().find(with_.identity.id());
  if (self != nullptr && std::min(self->incarnation, self->profile_time) <= useless->renew)
    update([&](auto& list, replica& me) { return list.announce(me, profile()); }, now);
  // The announcement of a new member must have time to arrive, or the horizon would pass it.
  const timestamp before = alone ? useless->last : ago(4 * own_.probe_timeout);
  if (std::min(before, known().below_live()) >= useless->enough)
    update([&](auto& list, replica& me) { return list.prune(me, before, ago(own_.forget_after)); }, now);
}

// Nothing has to look for a member that has left.
void group::drop_departed(const std::vector<replica_id>& changed, bool pruned, instant now) {
  bool some = pruned;
  for (const replica_id who : changed) {
    if (!has_left(who)) continue;
    some = true;
    if (peer* const remote = with_.peers.find(who); remote != nullptr && !remote->member)
      with_.peers.on_ended(*remote, now);
  }
  if (some) absent().drop_departed(pruned, ago(own_.forget_after / 2));
}

bool group::has_left(replica_id who) const {
  const membership::member* const member = known().find(who);
  return member != nullptr && member->status == membership::status::left;
}

bool group::has_just_left(replica_id who) const {
  return has_left(who) && known().find(who)->incarnation > ago(vanishing_timeouts * own_.probe_timeout);
}

void group::probe(replica_id who, instant now) {
  const membership::member* const member = known().find(who);
  if (member == nullptr || member->profile.endpoint.empty()) return;
  detector_.ask(known(), who);
  run_intents(now);
}

void group::receive(const wire::frame& frame, instant now) {
  const auto which = static_cast<membership::kind>(frame.kind - first_watch);
  // An earlier version probes again and again while it waits for copies.
  if (const peer* const from = with_.peers.find(frame.sender);
      from != nullptr && from->answers_inquiries != true)
    with_.durability.hurry();
  const membership::known_batches batches{with_.durability.saved(frame.sender), with_.rounds.short_hash()};
  detector_.receive(known(), which, frame.sender, frame.body, batches, with_.options.wire, now);
}

void group::on_hello(replica_id peer, const std::string& endpoint, instant now) {
  detector_.greeted(peer, endpoint, now);
}

void group::moved(instant now) {
  with_.rounds.introduce_until(now + introduction);
  detector_.moved(with_.options.endpoint, now);
}

void group::lost(const std::string& endpoint, instant now) { detector_.lost(known(), endpoint, now); }

void group::reconnect() { detector_.reconnect(known()); }

peer* group::restore_peer(replica_id sender, instant now) {
  const membership::member* const member = known().find(sender);
  if (!member || member->profile_time.value == 0 || member->status == membership::status::left)
    return nullptr;
  bool fresh = false;
  peer* const back = with_.peers.on_hello(sender, member->profile.endpoint, now, fresh);
  if (fresh) with_.rounds.wake(now);
  return back;
}

void group::tick(instant now) {
  ticked_ = now;
  all_hidden();  // notes their frames, which the table of peers may forget
  electorate_.tick(now);
  detector_.tick(known(), now);
  reunion_.tick(known(), with_.out, with_.options.endpoint, now);
  run_intents(now);
}

instant group::next() const {
  const bool due = !changed_.empty() || detector_.has_intents() || known().horizon() != horizon_ ||
                   abstains_ != abstains();
  return due ? instant{0} : std::min(detector_.next(), reunion_.next());
}

void group::run_intents(instant now) {
  if (std::exchange(abstains_, abstains()) != abstains())
    update([&](auto& all, replica& me) { return all.retag(me, with_own_tags(own_.tags)); }, now);
  for (;;) {
    const bool pruned = std::exchange(horizon_, known().horizon()) != known().horizon();
    if (pruned) detector_.sweep(known(), now);
    std::vector<replica_id> changed = std::exchange(changed_, {});
    std::ranges::sort(changed);
    changed.erase(std::unique(changed.begin(), changed.end()), changed.end());
    // Live members come first. A restarted process then explains the death of the one before it.
    const auto is_here = [this](replica_id who) {
      const membership::member* const member = known().find(who);
      return member && member->here();
    };
    std::stable_partition(changed.begin(), changed.end(), is_here);
    for (const replica_id who : changed) detector_.observe(known(), who, now);
    const std::vector<membership::intent> wanted = detector_.take(now);
    for (const membership::intent& each : wanted) carry_out(each, now);
    for (const replica_id who : changed) {
      if (pruning_.is_revived(known(), who))
        update([who](auto& list, replica& me) { return list.declare_left(me, who, {}); }, now);
      pruning_.observe(known(), who, ago(pruning::established_after));
      mark_job(who);
    }
    if (pruned) pruning_.sweep(known());
    drop_departed(changed, pruned, now);
    if (wanted.empty() && changed_.empty()) return;
  }
}

// A member need not have said hello.
void group::mark_job(replica_id who) {
  const membership::member* const listed = known().find(who);
  if (peer* const remote = with_.peers.find(who); remote != nullptr && listed != nullptr)
    remote->is_job |= membership::abstains(*listed);
}

void group::carry_out(const membership::intent& wanted, instant now) {
  using membership::action;
  const replica_id who = wanted.who;
  switch (wanted.action) {
    case action::announce:
      update([&](auto& all, replica& me) { return all.announce(me, profile()); }, now);
      break;
    case action::refute:
      update([](auto& all, replica& me) { return all.refute(me); }, now);
      break;
    case action::accuse:
      update([who](auto& all, replica& me) { return all.accuse(me, who); }, now);
      break;
    case action::declare_dead:
      update([who](auto& all, replica& me) { return all.declare_dead(me, who); }, now);
      break;
    case action::forget:
      update([this](auto& all, replica& me) { return all.forget(me, ago(own_.forget_after)); }, now);
      break;
    case action::send:
      with_.out.send(wanted.text, static_cast<kind>(first_watch + static_cast<std::uint8_t>(wanted.kind)),
                     wanted.body);
      break;
    case action::greet:
      with_.out.send(wanted.text, hello{with_.options.endpoint, false});
      break;
    case action::link:
      with_.peers.link(who, wanted.text, own_.max_peers, now);
      mark_job(who);
      break;
    case action::unlink: {
      const peer* const remote = with_.peers.find(who);
      failure_ = remote != nullptr ? remote->failure : std::string();
      with_.peers.unlink(who, now);
      break;
    }
    case action::compare:
      with_.holders.on_ack(who, wanted.batches.of_asker);
      with_.rounds.compare(who, wanted.batches.vector_hash, now);
      break;
    case action::report:
      report(wanted, now);
  }
}

void group::report(const membership::intent& wanted, instant now) {
  using membership::change;
  if (wanted.change == change::refused) {
    const membership::member* const member = known().find(wanted.who);
    return with_.events.add(event_kind::member_refused, wanted.who,
                            member ? member->profile.name : std::string(), wanted.text);
  }
  const bool lost = wanted.change == change::died && !wanted.replaced;  // a restart is no cause for alarm
  const membership::member* const member = known().find(wanted.who);
  const bool lost_voter = lost && wanted.had_vote;
  if (lost_voter && (member == nullptr || member->incarnation == timestamp()))
    electorate_.on_vanished(wanted.text, now + vanishing_timeouts * own_.probe_timeout);
  // Hellos cannot reach a member that only dials out, and one that abstains finds back through its seeds.
  if (lost_voter) with_.contacts.lost(wanted.text, wanted.endpoint);
  if (wanted.change == change::joined) with_.contacts.found(wanted.text, wanted.endpoint);
  std::string text = lost ? "it does not answer: it is believed to be dead" : "";
  if (lost && !failure_.empty()) text += fmt::format(". Tried {}: {}", wanted.endpoint, failure_);
  with_.events.add(event_of(wanted.change), wanted.who, wanted.text, std::move(text));
}

}  // namespace hearsay::gossip
