// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/status/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "transport/gossip/peers/own_keeper.hpp"
#include "transport/gossip/status/lag.hpp"
#include "transport/membership/votes.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration answer_time = std::chrono::milliseconds(200);  // a more recent question may be on its way
constexpr duration on_their_way = std::chrono::seconds(1);
constexpr duration time_to_die = std::chrono::seconds(10);  // from the last answer of a member, at most

std::int64_t whole_seconds(duration time) { return std::chrono::round<std::chrono::seconds>(time).count(); }

std::string version_of(const survey::record& known, const peer* remote) {
  if (const std::uint32_t number = known.release; number != 0)
    return fmt::format("{}.{}.{}", number / 1'000'000, number / 1'000 % 1'000, number % 1'000);
  if (remote == nullptr || remote->answers_inquiries != false) return {};
  return remote->takes_fragments == true ? "0.3" : "0.2";
}

// The list of members holds the announcements of a fast clock back, and a node that copies the list inherits
// that as a gap. Nobody can mend this but by correcting the clock, which is a problem of its own until then.
bool is_about_held_announcements(const diagnosis& found, const reported_parts& node) {
  const bool is_inherited =
      found.kind == problem_kind::object_incomplete && found.text == to_string(gap_cause::inherited);
  return found.name == node.members_name && (is_inherited || found.kind == problem_kind::updates_set_aside);
}

/// Builds the list of members, and finds their problems.
class member_report {
 public:
  member_report(const reported_parts& node, engine_status& to, instant now)
      : node_(node), to_(to), now_(now) {
    const std::uint64_t wall = node.identity.wall();
    for (const lost_peer& each : node.contacts.all_lost()) {
      if (!each.name.empty())
        lost_[each.name] = {each.endpoint, std::chrono::milliseconds(wall - std::min(wall, each.since))};
    }
  }

  void add_peers() {
    for (const auto& [endpoint, each] : node_.peers.all()) {
      if (each.id != replica_id{})
        add(each.id,
            {endpoint, endpoint, each.unanswered > 1 || !each.failure.empty() ? "suspect" : "alive"});
    }
  }

  void add_members(const membership::members& members) {
    const membership::detector& detector = node_.group->detector();
    const auto latest = members.by_name();
    for (const auto& [who, member] : members.all()) {
      const auto newest = latest.find(member.profile.name);
      if (newest == latest.end() || who == node_.identity.id() || member.status == membership::status::left)
        continue;
      // An earlier process counts only while it keeps a later one with its name out.
      if (newest->second->first == who ? !member.here() && member.profile.name == node_.options.members->name
                                       : !member.here() || !detector.refused(members, newest->second->first))
        continue;
      std::string state(to_string(member.status));
      if (member.here() && detector.unwatched(who)) state = "suspect";
      if (member.here() && detector.refused(members, who)) state = "refused";
      add(who, {member.profile.name, member.profile.endpoint, std::move(state), member.is_leaf()});
    }
    // After a day, only the contacts remember a dead member.
    for (const auto& [name, each] : lost_) {
      if (!latest.contains(name) && name != node_.options.members->name)
        add({}, {name, each.endpoint, "dead"});
    }
    add_unlisted_peers(members);
    std::ranges::stable_sort(to_.members, {}, &member_status::name);
    add_departures(members);
    for (const std::string& name : node_.group->voters().awaited)
      tell(problem_kind::member_dead, name,
           "it has not returned since its shutdown, and counts in majorities");
  }

  /// This node blames its own clock only if most machines differ from it in the same direction.
  void judge_clocks() {
    const duration allowed = node_.options.max_clock_lead / 2;
    std::vector<const member_status*> ahead, behind;
    const bool has_machines = node_.peers.other_machines() >= 2;  // see `clock_watch`
    const auto counts = [&](const member_status* each) {
      return !has_machines || !jobs_.contains(each->name);
    };
    std::ptrdiff_t measured = 0;
    for (const member_status& each : to_.members) {
      if (each.state != "alive" || !each.clock_offset) continue;
      measured += counts(&each) ? 1 : 0;
      if (std::chrono::abs(*each.clock_offset) > allowed)
        (*each.clock_offset > duration{0} ? ahead : behind).push_back(&each);
    }
    for (const auto* const some : {&ahead, &behind}) {
      const auto seconds = [](const member_status* of) {
        return whole_seconds(std::chrono::abs(*of->clock_offset));
      };
      if (const auto count = std::ranges::count_if(*some, counts); count > 1 && 2 * count > measured) {
        tell(problem_kind::own_clock, {},
             fmt::format("it is {} s {} the clocks of {} members", seconds(some->front()),
                         some == &ahead ? "behind" : "ahead of", some->size()));
        continue;
      }
      for (const member_status* const each : *some) {
        tell(problem_kind::member_clock, each->name,
             fmt::format("its clock is {} s {} this node's", seconds(each),
                         some == &ahead ? "ahead of" : "behind"));
      }
    }
  }

  /// Some live member has all updates from before this time.
  instant shared_until() const { return shared_until_; }

 private:
  struct lost_member {
    std::string endpoint;
    duration dead_for;
  };

  void tell(problem_kind kind, std::string name, std::string text) {
    const auto about = kind == problem_kind::own_clock ? problem::subject::clock : problem::subject::member;
    to_.add({{about, std::move(name), std::move(text)}, kind});
  }

  // The list of members sets the announcement of a process aside if its clock is far ahead.
  void add_unlisted_peers(const membership::members& members) {
    for (const auto& [endpoint, each] : node_.peers.all()) {
      if (members.find(each.id) == nullptr && each.unanswered == 0 && !each.closed &&
          node_.survey.of(each.id).clock_offset > node_.options.max_clock_lead / 2)
        add(each.id, {endpoint, endpoint, "alive"});
    }
  }

  void add_departures(const membership::members& members) {
    const std::uint64_t wall = node_.identity.wall();
    for (const auto& [name, found] : members.by_name()) {
      const membership::member& member = found->second;
      const duration ago =
          std::chrono::milliseconds(wall - std::min(wall, member.incarnation.milliseconds()));
      if (member.status == membership::status::left && !member.is_leaf() && ago < std::chrono::hours(1))
        to_.left.push_back({member.profile.name, ago});
    }
    std::ranges::stable_sort(to_.left, {}, &departed_member::ago);
    to_.left.resize(std::min(to_.left.size(), engine_status::most_listed));
  }

  // The list of members learns only after seconds that one is silent, or that an empty node has its place.
  bool may_have_ended(replica_id who, const std::string& endpoint) const {
    const peer* const there = node_.peers.at(endpoint);
    if (there == nullptr || there->id == replica_id{}) return false;
    const survey::record& known = node_.survey.of(who);
    const duration patience = std::max({answer_time, 2 * there->rtt, 2 * known.trip});
    return there->id != who || now_ - known.awaited.value_or(now_) >= patience;
  }

  void add(replica_id who, member_status row) {
    const survey::record& known = node_.survey.of(who);
    const peer* const remote = node_.peers.find(who);
    row.version = version_of(known, remote);
    const membership::member* const listed = node_.group ? node_.group->known().find(who) : nullptr;
    // The list lacks a job whose clock is far ahead.
    const bool is_job =
        listed != nullptr ? membership::abstains(*listed) : remote != nullptr && remote->is_job;
    if (is_job) jobs_.insert(row.name);
    row.clock_offset = known.clock_offset;
    if (known.shown) row.lag = known.lag;
    if (row.state == "alive") {
      const bool is_elsewhere = !is_job && !is_own_keeper(node_.options, remote);
      const bool keeps_what_it_shows = !known.cannot_save && !known.incomplete && !known.is_saving;
      if (is_elsewhere && keeps_what_it_shows && !may_have_ended(who, row.endpoint))
        shared_until_ = std::max(shared_until_, known.complete_until);
      if (known.cannot_save) tell(problem_kind::member_behind, row.name, "it cannot save updates");
      if (!known.cannot_save && known.lag >= long_lag) to_.add(long_lag_of(row.name, known.lag));
    } else {
      const auto lost = lost_.find(row.name);
      const duration dead_for = lost == lost_.end() ? duration{0} : lost->second.dead_for;
      // In a large cluster, a member may have shown its vector long before it fell silent.
      const duration longest = row.leaf ? duration::max() : dead_for + time_to_die;
      if (known.shown) row.lag = known.lag + std::min(now_ - *known.shown, longest);
      if (!known.shown && lost != lost_.end()) row.lag = dead_for;
      // Devices and jobs come and go, and no majority waits for them.
      if (row.state == "dead" && !row.leaf && !is_job)
        tell(problem_kind::member_dead, row.name, fmt::format("it does not answer at {}", row.endpoint));
    }
    to_.members.push_back(std::move(row));
  }

  const reported_parts& node_;
  engine_status& to_;
  const instant now_;
  std::map<std::string, lost_member> lost_;
  std::set<std::string> jobs_;
  instant shared_until_ = instant::min();
};

}  // namespace

engine_status status_of(const reported_parts& node, const membership::members& members, instant now) {
  engine_status all{.ready = node.catching_up.is_ready(now)};
  for (diagnosis& each : health_of(node, members, now)) {
    if (!is_about_held_announcements(each, node)) all.add(std::move(each));
  }
  member_report others(node, all, now);
  node.group ? others.add_members(members) : others.add_peers();
  others.judge_clocks();
  const instant shared = others.shared_until();
  // What a new process has just loaded or copied can be of any age.
  const instant recent = std::max(now - on_their_way, node.catching_up.joined_at());
  node.usage.report(all, shared > recent ? instant::max() : shared, now);
  return all;
}

}  // namespace hearsay::gossip
