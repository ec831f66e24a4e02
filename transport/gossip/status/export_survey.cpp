// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/status/export_survey.hpp"

#include <algorithm>
#include <utility>

#include "transport/gossip/peers/own_keeper.hpp"
#include "transport/membership/votes.hpp"

namespace hearsay::gossip {

void export_survey::begin(instant now) {
  goals_.clear(), greeted_.clear();
  for (const replica_id who : with_.survey.ask_voters(now)) {
    goals_[who];
    if (with_.peers.find(who) == nullptr) greeted_.insert(who);
  }
  asked_ = repeated_ = now;
  keeper_ = {};
}

void export_survey::on_vector(replica_id who, std::span<const version_vector::entry> theirs) {
  const auto found = goals_.find(who);
  // A vector that comes before the answer to the hello may have waited while this process was stopped.
  if (found == goals_.end() || with_.survey.of(who).awaited) return;
  const survey::record& said = with_.survey.of(who);
  const bool is_asked =
      keeper_.is_asked && !keeper_.is_answered && is_own_keeper(with_.options, with_.peers.find(who));
  const bool is_last = is_asked && !said.awaits_judge && !said.expects_data;
  if (is_asked && said.awaits_judge) ++keeper_.steps;        // its own wait ends without progress
  if (is_asked && !is_last) keeper_.until = instant::max();  // silence is no answer any more, nor is its end
  keeper_.is_answered |= is_last;
  if (!is_last && found->second && !found->second->is_outdated_by(theirs)) return;
  std::vector<version_vector::entry>& lacking = found->second.emplace(theirs).lacking;
  // A peer that has yet to hear of a fold lists origins that this node may have forgotten.
  const auto is_unlisted = [&](const auto& fold) { return std::ranges::count(theirs, fold) == 0; };
  if (!theirs.empty() && std::ranges::any_of(with_.versions.folds(), is_unlisted))
    std::erase_if(lacking, [this](const auto& each) { return with_.versions.at(each.origin) == 0; });
}

const peer* export_survey::server() const {
  return with_.peers.latest([](const peer& each) { return each.attached == role::server; });
}

// An export can begin right after the start of its node. Returns true if more peers are likely to come.
bool export_survey::ask_latecomers(instant now) {
  const auto add = [&](replica_id who) {
    const peer* const remote = with_.peers.find(who);
    if (remote == nullptr || !goals_.try_emplace(who).second) return false;
    with_.survey.ask(*remote, now);
    asked_ = now;
    return true;
  };
  const auto is_peer = [this](replica_id who) { return with_.peers.find(who) != nullptr; };
  if (std::erase_if(greeted_, is_peer) != 0 && now < asked_ + greeting_patience)
    asked_ = now;  // they are asked only now
  if (server() != nullptr && role_rules(with_.options).relies_on_server) return add(server()->id);
  const seed_census seeds = with_.seeds.census(now);
  for (const replica_id who : seeds.peers) add(who);
  if (with_.group) {
    auto voters = static_cast<std::size_t>(std::ranges::count_if(
        goals_, [this](const auto& each) { return with_.survey.may_vote(each.first); }));
    for (const replica_id who : with_.group->others()) {
      if (voters < survey::most_asked && with_.survey.may_vote(who) && add(who)) ++voters;
    }
    if (with_.group->next() == instant{0}) return true;  // new members become peers with the next tick
  }
  return seeds.pending && now < asked_ + patience;
}

// A frame may be lost, or a vector may have overtaken the answer to the hello; see `on_vector`.
void export_survey::repeat_questions(instant now) {
  if (now < repeated_ + repeat_pause || now >= asked_ + patience) return;
  repeated_ = now;
  for (const auto& [who, answer] : goals_) {
    const peer* const remote = answer ? nullptr : with_.peers.find(who);
    if (remote != nullptr)
      with_.survey.of(who).awaited ? with_.survey.ask(*remote, now) : with_.rounds.ask_vector(*remote, now);
  }
}

std::optional<std::uint64_t> export_survey::missing_batches(instant now) {
  repeat_questions(now);
  std::optional<std::uint64_t> missing;
  if (ask_latecomers(now)) missing = 0;
  for (const auto& [who, answer] : goals_) {
    if (!answer) {
      if (now < asked_ + (greeted_.contains(who) ? greeting_patience : patience))
        missing = missing.value_or(0);
      continue;
    }
    for (const auto& [origin, sequence] : answer->lacking) {
      if (const auto here = with_.origins.reached(origin); here < sequence)
        missing = missing.value_or(0) + (sequence - here);
    }
  }
  return missing;
}

// The copy for the export of a shared folder has what its keeper has. Only the keeper knows whether that
// lacks the data of its seeds, or has dead entries. It may have learned the latter from the same batches.
bool export_survey::awaits_keeper(instant now) {
  const peer* const keeper =
      with_.peers.latest([this](const peer& each) { return is_own_keeper(with_.options, &each); });
  if (keeper_.is_answered) return false;
  if (keeper != nullptr && (!keeper_.is_asked || now >= repeated_ + repeat_pause)) {
    if (!std::exchange(keeper_.is_asked, true)) keeper_.until = now + patience;
    repeated_ = now;
    with_.survey.ask(*keeper, now);
  }
  return now < keeper_.until;
}

std::optional<export_wait::fetch> export_survey::progress(instant now) {
  const bool is_first = with_.catching_up.expects_data(with_.objects);
  const auto missing = missing_batches(now);
  if (!is_first && !missing && !with_.dead.has_judge(now) && !awaits_keeper(now)) return std::nullopt;
  // The parts of a large update count, too. Whole batches count only if the export needs them.
  std::uint64_t count = (is_first ? 0 : missing.value_or(0)) + with_.fragments.arriving_bytes() +
                        with_.dead.steps() + keeper_.steps;
  for (const auto& [origin, sequence] : with_.origins.received()) {
    if (origin != with_.identity.id()) count += sequence - (is_first ? 0 : with_.origins.merged(origin));
  }
  return export_wait::fetch{count, is_first};
}

// A majority of answers is not enough: one of them may come from a machine that has got a new disk since it
// has confirmed a write.
std::set<std::string> export_survey::silent_members() const {
  const voter_count listed = with_.group->voters();
  std::set<std::string> names(listed.awaited.begin(), listed.awaited.end());
  names.insert(listed.paused.begin(), listed.paused.end());
  // In a large cluster, most members are not asked.
  const auto is_silent = [this](replica_id who, bool seems_alive) {
    const auto asked = goals_.find(who);
    return asked != goals_.end() ? !asked->second : !seems_alive;
  };
  for (const auto& [name, newest] : with_.group->known().by_name()) {
    const auto& [who, member] = *newest;
    // A leaf has no vote, but its disk can have confirmed a write.
    if (!membership::abstains(member) && member.status != membership::status::left &&
        is_silent(who, member.here()))
      names.emplace(name);
  }
  for (const hidden_members::voter& each : with_.group->hidden()) {
    // The list may still have its predecessor.
    is_silent(each.id, false) ? void(names.insert(each.name)) : void(names.erase(each.name));
  }
  names.erase(with_.options.members->name);
  return names;
}

std::set<std::string> export_survey::silent_nodes(instant now) const {
  if (role_rules(with_.options).relies_on_server) {
    const auto asked = server() != nullptr ? goals_.find(server()->id) : goals_.end();
    if (asked != goals_.end() && asked->second) return {};
    return {"the server"};
  }
  std::set<std::string> names = with_.survey.missed_nodes(now);
  if (!with_.group) {
    for (const replica_id who : with_.seeds.nodes()) {
      if (goals_.contains(who) && !goals_.at(who)) names.insert(with_.peers.find(who)->endpoint);
    }
    return names;
  }
  // A new node, such as the copy of a shared folder, knows neither the seeds nor the past of its peers.
  for (const auto& [who, answer] : goals_) {
    const membership::member* const listed = with_.group->known().find(who);
    if (names.empty() && answer && with_.survey.of(who).misses_nodes && listed != nullptr &&
        (membership::has_vote(*listed) || is_own_keeper(with_.options, with_.peers.find(who))))
      names.insert("a seed or a dead member of " + listed->profile.name);
  }
  names.merge(silent_members());
  return names;
}

}  // namespace hearsay::gossip
