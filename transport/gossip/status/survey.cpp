// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/status/survey.hpp"

#include <algorithm>
#include <chrono>

#include <hearsay/version.hpp>

#include "transport/gossip/peers/hello_bits.hpp"
#include "transport/gossip/peers/own_keeper.hpp"
#include "transport/membership/votes.hpp"

namespace hearsay::gossip {
namespace {

// Several programs may ask for the status at once.
constexpr duration question_pause = std::chrono::milliseconds(100);
constexpr duration latest_answer = std::chrono::milliseconds(500);  // beyond it, an earlier question was lost
constexpr std::uint64_t longest_offset_ms = std::uint64_t{100} * 365 * 24 * 3'600'000;  // fits a `duration`

duration limited_offset(std::uint64_t ms) {
  return std::chrono::milliseconds(std::min(ms, longest_offset_ms));
}

}  // namespace

const survey::record& survey::of(replica_id who) const {
  static const auto& unknown = *new record();
  const auto found = records_.find(who);
  return found == records_.end() ? unknown : found->second;
}

survey::record& survey::record_for(replica_id who) {
  const std::size_t known = with_.peers.known() + (with_.group ? with_.group->known().all().size() : 0);
  if (records_.size() > 2 * known) {
    std::erase_if(records_, [this](const auto& each) {
      return with_.peers.find(each.first) == nullptr &&
             (!with_.group || with_.group->known().find(each.first) == nullptr);
    });
  }
  return records_[who];
}

void survey::ask(instant now) {
  ask(now - question_pause, /*voters_first=*/false, now);
  greet_other_machines(membership::max_hubs, now);
}

// A new process of a shared folder has only its keeper as a peer, which says nothing about copies or clocks,
// and may lack updates.
void survey::greet_other_machines(std::size_t most_peers, instant now) {
  if (!role_rules(with_.options).has_keeper || !with_.group) return;
  std::vector<std::pair<instant, replica_id>> others;
  for (const replica_id who : with_.group->others()) {
    if (with_.peers.find(who) == nullptr && membership::has_vote(*with_.group->known().find(who)))
      others.emplace_back(of(who).asked.value_or(instant::min()), who);
  }
  std::ranges::sort(others);
  greeted_.clear();
  for (const auto& [last, who] : others) {
    if (with_.peers.known() + greeted_.size() >= most_peers) break;
    record_for(who).asked = now;
    greeted_.push_back(who);
    with_.out.send(with_.group->known().find(who)->profile.endpoint, hello{with_.options.endpoint});
  }
}

void survey::ask(instant asked_before, bool voters_first, instant now) {
  std::vector<std::pair<instant, const peer*>> due;
  for (const auto& [endpoint, each] : with_.peers.all()) {
    const instant last = of(each.id).asked.value_or(instant::min());
    if (each.id != replica_id{} && last <= asked_before) due.emplace_back(last, &each);
  }
  if (due.empty()) return;
  std::ranges::stable_sort(due, {}, [](const auto& each) { return each.first; });
  if (voters_first && with_.group) {
    std::stable_partition(due.begin(), due.end(),
                          [this](const auto& each) { return may_vote(each.second->id); });
  }
  due.resize(std::min(due.size(), most_asked));
  last_asked_.clear();
  for (const auto& [last, remote] : due) ask(*remote, now);
}

void survey::ask(const peer& remote, instant now) {
  record& known = record_for(remote.id);
  known.asked = now;
  known.awaited = known.awaited.value_or(now);
  if (std::ranges::count(last_asked_, remote.id) == 0) last_asked_.push_back(remote.id);
  with_.out.ask_status(remote.endpoint, with_.identity.wall());
  with_.rounds.ask_vector(remote, now);
}

bool survey::awaits_answers() const {
  return !greeted_.empty() || std::ranges::any_of(last_asked_, [this](replica_id who) {
    const record& known = of(who);
    return with_.peers.find(who) != nullptr && (known.awaited || known.shown < known.asked);
  });
}

std::vector<replica_id> survey::ask_voters(instant now) {
  last_asked_.clear(), greeted_.clear();
  ask(now, /*voters_first=*/true, now);
  greet_other_machines(most_asked, now);  // a majority may do without any few of them
  std::vector<replica_id> all = last_asked_;
  all.insert(all.end(), greeted_.begin(), greeted_.end());
  return all;
}

bool survey::may_vote(replica_id who) const {
  const membership::member* const listed = with_.group->known().find(who);
  return listed == nullptr || membership::has_vote(*listed);
}

// Machines with new disks form a cluster of their own while the seed with the old data is down.
std::set<std::string> survey::missed_nodes(instant now) const {
  std::set<std::string> names, endpoints;
  std::set<replica_id> ids;
  if (with_.group) {
    for (const auto& [who, member] : with_.group->known().all())
      endpoints.insert(member.profile.endpoint), ids.insert(who);
    for (const auto& each : with_.group->absent().unlisted())
      names.insert(each.name), endpoints.insert(each.endpoint);
  }
  for (std::string& seed : with_.seeds.down(endpoints, ids, now)) names.insert(std::move(seed));
  const replica_id judge = with_.dead.silent_judge(now);
  if (const membership::member* const listed = with_.group ? with_.group->known().find(judge) : nullptr) {
    if (listed->status != membership::status::left) names.insert(listed->profile.name);
  } else if (const peer* const remote = with_.peers.find(judge)) {
    names.insert(remote->endpoint);
  }
  return names;
}

bool survey::has_expired_early(instant now) const {
  const bool by_most = with_.holders.has_expired_early(now);
  return std::ranges::any_of(last_asked_, [&](replica_id who) {
    const record& known = of(who);
    const peer* const remote = with_.peers.find(who);
    if (remote == nullptr || known.awaited || !known.clock_offset) return false;
    // The copy for the export of a shared folder may know no other clock than that of its keeper.
    if (is_own_keeper(with_.options, remote)) return known.has_expired_early;
    // After a sleep of this machine, all earlier readings seem to be behind. So it takes a new one.
    const auto offset = static_cast<std::uint64_t>(*known.clock_offset / std::chrono::milliseconds(1));
    return by_most && with_.peers.is_ahead(with_.holders.expired_until(), with_.identity.wall() + offset);
  });
}

const char* survey::doubt() const {
  if (awaits_answers()) return "a peer does not answer";
  const auto is_older = [this](replica_id who) {
    return with_.peers.find(who) != nullptr && of(who).release < 5'000;
  };
  return std::ranges::any_of(last_asked_, is_older) ? "a peer is older than version 0.5" : nullptr;
}

hello survey::on_hello(const peer& from, const hello& body, instant now) {
  hello answer{.endpoint = with_.options.endpoint, .answer = true};
  const std::uint64_t wall = with_.identity.wall();
  if (!body.answer && (body.abilities & hello::asks_status) != 0) {
    // A gap in the list of members can last as long as some clock was ahead, and concerns no data.
    const auto is_of_members = [](const auto& each) {
      return each.first.name.starts_with(reserved_names) && each.first.name != key_list_name;
    };
    answer.abilities = (with_.catching_up.is_ready(now) ? hello::is_ready : 0) |
                       (with_.durability.failure().empty() ? 0 : hello::cannot_save) |
                       (std::ranges::all_of(with_.gaps.all(), is_of_members) ? 0 : hello::is_incomplete);
    if (with_.holders.has_expired_early(now))
      answer.abilities |= hello::is_incomplete | hello::has_expired_early;
    if (with_.dead.withholds_from(from.id, now)) answer.abilities |= hello::is_incomplete;
    if (with_.dead.has_judge(now)) answer.abilities |= hello_bits::awaits_judge;
    if (!with_.seeds.none() && with_.catching_up.expects_data(with_.objects))
      answer.abilities |= hello_bits::expects_data;
    if (!missed_nodes(now).empty()) answer.abilities |= hello_bits::misses_nodes;
    if (with_.durability.is_behind(with_.versions.entries(), now)) answer.abilities |= hello_bits::is_saving;
    answer.asked_at = body.asked_at;
    answer.time = wall;
    answer.release =
        HEARSAY_VERSION_MAJOR * 1'000'000 + HEARSAY_VERSION_MINOR * 1'000 + HEARSAY_VERSION_PATCH;
  }
  if (std::erase(greeted_, from.id) != 0) return ask(from, now), answer;
  const auto found = body.answer ? records_.find(from.id) : records_.end();
  if (found == records_.end() || !found->second.asked) return answer;
  record& known = found->second;
  if (known.awaited) known.trip = std::min<duration>(now - *known.awaited, latest_answer);
  if (body.release == 0) {
    // An earlier version says nothing about itself.
    if (known.release == 0 && !standing::in(body.abilities).told) known.awaited.reset();
    return answer;
  }
  known.awaited.reset();
  known.release = body.release;
  known.cannot_save = (body.abilities & hello::cannot_save) != 0;
  known.incomplete = (body.abilities & hello::is_incomplete) != 0;
  known.has_expired_early = (body.abilities & hello::has_expired_early) != 0;
  known.misses_nodes = (body.abilities & hello_bits::misses_nodes) != 0;
  known.awaits_judge = (body.abilities & hello_bits::awaits_judge) != 0;
  known.expects_data = (body.abilities & hello_bits::expects_data) != 0;
  known.is_saving = (body.abilities & hello_bits::is_saving) != 0;
  // The peer has read its clock between the question and now, so a delay never looks like a wrong clock.
  known.clock_offset = body.time > wall            ? limited_offset(body.time - wall)
                       : body.time < body.asked_at ? -limited_offset(body.asked_at - body.time)
                                                   : duration{0};
  return answer;
}

void survey::on_vector(const peer& from, std::span<const version_vector::entry> theirs) {
  const instant now = from.last_heard;
  // A peer lists no origin that it has folded. Versions before 0.4 drop origins without a fold.
  const bool may_omit = from.handles_churn == false || std::ranges::any_of(theirs, [this](const auto& each) {
                          return each.is_fold() && with_.origins.reached(each.origin) == 0;
                        });
  record& known = record_for(from.id);
  instant oldest = now;
  bool beyond_log = false;
  for (const auto& [origin, sequence] : theirs) {
    if (sequence >= with_.versions.at(origin)) continue;
    if (sequence == 0 && may_omit && origin != with_.identity.id()) continue;
    const std::uint64_t floor = with_.log.floor(origin);
    const auto made = with_.log.time_of(origin, std::max(sequence, floor) + 1);
    oldest = std::min(oldest, made.value_or(now));
    beyond_log |= sequence < floor || !made;
  }
  // Nobody knows the age of batches that have left the log. The peer has lacked them since it fell behind.
  if (beyond_log && known.lacked_beyond_log) oldest = std::min(oldest, *known.shown - known.lag);
  known.lacked_beyond_log = beyond_log;
  known.shown = now;
  known.lag = now - oldest;
  // Only its source is known to have what a copy in progress has brought.
  const bool may_lack_copy = with_.copied.is_half_done() && with_.comparison.partner() != from.id;
  if (!beyond_log && !may_lack_copy) known.complete_until = std::min(oldest, with_.own.first_unconfirmed());
}

}  // namespace hearsay::gossip
