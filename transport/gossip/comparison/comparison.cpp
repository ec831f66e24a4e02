// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/comparison/comparison.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <memory>
#include <utility>

#include "transport/gossip/comparison/missed_receipts.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr unsigned most_tries = 3;             // of a question
constexpr unsigned most_tries_with_parts = 6;  // which would be lost
constexpr unsigned most_passes = 5;            // while the peer itself copies objects
constexpr unsigned most_checks = 4;            // that do not reach their end
constexpr unsigned quick_restarts = 2;         // see `patience`
constexpr duration retry_min = std::chrono::milliseconds(250);
constexpr duration pull_pause = std::chrono::milliseconds(100);  // between requests for the last batches
constexpr duration last_wait = std::chrono::seconds(10);         // for these
constexpr duration repair_min = std::chrono::milliseconds(100);  // between two repairs
constexpr duration repair_max = std::chrono::minutes(1);
constexpr duration erasure_wait = std::chrono::seconds(1);    // for one that a delta has overtaken
constexpr duration listing_pause = std::chrono::minutes(10);  // see `next_listing_`
constexpr duration hold_time = std::chrono::seconds(10);      // see `hold_back`
constexpr duration least_hold = std::chrono::seconds(1);
constexpr duration old_audit_pause = std::chrono::minutes(1);

}  // namespace

void comparison::offer_to(peer& to, instant now) {
  const bool held = now < held_until_ && to.id != compared_with_;
  // This node catches up first. It waits for no offer, since the peer may be holding back, too.
  if (held && compared_with_ == replica_id{}) begin_all(to, true, now);
  if (held || now < to.next_offer) return;
  // The peer would inherit a gap that is about to end here.
  if (const auto since = with_.gaps.awaits_erasure(); since && now - *since < 3 * erasure_wait) return;
  to.next_offer = now + with_.peers.wait_for(to);  // until then, its requests may have crossed this offer
  const auto mine = with_.versions.entries();
  with_.out.send(to.endpoint, offer{{mine.begin(), mine.end()}});
  ++with_.stats.offers;
}

// No comparison with a stalled node may be able to finish, and a peer makes no checkpoint while it compares.
void comparison::allow_offer(peer& to, instant now) const {
  if (!with_.own.is_stalled()) to.next_offer = now;
}

// A node cannot relay the batches that its copy has skipped. Among many peers, others bring them within some
// rounds. If its peers copied in their place, so would theirs, and in a busy cluster that never ends.
bool comparison::others_relay(const peer& to, version_vector::entry has, instant now) const {
  constexpr std::size_t many_peers = 8;
  constexpr int rounds = 16;
  constexpr duration most = std::chrono::seconds(1);  // less than a node waits when it stops
  const duration wait =
      std::max(rounds * with_.options.round_min, std::min(rounds * with_.peers.wait_for(to), most));
  const auto& one_way = with_.peers.one_way();
  const bool was_skipped = copied_at_ > now - wait && has.origin != with_.identity.id() &&
                           before_copy_.at(has.origin) <= has.sequence;
  return was_skipped && !one_way.contains(to.id) && with_.peers.known() >= one_way.size() + many_peers;
}

void comparison::on_fetch(peer& from, const fetch& body, instant now) {
  if (partner() == from.id && from.id < with_.identity.id())
    run_->yields_until = now + retry_min + 2 * with_.peers.wait_for(from);
  // A check lists only open objects and no erased names, and the batch of an erasure may be lost with its
  // node.
  if (body.checked == 0) return;
  const auto is_erased_here = [this](const question& each) {
    return each.object.era < with_.objects.era(each.object.name);
  };
  const auto is_erased_there = [this](const question& each) {
    const object_table::row* const mine = with_.objects.first_named(each.object.name);
    return mine != nullptr && mine->first.era < each.object.era;
  };
  if (std::ranges::any_of(body.questions, is_erased_here)) offer_to(from, now);
  if (!stays_behind_ && std::ranges::any_of(body.questions, is_erased_there)) compare(from, now);
}

bool comparison::owes_turn() const {
  return (run_ && run_->kind == scope::reverse && run_->request != 0) || !finished_turns_.empty() ||
         std::ranges::any_of(reverse_checks_, [](const auto& each) { return each.second != 0; });
}

void comparison::hold_back(instant now) {
  held_until_ = now + hold_time;
  compared_with_ = {};
}

void comparison::on_offer(const peer& from, const offer& body, instant now) {
  version_vector::check(body.vector);
  if (body.answer) return with_.compaction.on_merged(from, body, now);
  if (body.turn) {
    std::erase_if(reverse_checks_,
                  [this](const auto& each) { return with_.peers.find(each.first) == nullptr; });
    const bool has_begun = body.number != 0 && partner() == from.id && run_->kind == scope::reverse;
    // Without this sign, the peer would take the wait for a refusal; see `dead_entries`.
    if (body.number != 0 && run_ && partner() != from.id)
      with_.out.send(from.endpoint, offer{.vector = {}, .answer = true});
    std::uint32_t& request = has_begun ? run_->request : reverse_checks_[from.id];
    if (body.number != 0) request = body.number;
    return;
  }
  if (body.number != 0) {
    std::erase_if(merges_, [this](const auto& each) { return with_.peers.find(each.first) == nullptr; });
    if (!run_ || run_->request != body.number) merges_.insert_or_assign(from.id, body);
    return;
  }
  const auto ahead = [&](const auto& each) { return each.sequence > with_.origins.reached(each.origin); };
  const bool audit = std::ranges::equal(body.vector, with_.versions.entries());
  // An older peer confirms updates, and tells of erasures, only to a node that has caught up.
  const bool follows = !stays_behind_ || from.answers_inquiries == false || with_.gaps.awaits_erasure();
  if (!(audit ? follows_audit(from, now) : follows && std::ranges::any_of(body.vector, ahead))) return;
  // A peer makes an offer in place of batches. If this node waits for them, it probably waits in vain.
  if (has_awaited_batches(body.vector)) run_->successor = from.id;
  begin_all(from, !audit, now);
}

// True if a peer with this version vector has some of the last batches that the comparison lacks.
bool comparison::has_awaited_batches(std::span<const version_vector::entry> theirs) const {
  if (!run_ || run_->now_in != phase::catching_up) return false;
  const auto has = [&](const version_vector::entry& last) {
    const auto found = std::ranges::lower_bound(theirs, last.origin, {}, &version_vector::entry::origin);
    return !with_.origins.contains(last) && found != theirs.end() && found->origin == last.origin &&
           !with_.origins.contains(*found);
  };
  return std::ranges::any_of(run_->last->vector, has) || std::ranges::any_of(run_->last->later, has);
}

void comparison::begin_all(const peer& with, bool lagging, instant now) {
  const bool replaces = run_ && run_->kind == scope::all;
  if (replaces && (with.id == run_->peer || !is_deserted(now))) return;
  begin({.peer = with.id, .lagging = lagging, .is_replacement = replaces}, now);
}

// True if the peer has probably ended before its first answer. Its retries would take longer than a node
// waits when it leaves. Only one other peer gets the turn early, or two slow ones would keep replacing each
// other.
bool comparison::is_deserted(instant now) const {
  if (run_->first || run_->is_replacement || run_->tries == 0 || !with_.copies.empty()) return false;
  const peer* const partner = with_.peers.find(run_->peer);
  return partner == nullptr || now - partner->last_heard >= 2 * with_.options.max_wait;
}

bool comparison::follows_audit(const peer& of, instant now) {
  if (!of.hashes_differently()) return true;
  if (now < next_old_audit_) return false;
  next_old_audit_ = now + old_audit_pause;
  return true;
}

void comparison::begin(run next, instant now) {
  // It may have been a writer when it gave the reason for this.
  if (with_.peers.is_reader(next.peer)) return;
  if (run_ && run_->kind == scope::reverse) reverse_checks_[run_->peer] = run_->request;  // it has to wait
  if (next.kind == scope::reverse) next.request = reverse_checks_.extract(next.peer).mapped();
  stop();
  run_ = std::move(next);
  pass(now);
}

bool comparison::is_open(const object_key& key) const {
  const object_table::entry* const entry = with_.objects.find(key);
  return entry != nullptr && entry->state;
}

bool comparison::is_server(replica_id who) const {
  const peer* const remote = with_.peers.find(who);
  return remote != nullptr && remote->attached == role::server;
}

void comparison::begin_merge(instant now) {
  auto next = merges_.extract(merges_.begin());
  std::erase_if(next.mapped().objects, [this](const object_key& key) { return !is_open(key); });
  begin({.peer = next.key(),
         .kind = scope::merge,
         .request = next.mapped().number,
         .objects = std::move(next.mapped().objects)},
        now);
}

// The peer for a check that waits, or null. A job may not have opened the objects, and another tab has the
// same disk.
const peer* comparison::peer_for_check() const {
  if (checks_.empty()) return nullptr;
  return with_.peers.latest([this](const peer& each) {
    return each.attached ? each.attached == role::server : with_.peers.is_machine(each);
  });
}

void comparison::stop() {
  // Among other causes, the first question wakes a sleeping space, which then has a new id.
  if (run_ && run_->kind == scope::check && ++failed_checks_ < most_checks) {
    checks_.insert(run_->objects.begin(), run_->objects.end());
    if (run_->objects.empty()) {
      for (const std::shared_ptr<object>& each : with_.objects.opened()) checks_.insert(each->key());
    }
  }
  run_.reset();
  with_.copies.clear();
  with_.questions.clear();
  with_.copied.abandon();
}

void comparison::leave(replica_id peer) {
  if (partner() == peer) {
    stop();
    // A request wakes a sleeping space, which then has a new id. After a long pause, it would sleep again.
    if (std::exchange(may_repeat_repair_, false)) repair_at_ = instant{0};
  }
  merges_.erase(peer);
  reverse_checks_.erase(peer);
  finished_turns_.erase(peer);
}

// The peer does not answer, or its batches do not come. A later round begins another comparison.
void comparison::cut_off(instant now) {
  with_.copies.drop(now);
  stop();
}

void comparison::enter(phase next) {
  [[maybe_unused]] const phase before = std::exchange(run_->now_in, next);
  assert(next != phase::asking || before == phase::awaiting || before == phase::pausing);
  assert(next != phase::awaiting || before == phase::asking);
  assert(next != phase::catching_up || before == phase::awaiting);
  assert(next != phase::pausing || before == phase::catching_up);
  assert(next == phase::asking || !run_->next);
  assert(next != phase::catching_up || (run_->last && with_.questions.finished()));
}

// Begins to ask about all objects, or once more if the peer has copied something itself. What it copied is in
// no batch that this node could wait for.
void comparison::pass(instant now) {
  run& my = *run_;
  my.first.reset();
  my.last.reset();
  my.began = now;
  my.vector = with_.versions.hash();
  my.successor = {};
  with_.questions.begin_pass();
  const auto ask_about = [&](const object_key& key) {
    with_.questions.ask(is_open(key) ? question{.object = key, .tells = question::about::sum}
                                     : question{.object = key, .receipts = receipts_request()});
  };
  if (my.kind == scope::all) {
    with_.questions.ask_about_all();
  } else if (!my.objects.empty() || (my.kind != scope::check && my.kind != scope::reverse)) {
    for (const object_key& key : my.objects) with_.questions.notes_on(key), ask_about(key);
  } else {
    for (const std::shared_ptr<object>& each : with_.objects.opened()) ask_about(each->key());
  }
  proceed(now);
}

// Does what is next in the current phase.
void comparison::proceed(instant now) {
  run& my = *run_;
  switch (my.now_in) {
    case phase::asking:
      if (my.next || with_.copies.have_room()) return ask(now);
      my.retry = now + object::step_pause;
      return;
    case phase::awaiting:
      if (with_.fragments.brings_chunk(my.peer)) return void(my.retry = now + retry_min);
      return ++my.tries <= (with_.copies.empty() ? most_tries : most_tries_with_parts) ? send(now)
                                                                                       : cut_off(now);
    case phase::catching_up:
      return catch_up(now);
    case phase::pausing:
      // Two nodes that copy from each other unsettle each other with each pass. So the one with the higher id
      // lets the other one finish first.
      my.retry = std::min(my.yields_until, my.progressed + std::max(last_wait, 4 * my.copy_time));
      if (my.retry > now) return;
      if (my.passes == most_passes) return stop();
      enter(phase::asking);
      return pass(now);
  }
}

void comparison::catch_up(instant now) {
  run& my = *run_;
  std::uint64_t behind = 0;
  bool all_here = true;
  for (const auto* entries : {&my.last->vector, &my.last->later}) {
    for (const version_vector::entry& each : *entries) {
      if (with_.origins.contains(each)) continue;
      all_here = false;
      if (with_.fragments.brings_batch(each.origin, now)) my.progressed = now;
      behind += each.sequence - std::min(each.sequence, with_.origins.received(each.origin));
    }
  }
  if (std::exchange(my.behind, behind) > behind) my.progressed = now;  // a long train takes its time
  const bool settled = my.last->strays == my.first->strays;
  if (all_here) with_.copies.on_last_batches();
  const duration waited = now - my.progressed;
  if (!all_here && waited >= patience()) return start_over(now);
  if (waited >= last_wait)
    std::ranges::for_each(with_.copies.waiting(),
                          [this](const object_key& key) { with_.questions.skip(key); });
  if (settled && all_here && with_.copies.handed_over()) return finish(now);
  if (!settled && with_.copies.handed_over()) {
    enter(phase::pausing);
    with_.copies.drop(now);
    my.pull = instant::max();
    my.retry = now + object::step_pause * (1 << ++my.passes);
    return;
  }
  if (all_here) my.pull = instant::max();
  my.retry = now + object::step_pause;
}

// How long this node waits without progress for the last batches. It relies on an offer to learn that they
// are in no log. A shorter timeout instead would drop a large copy whenever the disk or the link of the peer
// is slow.
duration comparison::patience() const {
  if (run_->successor == replica_id{}) return last_wait;
  // The log of a third node may still bring them. But once the wait has cost as much time as the copy, a new
  // copy is the better bet. The node backs off if writers keep overtaking the log, or it would fill the link.
  duration wait = std::max(run_->copy_time, object::step_pause);
  for (unsigned count = quick_restarts; count < run_->restarts && wait < last_wait; ++count) wait *= 2;
  return std::min(wait, last_wait);
}

void comparison::start_over(instant now) {
  const peer* const next = with_.peers.find(run_->successor);
  const unsigned restarts = run_->restarts + 1;
  cut_off(now);
  if (next != nullptr) begin_all(*next, true, now);
  if (run_) run_->restarts = restarts;
}

void comparison::ask(instant now) {
  run& my = *run_;
  const peer* const to = with_.peers.find(my.peer);
  if (!to) return cut_off(now);
  if (!my.next) {
    my.next = questions::draft{
        .body = {.claims = !my.first || with_.copies.want_claims() || with_.questions.finished(),
                 .time = with_.identity.wall()},
        .room = std::min({with_.options.chunk_bytes, with_.options.wire.frame_bytes / 4,
                          peer_table::demand_for(*to, now).bytes()})};
  }
  my.retry = now;
  for (std::size_t left = object::steps_at_once; !with_.questions.compose(*my.next, my.lagging, now);) {
    if (std::exchange(my.next->paused, false)) my.retry = now + object::step_pause;
    if (--left == 0 || my.retry > now) return;
  }
  fetch body = std::move(my.next->body);
  my.next.reset();
  if (body.questions.empty() && !body.others && !body.claims) {
    my.retry = now + object::step_pause;
    return;
  }
  // An answer to an earlier process at this endpoint may still arrive, and must not have this number.
  body.number = ++questions_ + static_cast<std::uint32_t>(with_.identity.id().value);
  body.receipts = body.others.has_value();
  // Each brief process would fetch the whole of an object that the peer has not opened.
  if (my.kind == scope::check || my.kind == scope::reverse)
    body.checked = my.objects.empty() ? to->strays + 1 : UINT64_MAX;
  // A node that neither lags nor has a gap has got the early deltas already. One without room would refuse
  // the receipts of the state along with them.
  body.early = (my.lagging || (body.checked == 0 && !with_.gaps.all().empty())) &&
               with_.objects.set_aside_bytes() < with_.postponed.unopened_limit();
  for (question& each : body.questions) {
    const auto known = with_.questions.all_notes().find(each.object);
    each.early = known != with_.questions.all_notes().end() ? known->second.early : std::nullopt;
  }
  if (body.claims && my.first) body.strays = my.first->strays + 1;
  my.asked = std::move(body);
  enter(phase::awaiting);
  my.tries = 0;
  send(now);
}

void comparison::send(instant now) {
  run& my = *run_;
  const peer* const to = with_.peers.find(my.peer);
  if (!to) return cut_off(now);
  // Each retry waits longer, since the answer may be large or the link slow.
  my.retry = now + std::max(retry_min, 2 * with_.peers.wait_for(*to)) *
                       (std::int64_t{1} << std::min(my.tries, most_tries));
  my.asked.demand = peer_table::demand_for(*to, now);
  with_.out.send(to->endpoint, my.asked);
}

void comparison::on_chunk(peer& from, chunk body, instant now) {
  std::size_t size = 0;
  for (const piece& each : body.pieces) {
    for (const bytes& part : each.parts) size += part.size();
  }
  with_.stats.payload_in += size;
  with_.peers.on_answer(from, body.answers, size, now);
  // Only the answer to the last question counts: the others are about what this node had before. A range that
  // was equal at one time, or at one peer, need not be equal at another.
  if (!awaits(from) || run_->asked.number != body.number) return;
  const auto falls = [](const piece& a, const piece& b) { return a.object >= b.object; };
  const auto mixed = [](const piece& each) {
    return std::ranges::adjacent_find(each.unequal, std::greater_equal<>()) != each.unequal.end();
  };
  if (std::ranges::adjacent_find(body.pieces, falls) != body.pieces.end() ||
      std::ranges::any_of(body.pieces, mixed))
    throw decode_error("the contents of a chunk are not in order");
  if (body.claims) {
    version_vector::check(body.claims->vector);
    version_vector::check(body.claims->later);
  }
  run& my = *run_;
  const fetch asked = std::move(my.asked);
  my.unlisted.merge(body.unlisted);
  const bool at_end = my.first && with_.questions.finished() && asked.questions.empty() && !asked.others;
  // A peer of version 0.2 makes no claims while it has updates that are in no batch yet.
  const bool refuses_claims = asked.claims && !body.claims;
  if (asked.claims && body.claims) on_claims(*body.claims, body.calm, now);
  if (asked.claims && body.claims && at_end) {
    my.last = std::move(body.claims);
    enter(phase::catching_up);
    my.pull = my.progressed = now;
    my.copy_time = now - my.began;
    with_.copies.tick(now);
    return catch_up(now);
  }
  enter(phase::asking);
  my.retry = now + object::step_pause;
  if (refuses_claims && (!my.first || at_end)) return;
  auto found = body.pieces.begin();
  for (const question& each : asked.questions) {
    if (body.until && *body.until < each.object) break;
    for (; found != body.pieces.end() && found->object < each.object; ++found)
      take(*found, nullptr, from.id, now);
    const bool says = found != body.pieces.end() && found->object == each.object;
    if (says) {
      take(*found++, &each, from.id, now);
    } else {
      advance(each, nullptr);
    }
  }
  for (; found != body.pieces.end(); ++found) take(*found, nullptr, from.id, now);
  with_.questions.advance_others(asked, body.until);
  const auto busy = [](const piece& each) {
    return each.has == piece::extent::none && !each.receipts && !each.early;
  };
  if (body.pieces.empty() || !std::ranges::all_of(body.pieces, busy)) proceed(now);
}

// Takes what the peer had when it began an answer.
void comparison::on_claims(claims told, std::uint64_t calm, instant now) {
  run& my = *run_;
  if (my.first) return with_.copies.on_claims(my.peer, *my.first, told, calm, now);
  my.first = std::move(told);
  if (my.kind == scope::all) with_.origins.look_ahead(my.first->vector);
  // A server that lacks batches may lack an erase.
  if (with_.identity.reads_only() && is_server(my.peer) &&
      std::ranges::equal(my.first->vector, with_.versions.entries()))
    with_.copies.let_overrule(my.vector);
}

// Returns false if the piece is no object, or one that was erased.
bool comparison::follow_era(piece& found, replica_id from, instant now) {
  const object_key& key = found.object;
  if (key.type != 0) return with_.copies.is_restored(key) || with_.direct.enter_era(key, from, now);
  bytes told = found.parts.empty() ? bytes() : std::move(found.parts.front());
  if (key.era > with_.objects.era(key.name) && erasure::decode(told, key.era).restores) {
    with_.copies.add_restore(key, std::move(told), from);
  } else {
    with_.direct.enter_era(key, from, now, told);
  }
  return false;
}

// Takes what the peer says of an object. `asked` is null if this node did not know the object.
void comparison::take(piece& found, const question* asked, replica_id from, instant now) {
  // The peer may have set deltas of a later era aside, so this gap counts even if the object is erased here.
  if (found.object.type != 0 && gaps::decode(found.lacks).awaited_era() != 0)
    with_.questions.notes_on(found.object).lacks.merge(found.lacks);
  if (!follow_era(found, from, now)) return with_.questions.drop(found.object);
  with_.objects.name_type(found.object.type, found.type_name);
  questions::notes& known = with_.questions.notes_on(found.object);
  known.lacks.merge(found.lacks);
  if (found.early) known.early = found.early;
  if (const object_key here = in_current_era(with_.objects, found.object);
      !found.parts.empty() && with_.opener.list(here, now) != here)
    with_.copies.refuse(found.object, gap_cause::too_many_objects);
  // Deltas replace nothing. They are worth fetching only for an incomplete object, and while there is room.
  const bool wanted = with_.gaps.all().contains(found.object) &&
                      with_.objects.set_aside_bytes() < with_.postponed.unopened_limit() / 8 * 7;
  if (run_->kind == scope::compact && !found.open && !wanted)
    with_.copies.refuse(found.object, gap_cause::no_room);
  for (const bytes& part : found.parts) known.received += part.size();
  with_.copies.add(found.object, std::move(found.parts), asked && asked->tells == question::about::events);
  const question first{.object = found.object, .receipts = receipts_request()};
  if (take_receipts(found, asked ? *asked : first)) return;
  if (found.has != piece::extent::none || found.early) {
    known.busy_since = instant::max();
  } else if (with_.questions.skip_if_stuck(found.object, now)) {
    return;
  }
  known.from_state = found.open;
  if (asked && asked->tells == question::about::sum && found.has != piece::extent::some &&
      found.has != piece::extent::none)
    on_other_sum(found.object);
  if (with_.copies.refused(found.object)) return with_.questions.drop(found.object);
  advance(asked ? *asked : first, &found);
}

void comparison::on_other_sum(const object_key& key) {
  run_->differs = true;
  // A reader can have all receipts of its server, and still an entry that the server has erased again. The
  // server gives it no turn.
  const object_table::entry* const mine = with_.objects.find(key);
  if (with_.copies.overrule() && mine != nullptr &&
      has_old_receipts(*mine, with_.identity.wall(), with_.options))
    with_.questions.notes_on(key).needs_all = true;
}

void comparison::advance(const question& asked, const piece* found) {
  if (!with_.questions.advance(asked, found)) return;
  with_.copies.complete(asked.object, is_snapshot(asked.object));
  const auto known = with_.questions.all_notes().find(asked.object);
  if (known != with_.questions.all_notes().end() && known->second.needs_all && known->second.lacks.empty() &&
      asked.tells == question::about::events && asked.seen.empty())
    with_.copies.mark_whole(asked.object);
}

bool comparison::is_snapshot(const object_key& key) const {
  const auto known = with_.questions.all_notes().find(key);
  if (known == with_.questions.all_notes().end() || !known->second.from_state || is_open(key)) return false;
  const causal_context& lacks = known->second.lacks;
  return lacks.empty() ||
         lacks.intersection(gaps::encode(version_vector::batches(run_->first->vector), true)).empty();
}

// Takes a page of receipts. Returns true if the piece has nothing of the state.
bool comparison::take_receipts(const piece& found, const question& asked) {
  if (!asked.receipts || !found.receipts) return false;
  const auto& [receipts, next] = *found.receipts;
  with_.copies.add(found.object, receipts);
  if (const object_table::entry* const mine = with_.objects.find(found.object)) {
    const missed_receipts missed(*mine, receipts, with_.identity.wall(), with_.options);
    run_->missed |= mine->state && missed.any;
    // No server looks at the entries of a reader, which could make it erase any key in that way.
    const bool judges_itself = with_.identity.reads_only() ||
                               (role_rules(with_.options).erases_own_dead_entries && is_server(run_->peer));
    with_.questions.notes_on(found.object).needs_all |=
        missed.old && judges_itself && mine->state && asked.tells == question::about::sum;
  }
  const bool more = next.counter != 0 && asked.receipts->from < next && !with_.copies.refused(found.object);
  with_.questions.notes_on(found.object).has_receipts = !more;
  if (found.has != piece::extent::none) return false;
  question again{.object = found.object, .tells = asked.tells, .open = asked.open};
  if (more) again.receipts = {0, next};
  with_.questions.ask(again);
  return true;
}

void comparison::finish(instant now) {
  run done = std::move(*run_);
  run_.reset();
  const bool checks_some = done.kind == scope::check && !done.objects.empty();
  with_.copies.finish_restores(now);
  if (done.kind == scope::all) before_copy_ = with_.versions, copied_at_ = now;
  if (done.kind != scope::check && done.kind != scope::reverse) {
    with_.review.conclude(
        {done.kind == scope::all, *done.first, *done.last, done.unlisted, is_server(done.peer)}, now);
  }
  std::size_t wasted = 0;
  for (const auto& [key, found] : with_.questions.all_notes())
    wasted += with_.copies.refused(key) ? found.received : 0;
  if (done.kind == scope::compact) with_.compaction.finished(wasted, now);
  std::erase_if(done.objects, [&](const object_key& key) {
    return with_.copies.refused(key) || !is_open(key) || with_.questions.notes_on(key).from_state;
  });
  with_.copies.clear(true);
  with_.questions.clear();
  if (done.kind == scope::all) ++with_.stats.transfers;
  peer* const with = with_.peers.find(done.peer);
  if (!with || done.kind == scope::repair || done.kind == scope::compact) return;
  if (done.kind == scope::merge)
    return with_.out.send(
        with->endpoint, offer{.vector = {}, .number = done.request, .objects = done.objects, .answer = true});
  if (!checks_some) with->strays = done.first->strays;
  if (done.request != 0) finished_turns_[done.peer] = done.request;
  answer_turns(now);
  if (now < held_until_ && done.kind == scope::all && compared_with_ == replica_id{}) {
    // The peer's comparison takes about as long as this one. Then the other peers get their offers.
    const duration took = now - (held_until_ - hold_time);
    held_until_ = std::min(held_until_, now + std::max(took, least_hold));
    compared_with_ = done.peer;
    offer_to(*with, now);
  }
  // This node may hold an entry whose tombstone is gone everywhere. Only a peer that sees the entry can tell.
  const bool has_cause = done.missed || (done.differs && !done.lagging);
  if (done.kind == scope::check ? has_cause || !checks_some : done.kind == scope::all && has_cause)
    with_.out.send(with->endpoint, offer{.vector = {}, .turn = true});
}

// Names the batches with the tombstones that this node has made for these peers; see `dead_entries`.
void comparison::answer_turns(instant now) {
  if (finished_turns_.empty() || with_.postponed.is_merging()) return;
  with_.own.flush(now);
  version_vector all = with_.versions;
  if (!with_.own.is_folded() && !with_.own.is_stalled()) all.raise(with_.identity.id(), with_.own.needed());
  for (const auto& [who, request] : std::exchange(finished_turns_, {})) {
    const peer* const to = with_.peers.find(who);
    if (to == nullptr) continue;
    with_.out.send(
        to->endpoint,
        offer{.vector = {all.entries().begin(), all.entries().end()}, .number = request, .answer = true});
  }
}

void comparison::on_batches(instant now) {
  if (run_ && run_->now_in == phase::catching_up) run_->pull = run_->retry = now;
}

// Requests the last batches that the peer had. Rounds bring most of them.
void comparison::pull(instant now) {
  run_->pull = now + pull_pause;
  const peer* const from = with_.peers.find(run_->peer);
  if (!from) return;
  with_.out.send(from->endpoint, full_vector{static_cast<std::uint8_t>(wish::batches),
                                             with_.origins.received(), peer_table::demand_for(*from, now)});
}

void comparison::repair(instant now) {
  const peer* const from = with_.peers.random_peer(with_.random, now);
  repair_pause_ = std::clamp(2 * repair_pause_, repair_min, repair_max);
  may_repeat_repair_ = std::exchange(repair_at_, now + repair_pause_) != instant{0};
  std::vector<object_key> keys;
  for (const auto& each : with_.gaps.all()) keys.push_back(each.first);
  if (with_.peers.all().empty()) {  // nobody else has the entries
    for (const object_key& key : keys) with_.gaps.end_doubt(key);
  }
  if (from == nullptr) return;
  // The erasure usually comes in a batch. Only a comparison of all objects finds it otherwise.
  if (const auto since = with_.gaps.awaits_erasure();
      since && now - *since >= erasure_wait && !with_.origins.beyond_vector())
    return begin_all(*from, false, now);
  // Only a comparison of all objects shows whether those without room fit by now.
  if (keys.front() == gaps::unlisted() &&
      (with_.objects.size() < with_.options.max_objects || next_listing_ <= now)) {
    next_listing_ = now + listing_pause;
    return begin_all(*from, false, now);
  }
  std::erase_if(keys, [this](const object_key& key) {
    return !is_open(key) || with_.gaps.of(key).awaited_era() != 0;  // for unopened ones, see `compaction`
  });
  if (!keys.empty()) begin({.peer = from->id, .kind = scope::repair, .objects = std::move(keys)}, now);
}

void comparison::tick(instant now) {
  const std::size_t incomplete = with_.gaps.all().size();
  if (incomplete != incomplete_) {  // another object is incomplete, or the last repair succeeded
    incomplete_ = incomplete;
    repair_pause_ = {};
    repair_at_ = std::min(repair_at_, now + repair_min);
  }
  if (run_ && with_.copies.next() <= now) {
    with_.copies.tick(now);
    if (run_->now_in == phase::catching_up ||
        (run_->now_in == phase::asking && !run_->next && with_.copies.next() > now))
      run_->retry = now;
  }
  if (run_ && run_->retry <= now) proceed(now);
  if (run_ && run_->pull <= now) pull(now);
  answer_turns(now);
  if (!run_ && !with_.gaps.all().empty() && repair_at_ <= now) repair(now);
  if (!run_ && !merges_.empty()) begin_merge(now);
  if (auto job = run_ ? std::nullopt : with_.compaction.take_job(now))
    begin({.peer = job->peer, .kind = scope::compact, .objects = std::move(job->objects)}, now);
  if (!run_ && !reverse_checks_.empty() && held_until_ <= now)
    begin({.peer = reverse_checks_.begin()->first, .kind = scope::reverse}, now);
  if (const peer* const with = run_ ? nullptr : peer_for_check()) {
    const std::set<object_key> some = std::exchange(checks_, {});
    begin({.peer = with->id, .kind = scope::check, .objects = {some.begin(), some.end()}}, now);
  }
}

instant comparison::next() const {
  if (!finished_turns_.empty() && !with_.postponed.is_merging()) return instant{0};
  if (run_) return std::min({run_->retry, run_->pull, with_.copies.next()});
  if (!merges_.empty() || peer_for_check() != nullptr) return instant{0};
  return std::min({reverse_checks_.empty() ? instant::max() : held_until_, with_.compaction.next(),
                   with_.gaps.all().empty() ? instant::max() : repair_at_});
}

}  // namespace hearsay::gossip
