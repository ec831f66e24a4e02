// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/delivery.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <iterator>
#include <set>
#include <utility>

#include "transport/gossip/roles/rules.hpp"
#include "transport/membership/votes.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration delivery_pause = std::chrono::milliseconds(25);  // the longest between two looks at a wait

bool is_over(const copy_count& wait) { return wait.enough || !wait.discarded.empty(); }

}  // namespace

delivery::wait delivery::begin(instant now) {
  if (!closed_) {
    with_.own.flush(now);
    with_.durability.publish(now);
    next_ = now;
  }
  return {.begun = now, .touches = with_.flushes.touches(), .repeats = with_.written.repeats};
}

mark delivery::received() const {
  mark all{};
  for (const auto& [origin, sequence] : with_.versions.entries())
    all.batches.push_back({origin, with_.gaps.complete_up_to(origin, sequence)});
  return all;
}

delivery::last_wait delivery::begin_last(duration patience, duration limit, instant now) {
  with_.holders.forget_plans();
  return {begin(now), received(), now, patience, now + limit};
}

// Returns false while the updates are in no batch yet.
bool delivery::take_mark(wait& of) {
  // Peers drop the batches from before an erasure. The writes that outlive it are in later ones.
  const bool repeated = std::exchange(of.repeats, with_.written.repeats) != with_.written.repeats;
  // If no peer has taken its tickets, a process writes their last receipts after its last updates.
  const bool bequeathed = std::exchange(of.bequeathing, with_.succession.is_ending()) && !of.bequeathing;
  if (repeated || (bequeathed && of.own && of.own->writes != with_.written.number)) {
    of.own.reset();
    of.touches = with_.flushes.touches();
  }
  if (!of.own && with_.flushes.has_flushed(of.touches))
    of.own = {with_.own.last_batches(), with_.written.number};
  return of.own.has_value();
}

bool delivery::is_saved(const mark& updates) const {
  return std::ranges::all_of(updates.batches, [this](const version_vector::entry& each) {
    if (with_.durability.stored(each.origin) >= each.sequence) return true;
    // During a long wait, this node may have folded the origin, and forgotten it.
    return with_.holders.is_folded(each) && with_.durability.has_stored(with_.versions.folds());
  });
}

bool delivery::all_kept(const mark& relayed, const std::vector<replica_id>& by) const {
  return std::ranges::all_of(relayed.batches, [&](const version_vector::entry& each) {
    return std::ranges::any_of(by, [&](replica_id who) { return with_.holders.keeps(who, each); });
  });
}

bool delivery::stays() const {
  return role_rules(with_.options).counts_as_copy && !leave_ && (!stop_ || with_.options.storage);
}

std::shared_ptr<const copy_count> delivery::sync(const sync_terms& terms, instant now) {
  auto result = std::make_shared<copy_count>();
  sync_wait made{begin(now), terms, result};
  if (terms.reports_discards) made.start = with_.discards.start_wait();
  count_copies(made, *result, now);
  wanted_.clear();  // `tick` asks, after the rounds have sent the batches
  if (!is_over(*result) && !closed_) syncs_.push_back(std::move(made));
  return result;
}

bool delivery::knows_members() const {
  return with_.joining.done() || (with_.peers.known() == 0 && !with_.seeds.may_answer());
}

// The peers that say that they are members, but whose announcements wait for their time. That of a seed may
// also be on its way.
std::vector<replica_id> delivery::unlisted_members() const {
  auto candidates = with_.seeds.nodes();
  for (const auto& each : with_.group->hidden()) candidates.insert(each.id);
  std::vector<replica_id> found;
  for (const replica_id who : candidates) {
    const peer* const each = with_.peers.find(who);
    if (each == nullptr || each->closed || with_.group->known().find(who) != nullptr) continue;
    const standing said = with_.standings.of(*each).value_or(standing());
    if (said.is_member && !said.abstains) found.push_back(who);
  }
  return found;
}

// True if the list of members may be empty only because the clock of this node is behind those of the others.
bool delivery::is_blind() const {
  return with_.postponed.waits_for_time(/*reserved=*/true) && with_.group->others().empty() &&
         (with_.seeds.has_others() || !with_.group->hidden().empty());
}

std::vector<replica_id> delivery::other_members() const {
  return is_blind() ? unlisted_members() : with_.group->others();
}

bool delivery::has_vote() const {
  return !with_.group->detector().is_leaf() && !with_.standings.own().abstains;
}

// True for a member whose copy counts neither in a majority nor for `leave`.
bool delivery::is_transient(replica_id who) const {
  const standing& said = with_.holders.of(who).said;
  const membership::member* const listed = with_.group->known().find(who);
  if (said.abstains || (listed != nullptr && membership::abstains(*listed))) return true;
  if (!said.told || said.has_disk) return false;
  // It would abstain if it reached the same seeds. Two jobs that have only found each other are no cluster.
  return with_.standings.own().abstains || (said.adrift && !with_.seeds.nodes().contains(who));
}

// A new node that has not met its cluster yet must not take itself for all of it.
std::size_t delivery::least_voters() const {
  const standing& own = with_.standings.own();
  const bool has_met = own.caught_up || (own.once_caught_up && with_.group->remembers_others());
  const bool is_unsure = !knows_members() || is_blind() || (!has_met && with_.seeds.has_others());
  return has_vote() && (is_unsure || !unlisted_members().empty()) ? 2 : 0;
}

void delivery::describe(confirmation& answer) const {
  answer.leaving = !stays();
  // The nodes of a space need not say hello.
  if (role_rules(with_.options).has_only_attached_peers) answer.standing |= hello::takes_updates;
  if (!with_.group) return;
  answer.voters = static_cast<std::uint32_t>(std::max(with_.group->voters().voters, least_voters()));
  answer.standing |= with_.standings.own().bits();
}

// The member has counted more voters than this node: a confirmation can overtake the news that members have
// joined. Its count may also include members that have left since. Or it was adrift.
void delivery::ask_for_recount(replica_id who, instant now) {
  if (with_.holders.of(who).next_question + delivery_pause <= now) wanted_.try_emplace(who);
}

// `own` is null while some updates are in no batch.
sync_facts delivery::facts_of_sync(const sync_terms& terms, const mark* own) const {
  sync_facts is{.copies = terms.copies, .saved = own != nullptr && is_saved(*own), .stays = stays()};
  if (role_rules(with_.options).relies_on_server) {
    is.voters = 2;
    const peer* const server =
        with_.peers.latest([](const peer& each) { return each.attached == role::server; });
    if (is.saved && server != nullptr)
      is.others = {{.id = server->id, .holds = with_.holders.holds(server->id, *own)}};
    return is;
  }
  is.abstains = !has_vote();
  const bool vote = terms.copies == copy_count::majority;
  const voter_count listed = vote ? with_.group->voters() : voter_count();
  if (vote)
    is.voters = std::max(listed.voters + (terms.counts_paused ? listed.paused.size() : 0), least_voters());
  if (own == nullptr) return is;
  const bool blind = is_blind();
  // A job that has started while its seeds are down does not know yet that they have disks.
  const bool is_job = with_.standings.own().abstains || with_.standings.own().adrift;
  for (const replica_id who : other_members()) {
    const membership::member* const each = blind ? nullptr : with_.group->known().find(who);
    const holders::holder& known = with_.holders.of(who);
    // A node before version 0.5 also counts the members that abstain. Without this correction, one job would
    // keep a mixed cluster from any majority.
    const std::size_t voters =
        known.voters - std::min<std::size_t>(known.voters, known.said.told ? 0 : listed.abstaining);
    // A new node knows only some members.
    if (vote && (blind || !with_.joining.done())) is.voters = std::max(is.voters, voters);
    const bool is_leaf = !blind && each->is_leaf();
    is.others.push_back({who, blind ? with_.peers.find(who)->endpoint : each->profile.name,
                         with_.holders.holds(who, *own), is_leaf || is_transient(who), known.leaving == true,
                         voters, is_job && is_leaf && known.said.told && !known.said.has_disk});
  }
  return is;
}

void delivery::count_copies(sync_wait& of, copy_count& result, instant now) {
  const bool marked = !has_late_updates() && with_.own.unsent().empty() && take_mark(of);
  const sync_facts is = facts_of_sync(of.terms, marked ? &*of.own : nullptr);
  sync_verdict verdict = judge_sync(is);
  // The only voter is a majority by itself. But a second copy is cheap while another member runs.
  const auto can_hold = [this](const sync_facts::other& each) {
    return !each.leaving && !with_.group->known().find(each.id)->is_leaf();
  };
  if (is.voters == 1 && verdict.count.own == 1 && verdict.count.others.empty() &&
      now < of.begun + second_copy_patience && std::ranges::any_of(is.others, can_hold)) {
    verdict = judge_sync(facts_of_sync({.copies = 2}, &*of.own));
    verdict.count.wanted = verdict.count.voters = 1;
  }
  result = std::move(verdict.count);
  for (const replica_id who : verdict.disagreeing) ask_for_recount(who, now);
  for (const sync_facts::other& each : is.others) {
    if (each.abstains && with_.holders.of(each.id).said.adrift) ask_for_recount(each.id, now);
  }
  if (!result.others.empty()) confirmed_ = std::max(confirmed_, of.own->writes);
  if (is.saved && !result.enough)
    want(of, std::move(verdict.lacking), result.wanted - result.own - result.others.size(), {&*of.own}, now);
  if (result.enough && of.start) result.discarded = with_.discards.take(*of.start);
  result.enough &= result.discarded.empty();
}

void delivery::call_roll(const std::shared_ptr<roll_call>& call, instant now) {
  call->complete = false;
  if (closed_) return;
  auto known = std::ranges::find(rolls_, call, [](const roll_wait& each) { return each.result.lock(); });
  if (known == rolls_.end()) known = rolls_.insert(known, {begin(now), call});
  proceed_roll(*known, *call, now);
  wanted_.clear();  // `tick` asks, after the rounds have sent the batches
  next_ = now;
}

void delivery::proceed_roll(roll_wait& of, roll_call& call, instant now) {
  if (call.complete || !with_.own.unsent().empty() || !take_mark(of)) return;
  // A member that has restarted has two ids for a moment. Either of them speaks for its name.
  std::set<std::string> missing = with_.written.number > 1 ? call.names : std::set<std::string>();
  std::vector<replica_id> lacking;
  for (const replica_id who : with_.group->others()) {
    const std::string& name = with_.group->known().find(who)->profile.name;
    if (!missing.contains(name)) continue;
    if (!with_.holders.holds(who, *of.own)) {
      lacking.push_back(who);
      continue;
    }
    missing.erase(name);
    if (with_.holders.of(who).leaving == false) confirmed_ = std::max(confirmed_, of.own->writes);
  }
  call.complete = missing.empty();
  if (!call.complete) want(of, std::move(lacking), call.names.size(), {&*of.own}, now);
}

void delivery::leave(instant now) {
  if (leave_ || closed_) return;
  with_.group->reconnect();  // members that are believed to be dead get a last chance
  leave_ = begin_last(with_.options.members->leave_timeout, with_.options.members->leave_limit, now);
  leave_start_ = with_.discards.start_wait();
  with_.group->leave();
}

// A member that is dead has not left, and neither has a seed that never answered. This node may be cut off.
bool delivery::is_last_member(instant now) {
  const bool unheard =
      with_.seeds.unanswered() && !with_.standings.own().caught_up && !with_.written.origins.empty();
  if (!knows_members() || unheard || with_.group->misses_others()) return false;
  const voter_count listed = with_.group->voters();
  const std::size_t voters = listed.voters + listed.abstaining + listed.paused.size();
  std::vector<replica_id> disagreeing = with_.group->others();
  std::erase_if(disagreeing, [&](replica_id who) { return with_.holders.of(who).voters <= voters; });
  for (const replica_id who : disagreeing) ask_for_recount(who, now);
  return disagreeing.empty();
}

// The version vector does not name the data of a copy in progress. If their source has died, this node may
// have the only ones.
void delivery::include_copy(last_wait& my, instant now) {
  with_.copied.announce_leftovers(with_.identity.id(), now);
  const std::pair present{with_.copied.is_half_done(), with_.copied.announcements()};
  if (std::exchange(my.copy, present) == present) return;
  my.relayed = received();
  if (!with_.copied.is_half_done()) return;
  version_vector all;
  for (const auto& [origin, sequence] : my.relayed.batches) all.raise(origin, sequence);
  for (const auto& [origin, sequence] : with_.origins.ahead()) all.raise(origin, sequence);
  my.relayed.batches.assign(all.entries().begin(), all.entries().end());
}

// The retries of a comparison can outlast `leave_timeout`.
void delivery::end_silent_copy(instant now) {
  const peer* const source = with_.peers.find(with_.comparison.partner());
  const duration patience = 2 * with_.options.members->probe_timeout;
  if (!with_.copied.is_half_done() || (source != nullptr && now < source->last_heard + patience)) return;
  with_.comparison.leave(with_.comparison.partner());
  include_copy(*leave_, now);
  progressed(now);
}

leave_facts delivery::facts_of_leave(const std::vector<replica_id>& heirs, bool last, instant now) const {
  const last_wait& my = *leave_;
  const duration probe = with_.options.members->probe_timeout;
  leave_facts is{.wanted = with_.options.members->handover_members,
                 .last = last,
                 .needs_heir = with_.standings.own().abstains && !with_.written.origins.empty(),
                 .announced = my.handed_over};
  std::vector<replica_id> holding;
  for (const replica_id who : heirs) {
    // It is no copy of all that this node has, so waiting for it is in vain.
    // Otherwise one full disk would keep all members from leaving.
    if (with_.holders.has_expired_early(who) || with_.holders.of(who).cannot_save) continue;
    const bool holds = with_.holders.holds(who, *my.own);
    if (holds) holding.push_back(who);
    if (holds || (way_to(who) != nullptr && with_.holders.of(who).silent_since > now - probe)) ++is.answering;
  }
  is.holding = holding.size();
  is.relayed_kept = all_kept(my.relayed, holding);
  // Members that have been dead for long will hardly return within the timeout.
  is.deserted = now >= my.begun + 2 * probe && other_members().empty() && knows_members() &&
                !with_.seeds.may_answer(true) && !with_.group->detector().recent_death(now);
  is.bequeathing = with_.succession.is_ending();
  is.asked = now < with_.inquiries.asked_at() + 4 * delivery_pause && now < my.moved + 2 * probe;
  return is;
}

void delivery::proceed_leave(instant now) {
  last_wait& my = *leave_;
  group& members = *with_.group;
  members.leave();  // this node may have taken a new id
  // The list of members may come behind large objects.
  if (!knows_members() && members.others().empty() && with_.origins.beyond_vector()) progressed(now);
  my.over = my.deadline() <= now;
  if (my.over || !take_mark(my)) return;
  if (!my.handed_over) include_copy(my, now);
  // Two members that leave together must not rely on each other, unless the whole cluster ends.
  std::vector<replica_id> heirs = other_members();
  const auto transient = [this](replica_id who) { return is_transient(who); };
  const auto leaves = [&](replica_id who) { return with_.holders.of(who).leaving == true || transient(who); };
  const bool last = !my.handed_over && std::ranges::all_of(heirs, leaves) && is_last_member(now);
  if (!my.handed_over && !last) {
    // A member that is adrift may have found its cluster since its answer.
    for (const replica_id who : heirs) {
      if (with_.holders.of(who).said.adrift) ask_for_recount(who, now);
    }
    std::erase_if(heirs, leaves);
  }
  if (last && with_.standings.own().abstains) std::erase_if(heirs, transient);
  const leave_facts is = facts_of_leave(heirs, last, now);
  if (is.holding != 0 && !is.relayed_kept) end_silent_copy(now);
  const auto [step, needed] = judge_leave(is);
  my.over = step == leave_step::give_up || step == leave_step::end;
  if (step == leave_step::give_up) return;
  if (step == leave_step::ask) return want(my, std::move(heirs), needed, {&*my.own, &my.relayed}, now);
  if (is.holding != 0) confirmed_ = std::max(confirmed_, my.own->writes);
  with_.succession.on_delivered(now);
  if (step == leave_step::announce) announce_leave(my, now);
}

// The announcement is an update, too. So the wait begins again, for that update alone.
void delivery::announce_leave(last_wait& my, instant now) {
  my.handed_over = true;
  with_.group->announce_leave(now);
  static_cast<wait&>(my) = begin(now);
  my.relayed = {};
  my.moved = now;
}

void delivery::stop(std::optional<duration> timeout, bool for_good, instant now) {
  if (stop_) return;
  stop_leaves_ = for_good && with_.group && !leave_;
  stop_has_timeout_ = timeout.has_value();
  const duration limit = std::min(timeout.value_or(stop_limit), for_ever);
  stop_ = begin_last(limit, limit, now);
}

stop_facts delivery::facts_of_stop(const std::vector<replica_id>& heirs, instant now) const {
  const last_wait& my = *stop_;
  if (!my.own) return {.marked = false};
  const mark& own = *my.own;
  stop_facts is{.empty = own.batches.empty() && my.relayed.batches.empty(), .peers = heirs.size()};
  std::vector<replica_id> staying;
  for (const replica_id who : heirs) {
    const peer& each = *with_.peers.find(who);
    is.heard |=
        each.answers_inquiries.has_value() && !each.closed && each.last_heard + stop_patience > my.begun;
    if (!with_.holders.holds(who, own)) continue;
    if (with_.holders.of(who).leaving == true) ++is.ending;
    if (with_.holders.of(who).leaving == false) staying.push_back(who);
  }
  is.staying = staying.size();
  is.relayed_kept = all_kept(my.relayed, staying);
  is.confirmed = confirmed_ >= own.writes;
  is.probably_safe = (with_.options.storage && is_saved(own)) || with_.holders.shown() >= own.writes;
  is.seed_soon = with_.seeds.may_answer();
  is.seed_later = with_.seeds.may_answer(true);
  is.left = left(now) && leave_->own && leave_->own->writes == own.writes;
  is.handed_over = leave_ && leave_->handed_over;
  is.published = with_.own.published();
  is.bequeathing = with_.succession.is_ending();
  return is;
}

void delivery::proceed_stop(instant now) {
  last_wait& my = *stop_;
  const bool marked = take_mark(my);
  // A peer that refuses connections may be restarting. Only a timeout of the program waits for that.
  const bool awaits_restarts =
      stop_has_timeout_ && std::max(confirmed_, with_.holders.shown()) < with_.written.number;
  std::vector<replica_id> heirs;
  for (const auto& [endpoint, each] : with_.peers.all()) {
    const bool refuses = each.closed && !each.failure.empty();
    if (each.id != replica_id{} && (!refuses || awaits_restarts)) heirs.push_back(each.id);
  }
  const stop_verdict verdict = judge_stop(facts_of_stop(heirs, now));
  if (verdict.confirmed) confirmed_ = std::max(confirmed_, my.own->writes);
  if (verdict.settled) with_.succession.on_delivered(now);
  if (!stop_has_timeout_) {
    // On a slow link, one answer can take a second, and a repeated one can be ahead of it.
    my.patience = verdict.patient ? stop_patience + 2 * slowest_step_ : stop_courtesy;
    if (verdict.confirmed) my.limit = std::min(my.limit, now + stop_patience);
  }
  if (verdict.done && !heirs.empty() && std::exchange(stop_leaves_, false)) {
    with_.group->leave();
    return announce_leave(my, now);
  }
  my.over = my.deadline() <= now || verdict.done;
  if (my.over) say_farewell();
  if (my.over) with_.written.save_delivered(with_.identity.wall());
  next_ = std::min(next_, my.deadline());
  if (marked && !my.over) want(my, std::move(heirs), 1, {&*my.own, &my.relayed}, now);
}

// A member that has not left stays in the list, and may return.
void delivery::say_farewell() {
  const membership::member* const self =
      with_.group ? with_.group->known().find(with_.identity.id()) : nullptr;
  if (self != nullptr && self->status != membership::status::left) return;
  for (const auto& [endpoint, each] : with_.peers.all()) {
    // Dialling a silent peer would only delay the end of the process.
    if (each.handles_churn == true && !each.closed && each.unanswered == 0 && each.failure.empty())
      with_.out.send(endpoint, farewell());
  }
}

std::string delivery::close(instant now) {
  closed_ = with_.own.sealed();
  stop(duration{0}, false, now);
  stop_->over = true;
  with_.durability.publish(now);
  // A vector alone proves little. It counts if no peer was left to ask.
  const std::uint64_t safe = std::max(confirmed_, answered_at_ >= stop_->begun ? 1 : with_.holders.shown());
  const bool saved = with_.options.storage && with_.own.published();
  const bool single = !with_.options.storage && with_.seeds.empty() && !with_.joining.done();
  if (single || with_.identity.ban() == write_ban::deleted) return {};
  if (!with_.flushes.pending() && (saved || safe >= with_.succession.last_update())) return {};
  constexpr std::size_t most_names = 3;
  std::vector<std::string> names;
  for (const auto& [key, each] : with_.written.objects) {
    if (each.last > safe && names.size() <= most_names)
      names.push_back(names.size() < most_names ? "'" + key.name + "'" : "and others");
  }
  return fmt::format(
      "the last updates{}{} are on no disk, and no peer has confirmed them. To keep such updates, {}call "
      "sync first",
      names.empty() ? "" : " of ", fmt::join(names, ", "),
      role_rules(with_.options).counts_as_copy ? "set a data_dir, or " : "");
}

bool delivery::has_late_updates() const {
  return closed_ && (with_.flushes.pending() || with_.own.sealed() != *closed_);
}

// A member acknowledges a train only at its end. Until then, its requests show the progress.
void delivery::on_request(peer& from, std::span<const version_vector::entry> missing, instant now) {
  for (const auto& [origin, sequence] : missing) {
    if (origin == with_.identity.id() && std::exchange(from.requested, sequence) < sequence) progressed(now);
    for (auto* const my : {&leave_, &stop_}) {
      if (!*my) continue;
      // Later batches do not count, or other writers would keep a wait going that cannot succeed.
      const auto& batches = (*my)->relayed.batches;
      const auto needed = std::ranges::find(batches, origin, &version_vector::entry::origin);
      if (needed == batches.end() || needed->sequence <= sequence) continue;
      if ((*my)->requested[from.id].raise(origin, sequence)) progressed(now);
    }
  }
}

void delivery::progressed(instant now) {
  if (leave_ && !left(now)) leave_->moved = now;
  if (!stop_) return;
  slowest_step_ = std::clamp(now - stop_->moved, slowest_step_, 2 * stop_patience);
  stop_->moved = now;
}

// Asks few nodes at first, and those that were heard last: their connections are open.
void delivery::want(const wait& of, std::vector<replica_id> from, std::size_t count,
                    std::vector<const mark*> marks, instant now) {
  std::erase_if(from, [&](replica_id who) {
    return std::ranges::all_of(marks, [&](const mark* each) { return with_.holders.holds(who, *each); });
  });
  std::ranges::stable_sort(from, std::greater(), [&](replica_id who) {
    const peer* const remote = with_.peers.find(who);
    return remote != nullptr && !remote->closed ? remote->last_heard : instant::min();
  });
  const auto more = static_cast<std::size_t>(1 + (now - of.begun) / delivery_pause);
  from.resize(std::min(from.size(), std::min(count, from.size()) + more));
  for (const replica_id who : from) std::ranges::copy(marks, std::back_inserter(wanted_[who]));
}

const peer* delivery::way_to(replica_id who) const {
  const peer* const direct = with_.peers.find(who);
  if (direct != nullptr || !with_.group) return direct;
  const std::vector<replica_id> hubs = with_.group->detector().hubs_of(who);
  return with_.peers.latest([&](const peer& each) {
    return each.answers_inquiries != false && (hubs.empty() || std::ranges::count(hubs, each.id) != 0);
  });
}

void delivery::ask(replica_id who, std::span<const mark* const> marks, instant now) {
  const peer* const via = way_to(who);
  if (via == nullptr) return;
  if (with_.holders.of(who).next_question <= now) {
    // If the holder had to request the batches, it could confirm them only in the answer to a later inquiry.
    if (via->id == who) with_.rounds.send_own(who, with_.holders.of(who).kept.at(with_.identity.id()), now);
    // The answer comes before the confirmation, after which this node's disk may be wiped. A node that keeps
    // its disk does not ask, because a disk that is only slow gives the same answer.
    const bool retires = leave_ && !with_.group->plans_return();
    if (const auto said = with_.standings.of(*via); retires && via->id == who && said && !said->told)
      with_.holders.ask_status(*via);
    with_.holders.ask(who, *via, marks, now);
    if (via->answers_inquiries == false) {
      with_.rounds.offer_to(*via, now);
      with_.rounds.ask_vector(*via, now);
      if (with_.group) with_.group->probe(who, now);
    }
  }
  next_ = std::min(next_, with_.holders.of(who).next_question);
}

void delivery::tick(instant now) {
  if (next_ > now || closed_) return;
  next_ = now + delivery_pause;
  for (sync_wait& each : syncs_) {
    if (const auto result = each.result.lock()) count_copies(each, *result, now);
  }
  std::erase_if(syncs_, [](const sync_wait& each) {
    const auto result = each.result.lock();
    return !result || is_over(*result);
  });
  std::erase_if(rolls_, [](const roll_wait& each) { return each.result.expired(); });
  bool all_called = true;
  for (roll_wait& each : rolls_) {
    const auto call = each.result.lock();
    if (call) proceed_roll(each, *call, now);
    all_called &= !call || call->complete;
  }
  // Nobody confirms a write to a restored object until this node has the content.
  if ((leave_ || stop_) && with_.origins.beyond_vector() && with_.gaps.awaits_erasure()) progressed(now);
  if (leave_ && !leave_->over) proceed_leave(now);
  if (stop_ && !stop_->over) proceed_stop(now);
  for (const auto& [who, marks] : std::exchange(wanted_, {})) ask(who, marks, now);
  if (syncs_.empty() && all_called && (!leave_ || leave_->over) && (!stop_ || stop_->over))
    next_ = instant::max();
}

bool delivery::awaits_eras(const peer& from, instant now) {
  const holders::holder& known = with_.holders.of(from.id);
  if (knows_eras_ || from.answers_inquiries == false) return false;
  knows_eras_ = known.checked != 0 || with_.gaps.awaits_erasure() || with_.joining.done();
  if (knows_eras_ || !with_.survivors.needs_eras(now)) return false;
  if (known.next_question <= now) with_.holders.ask(from.id, from, {}, now);
  return true;
}

void delivery::wake() {
  if (active()) next_ = instant{0};
  with_.inquiries.answer_waiting();
}

void delivery::on_confirmation(replica_id sender, const confirmation& body, instant now) {
  if (!role_rules(with_.options).relays_inquiries &&
      (body.holder != sender || body.asker != with_.identity.id()))
    return;
  if (body.asker != with_.identity.id()) return with_.inquiries.pass_on(sender, body);
  answered_at_ = now;
  if (with_.holders.on_confirmation(body, now)) progressed(now);
  // It lacks something, and the rounds may not draw it for a while.
  const peer* const holder =
      with_.holders.of(body.holder).next_question > now ? with_.peers.find(body.holder) : nullptr;
  if (holder != nullptr) with_.rounds.offer_to(*holder, now);
}

}  // namespace hearsay::gossip
