// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/ending.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

bool ending::stays() const {
  return role_rules(with_.options).counts_as_copy && !leave_ && (!stop_ || with_.options.storage);
}

mark ending::received() const {
  mark all{};
  for (const auto& [origin, sequence] : with_.versions.entries())
    all.batches.push_back({origin, with_.gaps.complete_up_to(origin, sequence)});
  return all;
}

ending::last_wait ending::begin_last(duration patience, duration limit, instant now) {
  with_.holders.forget_plans();
  return {with_.waits.begin(now), received(), now, patience, now + limit};
}

bool ending::all_kept(const mark& relayed, const std::vector<replica_id>& by) const {
  return std::ranges::all_of(relayed.batches, [&](const version_vector::entry& each) {
    return std::ranges::any_of(by, [&](replica_id who) { return with_.holders.keeps(who, each); });
  });
}

void ending::leave(instant now) {
  if (leave_ || with_.waits.is_closed()) return;
  with_.group->reconnect();  // members that are believed to be dead get a last chance
  leave_ = begin_last(with_.options.members->leave_timeout, with_.options.members->leave_limit, now);
  leave_start_ = with_.discards.start_wait();
  with_.group->leave();
}

// Another thread may go on writing, but the members take nothing that follows the announcement.
bool ending::handed_over() const {
  return leave_ && leave_->handed_over && !with_.discards.concern(leave_start_) &&
         (was_last_ || with_.written.by_program <= with_.waits.confirmed());
}

// A member that is dead has not left, and neither has a seed that never answered. This node may be cut off.
bool ending::is_last_member(instant now) {
  const bool unheard =
      with_.seeds.unanswered() && !with_.standings.own().caught_up && !with_.written.origins.empty();
  if (!with_.members.are_known() || unheard || with_.group->misses_others()) return false;
  const voter_count listed = with_.group->voters();
  const std::size_t voters = listed.voters + listed.abstaining + listed.paused.size();
  std::vector<replica_id> disagreeing = with_.group->others();
  std::erase_if(disagreeing, [&](replica_id who) { return with_.holders.of(who).voters <= voters; });
  for (const replica_id who : disagreeing) with_.waits.ask_for_recount(who, now);
  return disagreeing.empty();
}

// The version vector does not name the data of a copy in progress. If their source has died, this node may
// have the only ones.
void ending::include_copy(last_wait& my, instant now) {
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
void ending::end_silent_copy(instant now) {
  const peer* const source = with_.peers.find(with_.comparison.partner());
  const duration patience = 2 * with_.options.members->probe_timeout;
  if (!with_.copied.is_half_done() || (source != nullptr && now < source->last_heard + patience)) return;
  with_.comparison.leave(with_.comparison.partner());
  include_copy(*leave_, now);
  progressed(now);
}

leave_facts ending::facts_of_leave(const std::vector<replica_id>& heirs, bool last, instant now) const {
  const last_wait& my = *leave_;
  const duration probe = with_.options.members->probe_timeout;
  leave_facts is{.wanted = with_.options.members->handover_members,
                 .last = last,
                 .needs_heir = with_.standings.own().abstains && !with_.written.origins.empty(),
                 .announced = my.handed_over};
  std::vector<replica_id> holding;
  for (const replica_id who : heirs) {
    const holders::holder& heir = with_.holders.of(who);
    // It is no copy of all that this node has, so waiting for it is in vain.
    // Otherwise one full disk would keep all members from leaving.
    if (with_.holders.has_expired_early(who) || heir.cannot_save) continue;
    const bool holds = with_.holders.holds(who, *my.own);
    const bool is_expected = with_.waits.way_to(who) != nullptr && heir.silent_since > now - probe &&
                             heir.saving_since > now - saving_patience;
    if (holds) holding.push_back(who);
    if (holds || is_expected) ++is.answering;
    is.saving |= is_expected && heir.saving_since != instant::max();
  }
  is.holding = holding.size();
  is.relayed_kept = all_kept(my.relayed, holding);
  // Members that have been dead for long will hardly return within the timeout.
  is.deserted = now >= my.begun + 2 * probe && with_.members.others().empty() && with_.members.are_known() &&
                !with_.seeds.may_answer(true) && !with_.group->detector().recent_death(now);
  is.bequeathing = with_.succession.is_ending();
  is.asked = now < with_.inquiries.asked_at() + 4 * mark_waits::pause && now < my.moved + 2 * probe;
  return is;
}

void ending::proceed_leave(instant now) {
  last_wait& my = *leave_;
  group& members = *with_.group;
  members.leave();  // this node may have taken a new id
  // The list of members may come behind large objects.
  if (!with_.members.are_known() && members.others().empty() && with_.origins.beyond_vector())
    progressed(now);
  my.over = my.deadline() <= now;
  if (my.over || !with_.waits.take_mark(my)) return;
  if (!my.handed_over) include_copy(my, now);
  // Two members that leave together must not rely on each other, unless the whole cluster ends.
  std::vector<replica_id> heirs = with_.members.others();
  const auto transient = [this](replica_id who) { return with_.members.is_transient(who); };
  const auto leaves = [&](replica_id who) { return with_.holders.of(who).leaving == true || transient(who); };
  const bool last = !my.handed_over && std::ranges::all_of(heirs, leaves) && is_last_member(now);
  if (!my.handed_over && !last) {
    // A member that is adrift may have found its cluster since its answer.
    for (const replica_id who : heirs) {
      if (with_.holders.of(who).said.adrift) with_.waits.ask_for_recount(who, now);
    }
    std::erase_if(heirs, leaves);
  }
  if (last && with_.standings.own().abstains) std::erase_if(heirs, transient);
  const leave_facts is = facts_of_leave(heirs, last, now);
  if (is.holding != 0 && !is.relayed_kept) end_silent_copy(now);
  const auto [step, needed] = judge_leave(is);
  my.over = step == leave_step::give_up || step == leave_step::end;
  if (step == leave_step::give_up) return;
  if (step == leave_step::ask) {
    // A member confirms a large copy only when it has saved all of it.
    if (is.saving && !is.announced) my.moved = now;
    return with_.waits.want(my, std::move(heirs), needed, {&*my.own, &my.relayed}, now);
  }
  if (is.holding != 0) with_.waits.confirm(my.own->writes);
  with_.succession.on_delivered(now);
  if (step != leave_step::announce) return;
  was_last_ = last;
  announce_leave(my, now);
}

// The announcement is an update, too. So the wait begins again, for that update alone.
void ending::announce_leave(last_wait& my, instant now) {
  my.handed_over = true;
  with_.group->announce_leave(now);
  static_cast<mark_waits::wait&>(my) = with_.waits.begin(now);
  my.relayed = {};
  my.moved = now;
}

void ending::stop(std::optional<duration> timeout, bool for_good, instant now) {
  if (stop_) return;
  stop_leaves_ = for_good && with_.group && !leave_;
  stop_has_timeout_ = timeout.has_value();
  const duration limit = std::min(timeout.value_or(stop_limit), for_ever);
  stop_ = begin_last(limit, limit, now);
}

stop_facts ending::facts_of_stop(const std::vector<replica_id>& heirs, instant now) const {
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
  is.confirmed = with_.waits.confirmed() >= own.writes;
  is.probably_safe =
      (with_.options.storage && with_.waits.is_saved(own)) || with_.holders.shown() >= own.writes;
  is.seed_soon = with_.seeds.may_answer();
  is.seed_later = with_.seeds.may_answer(true);
  is.left = left(now) && leave_->own && leave_->own->writes == own.writes;
  is.handed_over = leave_ && leave_->handed_over;
  is.published = with_.own.published();
  is.bequeathing = with_.succession.is_ending();
  return is;
}

void ending::proceed_stop(instant now) {
  last_wait& my = *stop_;
  const bool marked = with_.waits.take_mark(my);
  // A peer that refuses connections may be restarting. Only a timeout of the program waits for that.
  const bool awaits_restarts =
      stop_has_timeout_ && std::max(with_.waits.confirmed(), with_.holders.shown()) < with_.written.number;
  std::vector<replica_id> heirs;
  for (const auto& [endpoint, each] : with_.peers.all()) {
    const bool refuses = each.closed && !each.failure.empty();
    if (each.id != replica_id{} && (!refuses || awaits_restarts)) heirs.push_back(each.id);
  }
  const stop_verdict verdict = judge_stop(facts_of_stop(heirs, now));
  if (verdict.confirmed) with_.waits.confirm(my.own->writes);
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
  with_.waits.look_by(my.deadline());
  if (marked && !my.over) with_.waits.want(my, std::move(heirs), 1, {&*my.own, &my.relayed}, now);
}

// A member that has not left stays in the list, and may return.
void ending::say_farewell() {
  const membership::member* const self =
      with_.group ? with_.group->known().find(with_.identity.id()) : nullptr;
  if (self != nullptr && self->status != membership::status::left) return;
  for (const auto& [endpoint, each] : with_.peers.all()) {
    // Dialling a silent peer would only delay the end of the process.
    if (each.handles_churn == true && !each.closed && each.unanswered == 0 && each.failure.empty())
      with_.out.send(endpoint, farewell());
  }
}

std::string ending::close(instant now) {
  with_.waits.close();
  stop(duration{0}, false, now);
  stop_->over = true;
  with_.durability.publish(now);
  // A vector alone proves little. It counts if no peer was left to ask.
  const std::uint64_t safe =
      std::max(with_.waits.confirmed(), answered_at_ >= stop_->begun ? 1 : with_.holders.shown());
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

// A member acknowledges a train only at its end. Until then, its requests show the progress.
void ending::on_request(peer& from, std::span<const version_vector::entry> missing, instant now) {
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

void ending::progressed(instant now) {
  if (leave_ && !left(now)) leave_->moved = now;
  if (!stop_) return;
  slowest_step_ = std::clamp(now - stop_->moved, slowest_step_, 2 * stop_patience);
  stop_->moved = now;
}

void ending::proceed(instant now) {
  // Nobody confirms a write to a restored object until this node has the content.
  if ((leave_ || stop_) && with_.origins.beyond_vector() && with_.gaps.awaits_erasure()) progressed(now);
  if (leave_ && !leave_->over) proceed_leave(now);
  if (stop_ && !stop_->over) proceed_stop(now);
}

}  // namespace hearsay::gossip
