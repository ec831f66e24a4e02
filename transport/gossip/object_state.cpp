// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cassert>
#include <exception>
#include <iterator>
#include <utility>

#include <hearsay/crdt/errors.hpp>
#include <hearsay/gossip/detail/object_state.hpp>

namespace hearsay::gossip {
namespace {

void add_sums_of(const any_value& state, cursor& at, strips all, std::vector<strips::tally>& to,
                 const expiry& expired) {
  all.endings_from = expired.endings_before;
  state.add_sums(at, all, to, expired);
}

}  // namespace

object_state::object_state(any_value* state) : state_(*state) {}
object_state::~object_state() = default;

void object_state::gather() {
  if (!has_recent()) return;
  if (!pending_.joined) pending_.joined = state_.blank();
  take_recent(*pending_.joined);
}

object::merged object_state::merge(object::decoded_parts parts, std::uint64_t wall, std::size_t budget) {
  std::ranges::move(parts, std::back_inserter(arriving_));
  wall_ = wall;
  merge_arriving(budget);
  return take_outcome();
}

void object_state::merge_arriving(std::size_t budget) {
  if (arriving_.empty()) return;
  while (spent_ < budget && !arriving_.empty()) {
    const std::shared_ptr<object::decoded> next = std::move(arriving_.front());
    arriving_.pop_front();
    spent_ += next->size;
    try {
      ended_.on_delta(any_value::of(*next));
      change([&](any_value& changes) { state_.absorb(any_value::of(*next), changes); });
    } catch (const collision_error& error) {
      outcome_.collision = error.what();
    } catch (...) {
      outcome_.error = describe(std::current_exception());
      arriving_.clear();
    }
  }
  spent_ = arriving_.empty() ? 0 : spent_ - budget;
  if (arriving_.empty()) end_entries(wall_);
}

void object_state::change(hearsay::detail::function_ref<void(any_value&)> make) {
  const value_ptr changes = state_.blank();
  const std::uint64_t before = version_++;
  listeners_.observe(state_.address(), false, [&] {
    make(*changes);
    return changes->is_bottom() ? nullptr : changes->address();
  });
  if (changes->is_bottom()) version_ = before;
  outcome_.changed |= version_ != before;
}

object::merged object_state::take_outcome() {
  merged result = std::exchange(outcome_, {});
  result.unfinished = !arriving_.empty();
  result.changed |= result.unfinished;
  return result;
}

bool object_state::knows(const object::decoded& delta) const {
  const value_ptr changes = state_.blank();
  state_.copy()->absorb(any_value::of(delta), *changes);
  return changes->is_bottom();
}

bool object_state::empty() const { return state_.is_bottom(); }
bool object_state::has_pending() const { return has_recent() || !pending_.empty(); }

void object_state::restart(any_value& fresh) {
  assert(arriving_.empty() && "nobody may see half a delta");
  gather();
  pending_.merge_into(fresh);
  const value_ptr before = state_.blank();
  before->move_from(state_);
  state_.move_from(fresh);
  ++version_;
  ended_ = {};
  outcome_.changed = true;
  if (!before->is_bottom() || !state_.is_bottom()) listeners_.restart(state_.address(), before->address());
}

void object_state::add_all_to_pending() {
  assert(arriving_.empty() && "nobody may see half a delta");
  value_ptr all = state_.copy();
  ended_.hide(*all, 0);
  if (all->is_bottom()) return;
  gather();
  pending_.deltas.clear();
  pending_.joined = std::move(all);
}

std::unique_ptr<object::decoded> object_state::part(cursor& at, std::size_t max_bytes,
                                                    const causal_context& seen, std::uint64_t wall) const {
  assert(arriving_.empty() && "nobody may see half a delta");
  value_ptr found = state_.blank();
  state_.part(at, max_bytes, seen, *found);
  ended_.hide(*found, wall);
  if (!seen.empty() && found->is_bottom()) return nullptr;
  return found;
}

object::progress object_state::prepare_hash(const expiry& expired) {
  if (hash_.version().value_or(version_) != version_ && !std::exchange(hash_, {}).value())
    return object::progress::changed;
  try {
    add_hash(hash_, expired);
  } catch (const std::exception&) {
    hash_ = {};
    return object::progress::done;
  }
  return hash_.value() ? object::progress::done : object::progress::more;
}

std::optional<std::uint64_t> object_state::hash(const expiry& expired) {
  while (prepare_hash(expired) != object::progress::done) {
  }
  return !has_pending() && hash_.version() == version_ ? hash_.value() : std::nullopt;
}

void object_state::add_hash(state_hash& to, const expiry& expired) {
  assert(arriving_.empty() && "nobody may see half a delta");
  if (!to.version() && hash_.version() == version_) to = hash_;
  to.step(state_, version_, expired);
  if (to.value() && to.version() == version_) hash_ = to;
}

void object_state::add_events(cursor& at, causal_context& to) const { state_.add_events(at, to); }

void object_state::add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to,
                            const expiry& expired) const {
  add_sums_of(state_, at, all, to, expired);
}

void object_state::add_sums(const object::decoded& part, const strips& all, std::vector<strips::tally>& to,
                            const expiry& expired) const {
  const value_ptr entries = state_.blank();
  state_.overlap(any_value::of(part), *entries);
  std::vector<strips::tally> before(to.size());
  for (cursor at; !at.end;) add_sums_of(*entries, at, all, before, expired);
  entries->merge(any_value::of(part));
  for (cursor at; !at.end;) add_sums_of(*entries, at, all, to, expired);
  for (std::size_t i = 0; i < to.size(); ++i) to[i].sum -= before[i].sum;
}

std::unique_ptr<object::decoded> object_state::difference(cursor& at, const strips& all,
                                                          std::vector<strips::tally>& unequal,
                                                          const expiry& expired, std::uint64_t wall) const {
  assert(arriving_.empty() && "nobody may see half a delta");
  value_ptr found = state_.blank();
  state_.difference(at, all, unequal, expired, *found);
  ended_.hide(*found, wall);
  if (found->is_bottom()) return nullptr;
  return found;
}

deadline object_state::next_deadline() const { return state_.next_deadline(); }

object::merged object_state::expire(std::uint64_t wall) {
  end_entries(wall);
  return take_outcome();
}

void object_state::end_entries(std::uint64_t wall) {
  assert(arriving_.empty() && "nobody may see half a delta");
  if (state_.next_deadline().passed(wall))
    change([&](any_value& ended) { ended_.expire(state_, wall, ended); });
  listeners_.complete();
  if (const auto failure = listeners_.take_failure()) outcome_.failure = describe(failure);
}

std::uint64_t object_state::ended_until() const { return ended_.until(); }

void object_state::confirm_endings(std::uint64_t wall) {
  ended_.drop([wall](std::uint64_t until) { return until <= wall; });
}

void object_state::undo_endings(std::uint64_t wall) {
  assert(arriving_.empty() && "nobody may see half a delta");
  ended_.hide(state_, wall);
  ended_.drop([wall](std::uint64_t until) { return until > wall; });
  ++version_;
}

std::vector<ended_note> object_state::endings() const { return ended_.saved(); }

void object_state::restore(const ended_note& note) {
  const value_ptr removals = state_.parse(note.removals, wire::limits::none());
  ended_.add(note.until, *removals);
  state_.merge(*removals);
  ++version_;
}

bool object_state::fold(const expiry& expired, instant now) {
  assert(arriving_.empty() && "nobody may see half a delta");
  state_.forget_tombstones(expired.tombstones_before);
  if (now < collect_at_) return false;
  collect_at_ = now + expired.collect_every;
  const bool first = !has_pending();
  const value_ptr removed = state_.blank();
  listeners_.observe(state_.address(), true, [&] {
    state_.collect(*removed);
    return removed->is_bottom() ? nullptr : removed->address();
  });
  if (removed->is_bottom()) return false;
  ++version_;
  pending_.add(*removed);
  listeners_.complete();
  return first;
}

}  // namespace hearsay::gossip
