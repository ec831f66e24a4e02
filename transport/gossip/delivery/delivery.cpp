// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/delivery.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

bool is_over(const copy_count& wait) { return wait.enough || !wait.discarded.empty(); }

}  // namespace

std::shared_ptr<const copy_count> delivery::sync(const sync_terms& terms, instant now) {
  auto result = std::make_shared<copy_count>();
  sync_wait made{with_.waits.begin(now), terms, result};
  if (terms.reports_discards) made.start = with_.discards.start_wait();
  count_copies(made, *result, now);
  with_.waits.forget_wanted();  // `tick` asks, after the rounds have sent the batches
  if (!is_over(*result) && !with_.waits.is_closed()) syncs_.push_back(std::move(made));
  return result;
}

void delivery::describe(confirmation& answer) const {
  answer.leaving = !with_.ending.stays();
  // The nodes of a space need not say hello.
  if (role_rules(with_.options).has_only_attached_peers) answer.standing |= hello::takes_updates;
  if (!with_.group) return;
  answer.voters =
      static_cast<std::uint32_t>(std::max(with_.group->voters().voters, with_.members.least_voters()));
  answer.standing |= with_.standings.own().bits();
}

// `own` is null while some updates are in no batch.
sync_facts delivery::facts_of_sync(const sync_terms& terms, const mark* own) const {
  sync_facts is{.copies = terms.copies,
                .saved = own != nullptr && with_.waits.is_saved(*own),
                .stays = with_.ending.stays()};
  if (role_rules(with_.options).relies_on_server) {
    is.voters = 2;
    const peer* const server =
        with_.peers.latest([](const peer& each) { return each.attached == role::server; });
    if (is.saved && server != nullptr) {
      const auto holds = [&](const mark& each) { return with_.holders.holds(server->id, each); };
      is.others = {{.id = server->id, .holds = holds(*own) && holds(with_.holders.missed())}};
    }
    return is;
  }
  is.abstains = !with_.members.has_vote();
  is.is_new = with_.standings.own().is_new();
  const bool vote = terms.copies == copy_count::majority;
  const voter_count listed = vote ? with_.group->voters() : voter_count();
  if (vote)
    is.voters = std::max(listed.voters + (terms.counts_paused ? listed.paused.size() : 0),
                         with_.members.least_voters());
  if (own == nullptr) return is;
  const bool blind = with_.members.is_blind();
  // A job that has started while its seeds are down does not know yet that they have disks.
  const bool is_job = with_.standings.own().abstains || with_.standings.own().adrift;
  for (const replica_id who : with_.members.others()) {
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
                         with_.holders.holds(who, *own), is_leaf || with_.members.is_transient(who),
                         known.leaving == true, voters,
                         is_job && is_leaf && known.said.told && !known.said.has_disk, known.said.is_new()});
  }
  return is;
}

void delivery::count_copies(sync_wait& of, copy_count& result, instant now) {
  const bool marked =
      !with_.waits.has_late_updates() && with_.own.unsent().empty() && with_.waits.take_mark(of);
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
  for (const replica_id who : verdict.disagreeing) with_.waits.ask_for_recount(who, now);
  for (const sync_facts::other& each : is.others) {
    if (each.abstains && with_.holders.of(each.id).said.adrift) with_.waits.ask_for_recount(each.id, now);
  }
  if (!result.others.empty()) with_.waits.confirm(of.own->writes);
  if (is.saved && !result.enough)
    with_.waits.want(of, std::move(verdict.lacking), result.wanted - result.own - result.others.size(),
                     {&*of.own, &with_.holders.missed()}, now);
  if (result.enough && of.start) result.discarded = with_.discards.take(*of.start);
  result.enough &= result.discarded.empty();
}

void delivery::call_roll(const std::shared_ptr<roll_call>& call, instant now) {
  call->complete = false;
  if (with_.waits.is_closed()) return;
  auto known = std::ranges::find(rolls_, call, [](const roll_wait& each) { return each.result.lock(); });
  if (known == rolls_.end()) known = rolls_.insert(known, {with_.waits.begin(now), call});
  proceed_roll(*known, *call, now);
  with_.waits.forget_wanted();  // `tick` asks, after the rounds have sent the batches
  with_.waits.look_by(now);
}

void delivery::proceed_roll(roll_wait& of, roll_call& call, instant now) {
  if (call.complete || !with_.own.unsent().empty() || !with_.waits.take_mark(of)) return;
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
    if (with_.holders.of(who).leaving == false) with_.waits.confirm(of.own->writes);
  }
  call.complete = missing.empty();
  if (!call.complete) with_.waits.want(of, std::move(lacking), call.names.size(), {&*of.own}, now);
}

void delivery::tick(instant now) {
  if (!with_.waits.begin_look(now)) return;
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
  with_.ending.proceed(now);
  with_.waits.ask_wanted(with_.ending.retires(), now);
  if (syncs_.empty() && all_called && !with_.ending.is_waiting()) with_.waits.rest();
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
  if (with_.waits.active()) with_.waits.look_by(instant{0});
  with_.inquiries.answer_waiting();
}

void delivery::on_confirmation(replica_id sender, const confirmation& body, instant now) {
  if (!role_rules(with_.options).relays_inquiries &&
      (body.holder != sender || body.asker != with_.identity.id()))
    return;
  if (body.asker != with_.identity.id()) return with_.inquiries.pass_on(sender, body);
  with_.ending.on_answer(now);
  if (with_.holders.on_confirmation(body, now)) with_.ending.progressed(now);
  // It lacks something, and the rounds may not draw it for a while.
  const peer* const holder =
      with_.holders.of(body.holder).next_question > now ? with_.peers.find(body.holder) : nullptr;
  if (holder != nullptr) with_.rounds.offer_to(*holder, now);
}

}  // namespace hearsay::gossip
