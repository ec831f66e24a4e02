// SPDX-License-Identifier: BSL-1.0
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cassert>

#include <hearsay/gossip/detail/ledger/ledger.hpp>
#include <hearsay/wire/codec.hpp>

namespace hearsay::gossip {
namespace {

constexpr std::size_t most_recalled = 1024;    // batches that one call of `recall` decodes
constexpr std::uint64_t deadline_step = 16'000;  // ms; a hash in steps takes less

}  // namespace

ledger::ledger(const gossip::options& options, replica self, writer_test forgotten, counters& stats,
               event_list& events)
    : options_(options),
      key_(std::as_bytes(std::span(options.cluster))),
      forgotten_(std::move(forgotten)),
      stats_(stats),
      events_(events),
      log_(options.log_bytes),
      objects_(options, versions_, stats, events,
               {.touched = [this](const auto& of, instant now) { touched(of, now); },
                .outliving = [this](const auto& key, const auto& of,
                                    std::uint64_t era) { return outliving(key, of, era); },
                .repaired =
                    [this](const causal_context& batches) {
                      // The disk gets them only with the next checkpoint.
                      if (recorder_)
                        batches.for_each_interval([this](replica_id origin, interval some) {
                          recorder_->skipped(origin, some.lo - 1);
                        });
                    }}) {
  self.time().limit_lead(static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(options.max_clock_lead).count()));
  replicas_.push_back(std::make_unique<replica>(std::move(self)));
  self_ = writer_ = replicas_.back().get();
  if (options.storage) recorder_.emplace(options, *options.storage, objects_);
}

const bytes* ledger::find(dot batch) const {
  const auto made = std::ranges::find(unconfirmed_, batch, &unconfirmed_batch::name);
  return made == unconfirmed_.end() ? log_.find(batch.by, batch.counter) : &made->body;
}

void ledger::become(replica fresh, instant now) {
  assert(fresh.id() != self().id() && "the numbers of batches begin again, so the id must be new");
  flush(now);
  sealed_ = 0;
  replicas_.push_back(std::make_unique<replica>(std::move(fresh)));
  self_ = writer_ = replicas_.back().get();
  objects_.announce_again();
}

void ledger::retire(replica_id next, replica_id heir, instant now) {
  const std::set<replica_id> ids{self().id(), writer().id()};
  // First the new writer: an update that comes after the orders must not use one of these ids.
  replicas_.push_back(std::make_unique<replica>(next, self().time().successor()));
  writer_ = replicas_.back().get();
  for (const std::shared_ptr<object>& each : objects_.opened()) {
    for (const replica_id id : ids) {
      if (each->retire(id, heir)) touched(each, now);
    }
  }
  flush(now);
}

std::shared_ptr<object> ledger::open(const std::shared_ptr<object>& fresh, instant now) {
  std::shared_ptr<object> state = objects_.open(fresh, self().time(), now);
  if (state == fresh) repair_from_log(state->key(), now);
  // A process that runs for seconds must remove tombstones, too.
  if (const object::turn locked = state == fresh ? state->try_turn() : nullptr) sweep(state, *locked, now);
  return state;
}

bool ledger::may_reuse_dots(const object_key& key) const {
  if (continued_ != self().id()) return false;
  const object_table::entry* const entry = objects_.find(key);
  if (entry == nullptr) return false;
  const auto stored = [this](const set_aside_delta& each) { return each.number <= loaded_deltas_; };
  return objects_.incomplete().contains(key) || std::ranges::any_of(entry->waiting.all(), stored);
}

void ledger::correct_clock(replica_id id, instant now) {
  const timestamp last = self().time().last();
  objects_.accept(last);
  become(replica(id, self().time().anew()), now);
  tell_correction(last);
}

void ledger::tell_correction(timestamp last) {
  const std::uint64_t ahead = last.milliseconds() - self().time().wall();
  events_.add(
      event_kind::clock_corrected, {}, {},
      fmt::format(
          "this node's clock was {} minutes ahead, and is right again. Peers accept the updates "
          "that it made meanwhile at {:%Y-%m-%d %H:%M} UTC at the latest, and no earlier those that it "
          "makes to the same keys",
          ahead / 60'000, fmt::gmtime(static_cast<std::time_t>(last.milliseconds() / 1000))));
}

void ledger::renew(replica_id id, instant now) {
  offline_since_ = 0;  // whole states must not outlive an erasure
  rename(id, now);
  for (const std::shared_ptr<object>& each : objects_.opened()) {
    each->resend();
    touched(each, now);
  }
}

bool ledger::enter_era(const object_key& key, replica_id by, instant now) {
  if (key.era > objects_.era(key.name)) {
    objects_.strayed(key);
    if (recorder_) recorder_->copied();
  }
  const bool current = objects_.enter_era(key, by, now);
  repeat_writes(now);
  return current;
}

object_table::taken ledger::take_parts(const object_key& key, delta_parts& parts, instant now,
                                       const snapshot_source* snapshot) {
  using source = object_table::source;
  mingle();
  const source from = !ahead_.empty() || objects_.incomplete().contains(key) ? source::copy : source::check;
  const object_table::taken result = objects_.take(key, parts, {}, from, self().time(), now, snapshot);
  // A checkpoint writes the deltas of an unopened object at once. It need not begin again for each snapshot.
  const object_table::entry* const entry = objects_.find(key);
  const bool open = entry != nullptr && entry->state;
  if (recorder_ && !result.busy && (open || (result.news && snapshot == nullptr))) recorder_->copied();
  if (recorder_ && result.news && gaps().of(key).doubt) recorder_->skipped(folded_origins, 0);
  return result;
}

// From now on, the next process cannot tell this node's writes from those of others.
void ledger::mingle() {
  if (!std::exchange(mingled_, true) && recorder_) recorder_->forget_own_since();
}

void ledger::raise(replica_id origin, std::uint64_t sequence, instant now) {
  const std::uint64_t before = versions_.at(origin);
  assert(sequence >= before && "the version vector never falls");
  assert(!folded_.contains(origin) && "an origin is in the version vector or folded, never both");
  assert((log_.floor(origin) == sequence || log_.find(origin, sequence)) &&
         !log_.find(origin, sequence + 1) && "peers can ask for exactly the batches that the vector names");
  if (versions_.raise(origin, sequence)) recent_.changed(origin, before, sequence, now, window());
}

causal_context ledger::recall(const object_key& key, const causal_context& batches, std::size_t most,
                              const std::function<bool(delta_parts&, dot)>& take) const {
  causal_context recalled;
  batches.for_each_interval([&](replica_id origin, interval range) {
    for (auto sequence = std::max(range.lo, log_.floor(origin) + 1); most > 0 && sequence <= range.hi;
         --most) {
      const std::uint64_t first = sequence;
      delta_parts parts;
      bool whole = true;
      for (bool more = true; more; ++sequence) {
        const bytes* const body = find({origin, sequence});
        if (!body) return;
        try {
          batch contents = decode_batch(*body, {origin, sequence}, options_.wire);
          whole &= sequence != first || (contents.train & batch::continues) == 0;
          more = (contents.train & batch::more_follows) != 0;
          for (object_delta& each : contents.deltas) {
            if (each.object == key) parts.add(std::move(each));
          }
        } catch (const decode_error&) {
          whole = more = false;
        }
      }
      if (whole && (parts.encoded.empty() || take(parts, {origin, first})))
        recalled.insert(origin, {first, sequence - 1});
    }
  });
  return recalled;
}

void ledger::repair_from_log(const object_key& key, instant now) {
  if (objects_.find(key) == nullptr) return;
  const causal_context lacks = gaps().of(key).batches;
  gaps().close(key, recall(key, lacks, most_recalled, [&](delta_parts& parts, dot batch) {
                 const auto result =
                     objects_.take(key, parts, batch, object_table::source::log, self().time(), now);
                 return !result.busy && !result.refused;
               }));
}

std::optional<std::vector<bytes>> ledger::logged_parts(const object_key& key,
                                                       const causal_context& batches) const {
  std::vector<bytes> all;
  const causal_context found = recall(key, batches, SIZE_MAX, [&](delta_parts& parts, dot) {
    std::ranges::move(parts.encoded, std::back_inserter(all));
    return true;
  });
  return found.covers(batches) ? std::optional(std::move(all)) : std::nullopt;
}

gossip::claims ledger::claims() const {
  gossip::claims found;
  found.strays = objects_.strays();
  const auto waiting = objects_.waiting_for_program();
  std::map<replica_id, std::uint64_t> most = ahead_;
  for (const version_vector::entry& each : versions_.entries()) most[each.origin] = merged(each.origin);
  if (sealed_ != 0) most[self().id()] = sealed_;
  for (const auto& [origin, sequence] : versions_.entries()) {
    const auto first = waiting.find(origin);
    const std::uint64_t claimed = first == waiting.end() ? sequence : std::min(sequence, first->second - 1);
    if (claimed != 0) found.vector.push_back({origin, claimed});
    if (claimed == most[origin]) most.erase(origin);
  }
  for (const auto& [origin, sequence] : most) found.later.push_back({origin, sequence});
  return found;
}

void ledger::look_ahead(std::span<const version_vector::entry> vector) {
  for (const auto& [origin, sequence] : vector) {
    if (origin == self().id() || reached(origin) >= sequence) continue;
    std::uint64_t& most = ahead_[origin];
    most = std::max(most, sequence);
  }
}

void ledger::look_ahead_no_more() {
  if (!std::exchange(ahead_, {}).empty()) objects_.strayed();  // `claims` no longer names these batches
}

bool ledger::contains(const version_vector::entry& batch) const {
  if (batch.origin == folded_origins || batch.origin == self().id() || !has_room(batch.origin)) return true;
  return merged(batch.origin) >= batch.sequence;
}

std::uint64_t ledger::merged(replica_id origin) const {
  const auto ahead = ahead_.find(origin);
  return std::max(reached(origin), ahead == ahead_.end() ? 0 : ahead->second);
}

void ledger::join(instant now) {
  for (const auto& [origin, sequence] : std::exchange(ahead_, {})) {
    if (reached(origin) >= sequence || !has_room(origin)) continue;
    if (recorder_) recorder_->skipped(origin, reached(origin));
    folded_.erase(origin);
    log_.skip_to(origin, sequence);
    raise(origin, sequence, now);
  }
}

bool ledger::has_room(replica_id origin) const {
  return versions_.at(origin) != 0 || versions_.entries().size() < options_.max_origins;
}

std::uint64_t ledger::reached(replica_id origin) const {
  const auto found = folded_.find(origin);
  return found == folded_.end() ? versions_.at(origin) : found->second.sequence;
}

bool ledger::foldable(replica_id origin) const {
  return origin != folded_origins && origin != self().id() && forgotten_(origin);
}

cutoffs ledger::expired(std::uint64_t wall) const {
  return {.tombstones_before = tombstones_before(wall, options_.keep_removals),
          .deadlines_before = deadline::from_milliseconds(wall / deadline_step * deadline_step),
          .key = &key_,
          .keep = options_.keep_removals,
          .wall = wall,
          .writer = writer().id()};
}

cutoffs ledger::expired() const {
  const std::uint64_t wall = self().time().wall();
  cutoffs result = expired(wall);
  const std::uint64_t step = cutoff_step(options_.keep_removals);
  result.deadlines_before = deadline::from_milliseconds((wall / step + 2) * step);
  return result;
}

void ledger::fold(timestamp horizon, instant now) {
  const std::uint64_t wall = self().time().wall();
  std::erase_if(folded_, [wall](const auto& each) { return each.second.until <= wall; });
  const auto forget_after = static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(options_.members->forget_after).count());
  std::vector<version_vector::entry> due;
  std::vector<replica_id> others;
  for (const version_vector::entry& each : versions_.entries()) {
    if (!foldable(each.origin)) continue;
    if (std::ranges::binary_search(foldable_, each.origin)) {
      due.push_back(each);
    } else {
      others.push_back(each.origin);
    }
  }
  for (const auto& [origin, sequence] : due) {
    assert(origin != self().id() && "this node would number its next batch from 1 again");
    folded_[origin] = {sequence, wall + forget_after};
    versions_.drop(origin);
    recent_.drop(origin);
    log_.drop(origin);
    objects_.forget(origin, now);
  }
  foldable_ = std::move(others);
  if (std::exchange(horizon_, horizon) == horizon && horizon.value > versions_.at(folded_origins)) {
    log_.skip_to(folded_origins, horizon.value);
    raise(folded_origins, horizon.value, now);
  }
}

void ledger::expire(std::uint64_t agreed, instant now) {
  // The parts of a checkpoint lack the entries in the notes, so it has to save these notes, too.
  const bool saving = recorder_ && recorder_->running();
  for (const std::shared_ptr<object>& each : objects_.opened()) {
    const object::turn locked = each->try_turn();
    if (!locked) continue;  // nothing of this is urgent
    if (!saving) locked->confirm_expiries(agreed);
    sweep(each, *locked, now);
  }
}

void ledger::sweep(const std::shared_ptr<object>& state, object_state& locked, instant now) {
  if (objects_.sweep(state, locked, expired(), now) && recorder_) recorder_->copied();
}

void ledger::undo_expiries(const std::function<void()>& new_id, instant now) {
  const std::uint64_t wall = self().time().wall();
  if (!objects_.ttls().after(wall)) return;
  bool busy = false;
  for (const auto& [key, each] : objects_.all()) {
    if (!each.state || !each.state->has_ttls()) continue;
    const object::turn locked = each.state->try_turn();
    busy |= !locked;
    if (!locked || locked->expired_until() <= wall + wall_clock::tolerance) continue;
    new_id();
    locked->undo_expiries(wall);
    objects_.strayed(key);
    gaps().doubt(key, objects_.all_batches(), gap_cause::expired_early, now);
    if (recorder_) recorder_->copied();
  }
  if (!busy) objects_.ttls().none_after(wall);
}

void ledger::unfold(replica_id origin, instant now) {
  const auto found = folded_.find(origin);
  if (found == folded_.end() || !has_room(origin)) return;
  const std::uint64_t sequence = found->second.sequence;
  folded_.erase(found);
  log_.skip_to(origin, sequence);
  raise(origin, sequence, now);
}

const recent_changes& ledger::recent(instant now) {
  recent_.settle(now, window());
  return recent_;
}

duration ledger::window() const {
  if (options_.hot_window > duration{0}) return options_.hot_window;
  const auto rounds = static_cast<std::int64_t>(std::bit_width(versions_.entries().size())) + 4;
  return rounds * std::max(options_.round_min, options_.round_max);
}

}  // namespace hearsay::gossip
