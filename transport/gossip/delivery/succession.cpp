// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/succession.hpp"

#include <algorithm>
#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

std::uint64_t trace_name(const object& of) { return wire::hash(wire::encode(of.key())); }

// Without a trace of its receipts, an author only begins another interval. Without that of its dots, the next
// holder could use one again. Returns false if such traces exceed the limit.
bool shorten(std::vector<writer_trace>& traces, std::size_t most) {
  while (traces.size() > most) {
    const auto oldest = std::ranges::find(traces, std::uint64_t{0}, &writer_trace::dots);
    if (oldest == traces.end()) return false;
    traces.erase(oldest);
  }
  return true;
}

}  // namespace

void succession::enter(phase next, instant now) {
  phase_ = next;
  since_ = now;
}

void succession::keep_own_id() {
  wants_ticket_ = hands_on_own_ = false;
  if (std::exchange(uses_ticket_, false)) with_.identity.write_as(with_.identity.id());
}

void succession::drop_tickets() {
  with_.pool.clear();
  with_.exchange.forget_claims();
  unclosed_.clear();
  wants_ticket_ = uses_ticket_ = hands_on_own_ = false;
}

// The id of this node takes the place of a ticket that no process may be able to use.
void succession::give_up_ticket() {
  keep_own_id();
  with_.pool.own().reset();
  hands_on_own_ = true;
}

// A delta that still waits for its time is of another writer, since the last stamp of the ticket is no longer
// in the future. Otherwise, one process with a fast clock would keep all others from their tickets.
bool succession::has_earlier_events(const object_key& key, instant now) const {
  const object_table::entry* const entry = with_.objects.find(key);
  return entry != nullptr && !with_.objects.incomplete().contains(key) &&
         std::ranges::all_of(entry->waiting.all(), [&](const set_aside_delta& each) {
           return each.reason == obstacle::future && each.retry > now;
         });
}

succession::fit succession::resume(const std::shared_ptr<object>& state, instant now) {
  if (!has_earlier_events(state->key(), now)) return fit::not_now;
  // The number of the writer's last delta may be among the receipts that wait.
  if (state->has_sums() && !with_.objects.at(state->key()).waiting.waiting_receipts().empty())
    return fit::not_now;
  const std::vector<writer_trace>& traces = with_.pool.own()->traces;
  const std::uint64_t name = trace_name(*state);
  if (std::ranges::find(traces, name, &writer_trace::object) == traces.end()) return fit::yes;
  const object::turn locked = state->try_turn();
  if (!locked) return fit::not_now;
  return locked->resume(name, traces) ? fit::yes : fit::never;
}

void succession::check_opened(const std::shared_ptr<object>& state, instant now) {
  if (phase_ > phase::running) return;
  // Rights belong to the id of a node, and a program recovers them in the name of that id.
  if (state->has_rights()) return keep_own_id();
  const fit found = uses_ticket_ ? resume(state, now) : fit::yes;
  if (found == fit::not_now) keep_own_id();
  if (found == fit::never) give_up_ticket();
}

void succession::choose(instant now) {
  // A second id would save nothing, and the writes so far may have to outlive an erasure.
  const bool needless = !wants_ticket_ || !with_.options.reuse_writers || with_.identity.has_continued() ||
                        !role_rules(with_.options).writes_under_ticket || with_.identity.reads_only() ||
                        (phase_ == phase::joining && with_.written.last_batch != dot());
  if (needless) return enter(phase::running, now);
  if (phase_ == phase::joining) enter(phase::asking, now);
  std::optional<ticket_pool::held>& own = with_.pool.own();
  if (phase_ == phase::asking) {
    if (!own) own = with_.pool.take();
    if (!own && with_.exchange.ask(now)) return void(next_ = with_.exchange.next());
    hands_on_own_ = !own;
    enter(own ? phase::waiting : phase::running, now);
    if (!own) return;
  }
  fit found = !own || with_.identity.time().is_future(own->last) ? fit::never
              : own->lacking.empty()                             ? fit::yes
                                                                 : fit::not_now;
  for (const auto& [key, slot] : with_.objects.all()) {
    if (found != fit::yes) break;
    if (slot.used) found = resume(slot.state, now);
  }
  if (own && !own->lacking.empty()) with_.exchange.ask_again(now);
  if (found == fit::not_now && now < since_ + patience) return void(next_ = now + object::step_pause);
  enter(phase::running, now);
  if (found == fit::never) give_up_ticket();
  if (found != fit::yes) return;
  with_.identity.time().witness(own->last);
  with_.identity.write_as(own->writer);
  uses_ticket_ = true;
  ++with_.stats.tickets_used;
}

void succession::end(bool retired, instant now) {
  if (phase_ > phase::running) return;
  std::optional<ticket_pool::held>& own = with_.pool.own();
  if (!retired) keep_own_id(), own.reset();
  // The server would take neither the tickets of a reader nor its receipts.
  if (with_.identity.reads_only()) drop_tickets();
  if (!role_rules(with_.options).hands_on_unused_id && with_.written.last_batch == dot())
    hands_on_own_ = false;
  if (hands_on_own_ && !own) own = ticket_pool::held{{with_.identity.id()}, {}, now};
  if (own) {
    for (const auto& [key, slot] : with_.objects.all()) {
      if (slot.used) unclosed_.push_back(slot.state);
    }
  }
  with_.exchange.end();
  enter(phase::closing, now);
  tick(now);
}

grant succession::end_at_once(const std::function<void()>& retire, instant now) {
  if (phase_ > phase::running) return {};
  delivered_ = at_once_ = true;
  retire();
  at_once_ = false;
  grant left = with_.exchange.grant_unasked();
  tick(now);
  return left;
}

void succession::close_ticket(instant now) {
  std::optional<ticket_pool::held>& own = with_.pool.own();
  bool usable = !with_.own.has_flaws();
  // An update that has begun before `end` has the old writer until it releases its object.
  std::erase_if(unclosed_, [&](const std::shared_ptr<object>& state) {
    const object::turn locked = own ? with_.own.sealed_turn(state, now) : nullptr;
    if (!locked) return !own;
    usable &= locked->leave_traces(trace_name(*state), own->writer == with_.identity.id(), own->traces);
    // A ticket that is always in use by short processes would keep its erased sums for ever.
    locked->hurry_sweep();
    with_.retention.sweep(state, *locked, now);
    return true;
  });
  with_.own.flush(now);
  constexpr std::size_t trace_bytes = 40;
  const std::size_t most =
      std::min(ticket_pool::most_traces, with_.options.wire.frame_bytes / 4 / trace_bytes);
  const bool overdue = !unclosed_.empty() && now >= since_ + patience;
  if (own && (!usable || with_.own.has_flaws() || overdue || !shorten(own->traces, most))) own.reset();
  if (own && !unclosed_.empty()) return void(next_ = now + object::step_pause);
  unclosed_.clear();
  // A peer may still report an erasure that the updates have to outlive. They cannot once the ticket has
  // left.
  const bool at_stake = own && !with_.written.objects.empty() && !delivered_;
  const auto takes_tickets = [](const peer& each) { return each.handles_churn == true; };
  if (at_stake && with_.peers.latest(takes_tickets) != nullptr && now < since_ + patience)
    return void(next_ = since_ + patience);
  if (own) {
    own->was_own = true;
    own->last = std::max(own->last, with_.identity.time().last());
    with_.pool.add(*std::exchange(own, std::nullopt));
  }
  enter(phase::bequeathing, now);
}

void succession::bequeath(instant now) {
  if (with_.pool.has_spare() && with_.exchange.offer(now)) return void(next_ = with_.exchange.next());
  // Nobody will write under the remaining ids, so any node may remove their erased sums.
  std::vector<replica_id> left = with_.pool.ready();
  with_.pool.clear();
  const bool keeps_own = hands_on_own_ && !with_.exchange.has_granted(with_.identity.id());
  std::erase(left, with_.identity.id());
  // The last node without a disk has nobody to tell, and would report these receipts as lost updates.
  if (!with_.options.storage && with_.peers.latest() == nullptr) left.clear();
  write_receipts(
      [&](object& each) {
        bool changed = keeps_own && each.retire(with_.identity.id(), {});
        for (const replica_id id : left)
          changed |= with_.objects.is_current(each.key()) && each.retire_ticket(id);
        return changed;
      },
      now);
  enter(phase::ended, now);
}

void succession::write_receipts(const std::function<bool(object&)>& write, instant now) {
  with_.own.flush(now);
  before_receipts_ = last_update();
  for (const std::shared_ptr<object>& each : with_.objects.opened()) {
    if (write(*each)) with_.flushes.touched(each, now);
  }
  with_.own.flush(now);
  after_receipts_ = with_.written.number;
}

std::uint64_t succession::last_update() const {
  return with_.written.number == after_receipts_ ? before_receipts_ : with_.written.number;
}

void succession::on_delivered(instant now) {
  if (is_ending() && !std::exchange(delivered_, true)) next_ = now;
}

void succession::tick(instant now) {
  next_ = instant::max();
  with_.pool.update(now);
  if (phase_ < phase::running && with_.joining.done()) choose(now);
  if (phase_ == phase::closing) close_ticket(now);
  if (phase_ == phase::bequeathing && !at_once_) bequeath(now);
}

}  // namespace hearsay::gossip
