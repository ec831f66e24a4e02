// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <stdexcept>
#include <typeinfo>

#include <hearsay/gossip/object_table.hpp>

namespace hearsay::gossip {
namespace {

constexpr duration retry_failed = std::chrono::seconds(1);
constexpr duration retry_busy = std::chrono::milliseconds(2);
constexpr std::int64_t longest_wait_ms = 10'000;  // until a stamp is tried again: the clock may be corrected

// Returns by how many milliseconds a stamp is too far in the future, or 0. If the wall clock was set back,
// stamps that follow on those accepted before are accepted, too.
std::int64_t too_early(timestamp stamp, clock& time, timestamp accepted, duration lead) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(lead).count();
  const auto by = [&] {
    const std::uint64_t most = std::max(time.wall() + static_cast<std::uint64_t>(ms),
                                        std::max(time.last(), accepted).milliseconds() + 1'000);
    return stamp.milliseconds() <= most ? 0 : static_cast<std::int64_t>(stamp.milliseconds() - most);
  };
  if (by() > 0) time.confirm(stamp);  // this node's own clock may have been corrected just now
  return by();
}

}  // namespace

void object_table::restore(const object_key& key, entry known, const std::string& type_name, instant now) {
  if (!type_name.empty()) types_.try_emplace(key.type, type_name);
  if (key.type == 0) erased_.emplace(now, key);
  const causal_context lacks = std::exchange(known.lacks, {});
  const set_aside_deltas waiting = std::exchange(known.waiting, {});
  known.since = now;
  const auto at = objects_.insert_or_assign(key, std::move(known)).first;
  for (const set_aside_delta& each : waiting.all()) set_aside(at, each, {}, now);
  set_lacks(key, lacks, now);
}

const object_table::entry* object_table::find(const object_key& key) const {
  const auto found = objects_.find(key);
  return found == objects_.end() ? nullptr : &found->second;
}

std::shared_ptr<object> object_table::open(std::shared_ptr<object> fresh, clock& time, instant now) {
  const object_key& key = fresh->key();
  if (key.name.empty() || key.name.size() > limits_.max_name_bytes) {
    throw std::invalid_argument(fmt::format("the name of an object must have 1 to {} bytes, not {}",
                                            limits_.max_name_bytes, key.name.size()));
  }
  if (const std::uint64_t now_in = era(key.name); now_in != 0) fresh->erase(now_in, false);
  auto at = objects_.find(key);
  if (at == objects_.end()) {
    // An object that the program opens may replace an unopened one.
    if (!make_room()) {
      const auto unopened =
          std::ranges::find_if(objects_, [](const auto& each) { return !each.second.state; });
      if (unopened == objects_.end()) {
        throw std::length_error(
            fmt::format("cannot open object '{}': {} objects are open already (option max_objects)", key.name,
                        objects_.size()));
      }
      drop_waiting(unopened, now);
      remove(unopened);
      overflowed_ = true;
    }
    at = make(key);
  }
  entry& slot = at->second;
  if (slot.state) {
    const object &here = *slot.state, &wanted = *fresh;
    if (typeid(here) != typeid(wanted))
      throw std::invalid_argument("'" + key.name + "' is open already, with another kind of mutex");
    return slot.state;
  }
  slot.state = std::move(fresh);
  slot.opened = time.wall();
  types_.try_emplace(key.type, slot.state->type_name());
  if (std::exchange(slot.lacks_all, false)) slot.lacks = all_batches();
  const set_aside_deltas waiting = take_waiting(at);
  for (const set_aside_delta& each : waiting.all()) {
    if (const auto refused = merge_or_refuse(*at, each.body, time, now, {.kept = each.kept}))
      postpone(at, each, *refused, now);
  }
  slot.state->learn(std::exchange(slot.departed, {}), now);
  if (!slot.lacks.empty()) {
    slot.since = now;
    incomplete_.insert(key);
  }
  report_conflict(key.name);
  return slot.state;
}

std::string object_table::announce(const object_key& key) {
  entry& slot = objects_.at(key);
  return std::exchange(slot.announced, true) ? std::string() : slot.state->type_name();
}

void object_table::announce_again() {
  for (auto& [key, slot] : objects_) slot.announced = false;
}

bool object_table::make_room() {
  if (objects_.size() < limits_.max_objects) return true;
  if (erased_.empty()) return false;
  remove(objects_.find(erased_.begin()->second));
  erased_.erase(erased_.begin());
  return true;
}

// All objects with the same name are in the same era.
std::uint64_t object_table::era(const std::string& name) const {
  const auto first = objects_.lower_bound({name});
  return first != objects_.end() && first->first.name == name ? first->first.era : 0;
}

object_key object_table::erase(const std::string& name, clock& time, instant now) {
  const object_key erased{name, 0, next_era(name, era(name), time.wall())};
  begin_era(erased, now);
  return erased;
}

bool object_table::enter_era(const object_key& key, replica_id by, instant now) {
  const std::uint64_t here = era(key.name);
  if (key.era <= here || !valid_era(key.name, key.era)) return key.era == here;
  begin_era({key.name, 0, key.era}, now);
  events_.add(event_kind::erased, by, key.name, "another node has erased the object");
  return true;
}

void object_table::begin_era(const object_key& key, instant now) {
  release_erased();
  std::vector<entry> held;
  auto at = objects_.lower_bound({key.name});
  while (at != objects_.end() && at->first.name == key.name) {
    take_waiting(at);
    incomplete_.erase(at->first);
    erased_.erase({at->second.since, at->first});
    if (at->second.state.use_count() > 1) {
      held.push_back({.state = at->second.state, .opened = at->second.opened});
    }
    at = remove(at);
  }
  for (entry& slot : held) {
    const bool outlives = slot.opened > era_start(key.era);
    if (outlives) outlived_.emplace_back(slot.state->key(), slot.state);
    slot.state->erase(key.era, outlives);
    held_.push_back(slot.state->key());
    objects_.emplace(slot.state->key(), std::move(slot));
  }
  if (make_room()) {
    objects_.emplace(key, entry{.since = now});
    erased_.emplace(now, key);
    changed(key);
  }
  forget_missing();
}

// Removes erased objects that the program has released. It checks two of them for each erasure, so that they
// do not accumulate.
void object_table::release_erased() {
  for (std::size_t left = std::min<std::size_t>(held_.size(), 2); left > 0; --left) {
    const object_key key = std::move(held_.front());
    held_.pop_front();
    const auto found = objects_.find(key);
    if (found == objects_.end() || !found->second.state) continue;
    if (found->second.state.use_count() > 1) {
      held_.push_back(key);
    } else if (found->second.state->empty()) {
      take_waiting(found);
      incomplete_.erase(key);
      remove(found);
    }
  }
}

object_table::map::iterator object_table::make(const object_key& key) {
  changed(key);
  return objects_.emplace(key, entry{.lacks_all = overflowed_}).first;
}

object_table::map::iterator object_table::remove(map::iterator which) {
  changed(which->first);
  retries_.erase(which->first);
  return objects_.erase(which);
}

bool object_table::apply(object_delta delta, dot batch, clock& time, instant now) {
  const object_key& key = delta.object;
  const std::uint64_t before = era(key.name);
  if (!enter_era(key, batch.by, now)) return false;
  if (key.type == 0) return key.era != before;
  auto at = objects_.find(key);
  if (at == objects_.end()) {
    if (!make_room()) {
      if (!std::exchange(overflowed_, true))
        events_.add(
            event_kind::no_room, batch.by, key.name,
            fmt::format(
                "updates of a new object are dropped: there are {} objects already (option max_objects)",
                objects_.size()));
      dropped(batch);
      return true;
    }
    at = make(key);
    if (!delta.type_name.empty()) types_.try_emplace(key.type, delta.type_name);
    events_.add(event_kind::unopened_object, batch.by, key.name, type_name(key.type));
  }
  if (!delta.type_name.empty()) {
    types_.try_emplace(key.type, delta.type_name);
    report_conflict(key.name);
  }
  changed(key);
  news_ = false;
  if (const auto refused = merge_or_refuse(*at, delta.delta, time, now, {})) {
    if (refused->early_ms != 0) clock_leads_[batch.by] = refused->early_ms;
    postpone(at, {std::move(delta.delta), batch}, *refused, now);
  }
  return news_;
}

std::optional<object_table::refusal> object_table::merge_or_refuse(const map::value_type& to,
                                                                   std::span<const std::byte> delta,
                                                                   clock& time, instant now,
                                                                   const circumstances& how) {
  const auto& [key, slot] = to;
  if (!slot.state) return refusal{obstacle::unopened};
  const auto tell = [&, &name = key.name](event_kind kind, std::string text) {
    if (!text.empty()) events_.add(kind, {}, name, std::move(text));
  };
  const std::shared_ptr<object> state = slot.state;  // a listener may change the table
  try {
    const auto decoded = state->decode(delta, limits_.wire);
    std::optional<refusal> waits;
    if (const auto early = how.kept ? 0 : too_early(decoded->newest, time, accepted_, limits_.max_clock_lead);
        early > 0) {
      waits = refusal{obstacle::future,
                      fmt::format("an update is stamped {} ms too far in the future and has to wait", early),
                      now + std::chrono::milliseconds(std::min(early, longest_wait_ms)),
                      static_cast<std::uint64_t>(early)};
      waits->rest =
          state->take_later(*decoded, decoded->newest.milliseconds() - static_cast<std::uint64_t>(early));
    }
    // A stamp from the future does not take the clock there.
    time.is_future(decoded->newest) ? accept(decoded->newest) : time.witness(decoded->newest);
    if (how.removals) *how.removals = state->take_removals(*decoded);
    object::merged merged = state->merge(*decoded);
    if (merged.busy) return refusal{obstacle::busy, {}, now + retry_busy};
    strays_ += how.stray && merged.changed ? 1 : 0;
    news_ |= merged.changed;
    if (merged.changed) endings_.note(state);
    if (!merged.collision.empty()) ++stats_.collisions;
    tell(event_kind::listener_failed, std::move(merged.failure));
    tell(event_kind::id_collision, std::move(merged.collision));
    return waits;
  } catch (const decode_error& error) {
    return refusal{obstacle::unreadable, fmt::format("an update cannot be decoded: {}", error.what())};
  } catch (const std::exception& error) {
    return refusal{obstacle::failed, fmt::format("an update cannot be merged: {}", error.what()),
                   now + retry_failed};
  } catch (...) {
    return refusal{obstacle::failed, "an update cannot be merged: an exception that is not a std::exception",
                   now + retry_failed};
  }
}

void object_table::postpone(map::iterator to, const set_aside_delta& delta, const refusal& why, instant now) {
  set_aside(to, {why.rest ? *why.rest : delta.body, delta.batch, why.reason, why.retry, delta.kept}, why.text,
            now);
}

void object_table::set_aside(map::iterator to, set_aside_delta delta, const std::string& text, instant now) {
  entry& slot = to->second;
  delta.kept |= keep_all_;
  if (slot.lacks_all && !delta.kept) return dropped(delta.batch);
  const obstacle reason = delta.reason;
  const auto alike = [reason](const set_aside_delta& each) { return each.reason == reason; };
  if (reason != obstacle::unopened && reason != obstacle::busy &&
      std::ranges::none_of(slot.waiting.all(), alike)) {
    events_.add(reason == obstacle::future ? event_kind::future_stamp : event_kind::unreadable,
                delta.batch.by, to->first.name, text);
  }
  if (delta.retry != instant::max()) {
    instant& next = retries_.try_emplace(to->first, instant::max()).first->second;
    next = std::min(next, delta.retry);
    retry_at_ = std::min(retry_at_, next);
  }
  const std::size_t before = slot.waiting.size_bytes();
  if (!slot.waiting.add(std::move(delta))) return;
  news_ = true;
  ++stats_.set_aside;
  by_size_.erase({before, to->first});
  by_size_.emplace(slot.waiting.size_bytes(), to->first);
  set_aside_bytes_ += slot.waiting.size_bytes() - before;
  while (set_aside_bytes_ > limits_.set_aside_bytes)
    drop_waiting(objects_.find(std::prev(by_size_.end())->second), now);
}

set_aside_deltas object_table::take_waiting(map::iterator of) {
  by_size_.erase({of->second.waiting.size_bytes(), of->first});
  set_aside_bytes_ -= of->second.waiting.size_bytes();
  return std::exchange(of->second.waiting, {});
}

void object_table::drop_waiting(map::iterator of, instant now) {
  entry& slot = of->second;
  const set_aside_deltas waiting = take_waiting(of);
  causal_context lacks = slot.lacks;
  for (const set_aside_delta& each : waiting.all()) {
    if (each.kept) {
      slot.waiting.add(each);
      continue;
    }
    dropped(each.batch);
    if (!slot.state) continue;
    if (each.batch.counter == 0) {
      lacks = all_batches();
    } else {
      lacks.insert(each.batch);
    }
  }
  changed(of->first);
  if (slot.state) {
    set_lacks(of->first, std::move(lacks), now);
  } else {
    slot.lacks_all = true;
    slot.lacks = {};
  }
}

void object_table::dropped(dot batch) {
  ++stats_.dropped;
  if (batch.counter != 0) return note_missing(batch);
  for (const auto& [origin, sequence] : versions_.entries()) note_missing({origin, 1});
}

void object_table::note_missing(dot batch) {
  std::uint64_t& first = missing_.try_emplace(batch.by, batch.counter).first->second;
  first = std::min(first, batch.counter);
}

void object_table::retry(clock& time, instant now) {
  if (retry_at_ > now) return;
  retry_at_ = instant::max();
  for (const auto& [key, next] : std::exchange(retries_, {})) {
    const auto at = objects_.find(key);
    if (at == objects_.end()) continue;
    if (next > now) {
      retries_.emplace(key, next);
      retry_at_ = std::min(retry_at_, next);
      continue;
    }
    const set_aside_deltas waiting = take_waiting(at);
    for (const set_aside_delta& each : waiting.all()) {
      const bool stray = each.reason != obstacle::busy || each.batch.counter == 0;
      const auto refused =
          each.retry <= now ? merge_or_refuse(*at, each.body, time, now, {.stray = stray, .kept = each.kept})
                            : refusal{each.reason, {}, each.retry};
      if (refused) postpone(at, each, *refused, now);
    }
  }
}

object_table::taken object_table::take_part(const object_key& key, std::span<const std::byte> part,
                                            std::unique_ptr<object::decoded>* removals, clock& time,
                                            instant now) {
  if (key.era != era(key.name)) return taken::merged;  // it has been erased meanwhile
  const auto at = objects_.find(key);
  if (at == objects_.end() || !at->second.state) return taken::unopened;
  changed(key);
  const auto refused = merge_or_refuse(*at, part, time, now, {.stray = true, .removals = removals});
  if (!refused) return taken::merged;
  return refused->reason == obstacle::busy ? taken::busy : taken::refused;
}

bool object_table::take_removals(const object_key& key, const object::decoded& removals) {
  const auto at = objects_.find(key);
  if (at == objects_.end() || !at->second.state) return true;
  changed(key);
  const object::merged merged = at->second.state->merge(removals);
  strays_ += merged.changed ? 1 : 0;
  return !merged.busy;
}

bool object_table::keep_part(const object_key& key, bytes part, instant now) {
  if (key.era != era(key.name)) return true;
  auto at = objects_.find(key);
  if (at == objects_.end()) {
    if (!make_room()) {
      overflowed_ = true;
      return false;
    }
    at = make(key);
  }
  changed(key);
  set_aside(at, {std::move(part), {}, obstacle::unopened, instant::max()}, {}, now);
  return !at->second.lacks_all;
}

std::map<replica_id, std::uint64_t> object_table::waiting_for_program() const {
  std::map<replica_id, std::uint64_t> first;
  for (const auto& [key, when] : retries_) {
    for (const set_aside_delta& each : objects_.at(key).waiting.all()) {
      if (each.reason != obstacle::busy || each.batch.counter == 0) continue;
      std::uint64_t& batch = first.try_emplace(each.batch.by, each.batch.counter).first->second;
      batch = std::min(batch, each.batch.counter);
    }
  }
  return first;
}

causal_context object_table::missing(const object_key& key) const {
  const entry* const slot = find(key);
  if (!slot) return overflowed_ ? all_batches() : causal_context();
  if (slot->lacks_all) return all_batches();
  causal_context all = slot->lacks;
  if (slot->state) {
    for (const set_aside_delta& each : slot->waiting.all()) {
      if (each.batch.counter == 0) return all_batches();
      all.insert(each.batch);
    }
  }
  return all;
}

void object_table::set_lacks(const object_key& key, causal_context lacks, instant now) {
  auto at = objects_.find(key);
  if (at == objects_.end()) {
    if (lacks.empty() || key.era != era(key.name)) return;
    overflowed_ = overflowed_ || !make_room();
    if (overflowed_) return;
    at = make(key);
  }
  entry& slot = at->second;
  const bool was = slot.lacks.empty();
  if (slot.lacks != lacks) changed(key);
  slot.lacks = std::move(lacks);
  slot.lacks.for_each_interval([this](replica_id origin, interval batches) {
    note_missing({origin, batches.lo});
  });
  if (slot.lacks.empty() == was) return;
  slot.since = now;
  if (!slot.state) return;
  if (was) {
    incomplete_.insert(key);
    events_.add(event_kind::incomplete, {}, key.name,
                "updates are missing because there was no room for them (option set_aside_bytes); peers are "
                "asked for them");
  } else {
    incomplete_.erase(key);
    events_.add(event_kind::repaired, {}, key.name, "peers have sent the missing updates");
  }
  forget_missing();
}

// Once all objects are complete, no batch is missing.
void object_table::forget_missing() {
  const auto complete = [](const auto& each) { return each.second.complete(); };
  if (!missing_.empty() && !overflowed_ && std::ranges::all_of(objects_, complete)) missing_.clear();
}

void object_table::forget(replica_id origin) {
  missing_.erase(origin);
  causal_context of_origin;
  of_origin.insert(origin, {1, std::numeric_limits<std::uint64_t>::max()});
  for (const object_key& key : std::set(incomplete_)) {
    const causal_context& lacks = objects_.at(key).lacks;
    if (lacks.max(origin) == 0) continue;
    events_.add(event_kind::updates_lost, origin, key.name,
                fmt::format("updates of node {} are lost: no remaining node has them", origin));
    set_lacks(key, lacks.minus(of_origin), {});
  }
}

std::uint64_t object_table::complete_up_to(replica_id origin) const {
  const auto found = missing_.find(origin);
  return found == missing_.end() ? versions_.at(origin) : found->second - 1;
}

bool object_table::waits_for_time() const {
  return std::ranges::any_of(retries_, [this](const auto& each) {
    const auto& waiting = objects_.at(each.first).waiting.all();
    return std::ranges::find(waiting, obstacle::future, &set_aside_delta::reason) != waiting.end();
  });
}

bool object_table::can_hash() const {
  const auto early = [](const set_aside_delta& each) { return each.reason == obstacle::future; };
  return incomplete_.empty() && !overflowed_ && std::ranges::all_of(by_size_, [&](const auto& each) {
           return std::ranges::all_of(objects_.at(each.second).waiting.all(), early);
         });
}

object::progress object_table::prepare_hash(const expiry& expired) const {
  if (!can_hash()) return object::progress::changed;
  std::size_t steps = object::steps_at_once;
  for (const auto& [key, slot] : objects_) {
    if (!slot.state) continue;
    auto made = slot.state->prepare_hash(expired);
    while (made == object::progress::more && --steps != 0) made = slot.state->prepare_hash(expired);
    if (made != object::progress::done) return made;
  }
  return object::progress::done;
}

std::optional<std::uint64_t> object_table::hash(const expiry& expired) const {
  if (!can_hash()) return std::nullopt;
  std::vector<std::pair<object_key, std::uint64_t>> states;
  for (const auto& [key, slot] : objects_) {
    if (key.type == 0) continue;
    const auto state = slot.state ? slot.state->hash(expired) : std::nullopt;
    if (!state) return std::nullopt;
    if (*state != object::no_content) states.emplace_back(key, *state);
  }
  return wire::hash(wire::encode(states));
}

std::vector<object_info> object_table::list() const {
  std::vector<object_info> all;
  for (const auto& [key, slot] : objects_) {
    if (key.type != 0 && !(slot.state && slot.state->empty())) all.push_back({key.name, type_name(key.type)});
  }
  return all;
}

std::string object_table::type_name(std::uint32_t tag) const {
  const auto found = types_.find(tag);
  return found == types_.end() ? std::string() : found->second;
}

void object_table::report_conflict(const std::string& name) {
  // Objects with the same name are adjacent in the table.
  std::string mine;
  std::vector<object_key> others;
  for (auto at = objects_.lower_bound({name, 0}); at != objects_.end() && at->first.name == name; ++at) {
    if (at->second.state) {
      mine = at->second.state->type_name();
    } else {
      others.push_back(at->first);
    }
  }
  if (mine.empty()) return;
  for (const object_key& other : others) {
    const std::string theirs = type_name(other.type);
    if (theirs.empty() || !conflicts_.insert(other).second) continue;
    events_.add(event_kind::type_conflict, {}, name,
                fmt::format("'{}' is a {} here and a {} elsewhere, so these are two separate objects", name,
                            mine, theirs));
  }
}

}  // namespace hearsay::gossip
