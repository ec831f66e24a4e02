// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cassert>
#include <exception>
#include <iterator>
#include <set>
#include <utility>

#include <hearsay/crdt/errors.hpp>
#include <hearsay/gossip/detail/object/object_state.hpp>

namespace hearsay::gossip {
namespace {

void add_sums_of(const any_value& state, cursor& at, strips all, std::vector<strips::tally>& to,
                 const cutoffs& expired) {
  all.endings_from = expired.deadlines_before;
  state.add_sums(at, all, to, expired);
}

}  // namespace

object_state::object_state(any_value* state, const any_value::traits& type)
    : state_(*state), receipts_(type.sums), authors_(type.continuable) {}
object_state::~object_state() = default;

void object_state::gather() {
  copy_noted();
  if (!has_recent()) return;
  if (!pending_.joined) pending_.joined = state_.blank();
  take_recent(*pending_.joined);
}

void object_state::close_delta(std::size_t max_bytes, const wire::limits& limits) {
  if (!noted_.empty() && !has_recent() && !pending_.joined) {
    pending_.receipt.merge(receipts_.issue());
    if (pending_.encode_slice(state_, noted_, max_bytes, limits)) noted_ = {};
  }
  gather();
  if (pending_.joined) pending_.receipt.merge(receipts_.issue());
}

void object_state::rename_foreign() {
  receipts_.add();
  if (!receipts_.has_foreign() || !has_recent()) return;
  const std::vector<stamp> foreign = receipts_.take_foreign();
  const value_ptr recent = state_.blank();
  take_recent(*recent);
  pending_.add(*recent);
  const value_ptr renamed = state_.restamped(*recent, [&](const receipts::rival_writes& pair) {
    const stamp written = pair.theirs.written;
    const bool here =
        pair.mine && pair.mine->written == written && std::ranges::binary_search(foreign, written);
    return here ? std::optional(receipts_.rename(pair)) : std::nullopt;
  });
  if (renamed) update_itself([&](any_value& delta) { state_.absorb(*renamed, delta); });
}

bool object_state::update_itself(hearsay::detail::function_ref<void(any_value&)> make) {
  copy_noted();
  const value_ptr delta = state_.blank();
  listeners_.observe(state_.address(), true, [&] {
    make(*delta);
    return delta->is_bottom() ? nullptr : delta->address();
  });
  if (delta->is_bottom()) return false;
  ++version_;
  wrote_itself_ = true;
  pending_.add(*delta);
  return true;
}

object_state::merged object_state::merge(decoded_parts parts, std::uint64_t wall, std::size_t budget,
                                         const causal_context& receipt, const causal_context& erased) {
  copy_noted();  // now, because a reader may merge the parts, at the same time as a flush
  // An expired tombstone would beat the entry that the object is meant to take.
  if (dead_entries_ == dead_entry_rule::take && arriving_.empty()) {
    const cutoffs expired{.tombstones_before = tombstones_before(wall, keep_removals_),
                          .keep = keep_removals_};
    has_dropped_ |= state_.forget_tombstones(state_.expired_tombstones(expired));
  }
  if (!erased.empty()) arriving_.push_back({.part = nullptr, .receipt = erased});
  if (parts.empty() && !receipt.empty()) parts.emplace_back();
  for (auto& each : parts)
    arriving_.push_back(
        {std::move(each), !receipt.empty(), {}, &each == &parts.front(), &each == &parts.back()});
  if (!receipt.empty()) arriving_.back().receipt = receipt;
  wall_ = wall;
  merge_arriving(budget);
  // Only now, on the engine's thread: a reader that has merged the parts does not keep a flush out.
  if (answers_ && arriving_.empty()) {
    pending_.add(*answers_);
    answers_.reset();
    outcome_.updated = true;
  }
  return take_outcome();
}

void object_state::allow_repairs(bool allowed) {
  repairs_ = rescues_ && allowed;
  if (!repairs_) rescued_.reset();
}

void object_state::answer_with(const any_value& delta) {
  wrote_itself_ = true;
  answers_ ? answers_->merge(delta) : void(answers_ = delta.copy());
}

// The other parts of the delta are at the front of `arriving_`.
value_ptr object_state::find_rescue(const arriving_part& first) const {
  if (first.is_last) return state_.rescue(*first.part);
  const auto end = std::next(std::ranges::find_if(arriving_, &arriving_part::is_last));
  const auto gives_cause = [this](const arriving_part& each) { return state_.may_need_rescue(*each.part); };
  if (!gives_cause(first) && std::none_of(arriving_.begin(), end, gives_cause)) return nullptr;
  const value_ptr whole = first.part->copy();
  for (auto each = arriving_.begin(); each != end; ++each) whole->merge(*each->part);
  return state_.rescue(*whole);
}

// A part may have only some of the events that belong together, so nothing is judged before the last one.
void object_state::repair() {
  const auto carry_out = [this](const value_ptr& answer) {
    if (answer) answer_with(*answer), merge_part(*answer, false);
  };
  carry_out(std::exchange(rescued_, nullptr));
  carry_out(state_.resolve(std::exchange(unresolved_, {})));
}

// An entry that was erased before never reaches the state. Its tombstone does, and goes to all peers.
void object_state::merge_part(any_value& part, bool with_receipt) {
  const value_ptr tombstones =
      state_.restamped(part, [&, expired = tombstones_before(wall_, keep_removals_)](const auto& pair) {
        return receipts_.judge(pair, with_receipt, expired);
      });
  if (tombstones && dead_entries_ != dead_entry_rule::take) part.merge(*tombstones);
  if (tombstones && dead_entries_ == dead_entry_rule::erase_again) answer_with(*tombstones);
  expired_.on_delta(part);
  if (listeners_.need_delta(false)) return change([&](any_value& changes) { state_.absorb(part, changes); });
  assert(noted_.empty() && "a flush would send what this part changes");
  const std::uint64_t before = version_++;  // in case of an exception
  listeners_.observe_keys(state_.address(), false, [&] {
    if (!state_.merge_news(part)) version_ = before;
    return version_ != before;
  });
  outcome_.changed |= version_ != before;
}

void object_state::merge_arriving(std::size_t budget) {
  if (arriving_.empty()) return;
  while (spent_ < budget && !arriving_.empty()) {
    const arriving_part next = std::move(arriving_.front());
    arriving_.pop_front();
    try {
      if (replaced_) {
        spent_ += next.part->size;
        ++version_;
        state_.merge(*next.part);
      } else if (next.part) {
        if (repairs_ && next.is_first) rescued_ = find_rescue(next), unresolved_ = {};
        if (cursor all; repairs_) next.part->add_events(all, unresolved_);
        spent_ += next.part->size;
        merge_part(*next.part, next.with_receipt);
        if (repairs_ && next.is_last) repair();
      }
      if (!next.receipt.empty() || arriving_.empty()) receipts_.add(next.receipt);
    } catch (const collision_error& error) {
      outcome_.collision = error.what();
      for (arriving_part& each : arriving_) each.receipt = {};  // some entries of this part are missing
    } catch (...) {
      outcome_.error = describe(std::current_exception());
      arriving_.clear();
    }
    if (replaced_ && (next.is_last || arriving_.empty())) end_restart();
  }
  spent_ = arriving_.empty() ? 0 : spent_ - budget;
  if (arriving_.empty()) expire_entries(wall_);
}

void object_state::change(hearsay::detail::function_ref<void(any_value&)> make) {
  copy_noted();
  const value_ptr changes = state_.blank();
  const std::uint64_t before = version_++;
  listeners_.observe(state_.address(), false, [&] {
    make(*changes);
    return changes->is_bottom() ? nullptr : changes->address();
  });
  if (changes->is_bottom()) version_ = before;
  outcome_.changed |= version_ != before;
}

object_state::merged object_state::take_outcome() {
  merged result = std::exchange(outcome_, {});
  result.unfinished = !arriving_.empty();
  result.changed |= result.unfinished;
  return result;
}

bool object_state::knows(const any_value& delta) const {
  const value_ptr changes = state_.blank();
  state_.copy()->absorb(delta, *changes);
  return changes->is_bottom();
}

bool object_state::empty() const { return state_.is_bottom(); }
bool object_state::has_pending() const { return has_recent() || !noted_.empty() || !pending_.empty(); }

void object_state::restart(any_value& fresh, const decoded_parts& content) {
  assert(arriving_.empty() && "nobody may see half a delta");
  replaced_ = state_.blank();
  replaced_->move_from(state_);
  state_.move_from(fresh);
  ++version_;
  expired_ = {};
  receipts_.clear();
  sweeper_ = {};
  answers_.reset();
  wrote_itself_ = false;
  outcome_.changed = true;
  add_all_to_pending();
  // An object that was empty may stay so until the engine merges the content as a delta.
  if (content.empty() || replaced_->is_bottom()) return end_restart();
  for (const auto& each : content) arriving_.push_back({.part = each, .is_last = &each == &content.back()});
}

void object_state::end_restart() {
  const value_ptr before = std::move(replaced_);
  if (!before->is_bottom() || !state_.is_bottom()) listeners_.restart(state_.address(), before->address());
}

void object_state::add_all_to_pending() {
  assert(arriving_.empty() && "nobody may see half a delta");
  value_ptr all = state_.copy();
  expired_.hide(*all, 0);
  if (all->is_bottom()) return;
  gather();
  for (const auto& each : std::exchange(pending_.deltas, {})) pending_.receipt.merge(each.receipt);
  pending_.joined = std::move(all);
  pending_.whole_state = true;
}

value_ptr object_state::part(cursor& at, std::size_t max_bytes, const causal_context& seen,
                             std::uint64_t wall) const {
  assert(arriving_.empty() && "nobody may see half a delta");
  value_ptr found = state_.blank();
  state_.part(at, max_bytes, seen, *found);
  expired_.hide(*found, wall);
  if (!seen.empty() && found->is_bottom()) return nullptr;
  return found;
}

object_state::progress object_state::prepare_hash(const cutoffs& expired) {
  if (hash_.version().value_or(version_) != version_ && !std::exchange(hash_, {}).value())
    return progress::changed;
  try {
    add_hash(hash_, expired);
  } catch (const std::exception&) {
    hash_ = {};
    return progress::done;
  }
  return hash_.value() ? progress::done : progress::more;
}

std::optional<std::uint64_t> object_state::hash(const cutoffs& expired) {
  while (prepare_hash(expired) != progress::done) {
  }
  return !has_pending() && hash_.version() == version_ ? hash_.value() : std::nullopt;
}

void object_state::add_hash(state_hash& to, const cutoffs& expired) {
  assert(arriving_.empty() && "nobody may see half a delta");
  if (!to.version() && hash_.version() == version_) to = hash_;
  to.step(state_, version_, expired);
  if (to.value() && to.version() == version_) hash_ = to;
}

void object_state::add_events(cursor& at, causal_context& to) const { state_.add_events(at, to); }

void object_state::add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to,
                            const cutoffs& expired) const {
  add_sums_of(state_, at, all, to, expired);
}

void object_state::add_sums(const any_value& part, const strips& all, std::vector<strips::tally>& to,
                            const cutoffs& expired) const {
  const value_ptr entries = state_.blank();
  state_.overlap(part, *entries);
  std::vector<strips::tally> before(to.size());
  for (cursor at; !at.end;) add_sums_of(*entries, at, all, before, expired);
  entries->merge(part);
  for (cursor at; !at.end;) add_sums_of(*entries, at, all, to, expired);
  for (std::size_t i = 0; i < to.size(); ++i) to[i].sum -= before[i].sum;
}

value_ptr object_state::difference(cursor& at, const strips& all, std::vector<strips::tally>& unequal,
                                   const cutoffs& expired, std::uint64_t wall) const {
  assert(arriving_.empty() && "nobody may see half a delta");
  value_ptr found = state_.blank();
  state_.difference(at, all, unequal, expired, *found);
  expired_.hide(*found, wall);
  if (found->is_bottom()) return nullptr;
  return found;
}

deadline object_state::next_deadline() const { return state_.next_deadline(); }

object_state::merged object_state::expire(std::uint64_t wall) {
  // A reader may have finished a merge, whose next step has to report any error.
  merged of_merge = std::exchange(outcome_, {});
  expire_entries(wall);
  return std::exchange(outcome_, std::move(of_merge));
}

void object_state::expire_entries(std::uint64_t wall) {
  assert(arriving_.empty() && "nobody may see half a delta");
  if (state_.next_deadline().passed(wall)) {
    has_expired_ = true;
    change([&](any_value& ended) { expired_.expire(state_, wall, ended); });
  }
  listeners_.complete();
  if (const auto failure = listeners_.take_failure()) outcome_.failure = describe(failure);
}

std::uint64_t object_state::expired_until() const { return expired_.until(); }

void object_state::confirm_expiries(std::uint64_t wall) {
  expired_.drop([wall](std::uint64_t until) { return until <= wall; });
}

void object_state::undo_expiries(std::uint64_t wall) {
  assert(arriving_.empty() && "nobody may see half a delta");
  copy_noted();
  expired_.hide(state_, wall);
  expired_.drop([wall](std::uint64_t until) { return until > wall; });
  ++version_;
}

std::vector<expiry_note> object_state::expiry_notes() const { return expired_.saved(); }

void object_state::restore(const expiry_note& note) {
  const value_ptr removals = state_.parse(note.removals, wire::limits::none());
  copy_noted();
  expired_.add(note.until, *removals);
  state_.merge(*removals);
  ++version_;
}

void object_state::keep_removals_for(duration time) {
  keep_removals_ = time;
  receipts_.keeps_losers = time == duration{0};
}

object_state::swept object_state::sweep(const cutoffs& expired, instant now) {
  assert(arriving_.empty() && "nobody may see half a delta");
  has_dropped_ |= state_.forget_tombstones(state_.expired_tombstones(expired));
  swept result;
  if (expired.may_write && sweeper_.due(expired, now)) {
    cutoffs own = expired;
    own.writer = authors_.of(expired.writer);
    std::set<replica_id> mine{own.writer};
    for (const replica_id each : expired.tickets) mine.insert(authors_.of_ticket(each));
    const auto is_final = [&](replica_id by) { return mine.contains(by) || receipts_.finished(by); };
    result.updated = update_itself(
        [&](any_value& removed) { result.aged = sweeper_.sweep(state_, is_final, own, now, removed); });
    listeners_.complete();
    const std::size_t kept = sweeper_.kept_bytes(), waste = kept + receipts_.scattered_bytes();
    wasted_ = waste > much_waste && waste + kept > state_.memory() ? waste : 0;
  }
  result.wasted = wasted_;
  return result;
}

void object_state::hurry_sweep() {
  if (state_.type().sums && !(authors_.used().empty() && authors_.continued().empty())) sweeper_.hurry();
}

bool object_state::resume(std::uint64_t name, std::span<const writer_trace> traces) {
  for (const writer_trace& each : traces) {
    if (each.object != name) continue;
    // A copy from a peer lacks the dots of the entries that have just ended there; see `expired_entries`.
    if (state_.last_dots(each.author).value_or(0) < each.dots) return false;
    if (each.stamped != timestamp()) receipts_.resume(each.author, each.stamped);
  }
  return true;
}

bool object_state::leave_traces(std::uint64_t name, bool own, std::vector<writer_trace>& traces) const {
  for (const replica_id author : own ? authors_.used() : authors_.continued()) {
    writer_trace trace{name, author};
    const auto same = [&](const writer_trace& each) { return each.object == name && each.author == author; };
    if (const auto before = std::ranges::find_if(traces, same); before != traces.end()) {
      trace = *before;
      traces.erase(before);
    }
    // A stale sum of a product would let new dots of one field hide the missing ones of another.
    if (trace.dots != 0 || has_expired_ || state_.next_deadline() != deadline()) {
      const auto dots = state_.last_dots(author);
      if (!dots) return false;
      trace.dots = *dots;
    }
    trace.stamped = receipts_.resumable(author, trace.stamped);
    if (trace.dots != 0 || trace.stamped != timestamp()) traces.push_back(trace);
  }
  return !receipts_.wrote_ahead();  // the next holder could make the same stamp
}

bool object_state::is_blank() {
  return empty() && !has_pending() && listeners_.empty() && receipts_.all().empty() && expired_.until() == 0;
}

}  // namespace hearsay::gossip
