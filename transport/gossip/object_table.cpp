// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <limits>
#include <stdexcept>
#include <typeinfo>

#include <hearsay/gossip/detail/object_table.hpp>

namespace hearsay::gossip {
namespace {

constexpr duration retry_failed = std::chrono::seconds(1);
constexpr duration retry_busy = std::chrono::milliseconds(2);
constexpr duration merge_pause =
    std::chrono::microseconds(100);               // lets frames in between the steps of a merge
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

// False while the program uses the object.
bool looks_empty(object& state) {
  const object::turn locked = state.try_turn();
  return locked && locked->empty();
}

}  // namespace

void object_table::restore(const object_key& key, entry known, const std::string& type_name, instant now) {
  if (!type_name.empty()) types_.try_emplace(key.type, type_name);
  if (key.type == 0) erased_.emplace(now, key);
  const causal_context lacks = std::exchange(known.lacks, {});
  std::vector<set_aside_delta> waiting = known.waiting.take();
  known.since = now;
  const auto at = objects_.insert_or_assign(key, std::move(known)).first;
  for (set_aside_delta& each : waiting) set_aside(at, std::move(each), {}, now);
  set_lacks(key, lacks, now);
}

void object_table::continue_writer(timestamp start) {
  continued_ = true;
  // A peer that has read a part from the earlier process must not continue with its cursor.
  last_strays_.fill(strays_ = start.value);
  // New updates contain the writer's earlier sums. So they cannot outlive an erasure that this node has
  // missed.
  for (auto& [key, slot] : objects_) slot.opened = 1;
}

std::vector<std::shared_ptr<object>> object_table::opened() const {
  std::vector<std::shared_ptr<object>> found;
  for (const auto& [key, slot] : objects_) {
    if (slot.state) found.push_back(slot.state);
  }
  return found;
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
  if (const std::uint64_t now_in = era(key.name); now_in != 0) fresh->erase(now_in);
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
  fresh->authors().skip_to(unused_generation(key.name));
  slot.state = std::move(fresh);
  slot.state->adopt(limits_);
  const std::uint64_t wall = time.wall();
  if (slot.opened == 0) slot.opened = wall;
  if (!slot.ages.empty()) slot.state->private_turn()->restore_ages(std::exchange(slot.ages, {}));
  types_.try_emplace(key.type, slot.state->type_name());
  if (std::exchange(slot.lacks_all, false)) slot.lacks = all_batches();
  for (const ended_note& each : std::exchange(slot.ended, {})) {
    try {
      // The saved parts lack these entries. If the clock has gone back, peers have to send them again.
      if (each.until > wall + wall_clock::tolerance)
        slot.lacks.insert(ended_early);
      else
        slot.state->private_turn()->restore(each);
    } catch (const decode_error&) {
      slot.lacks.insert(ended_early);
    }
  }
  if (slot.lacks.contains(ended_early)) slot.doubted = all_batches();
  bool all_merged = true;
  for (set_aside_delta& each : take_waiting(at)) {
    // A receipt without parts comes from the storage, where it covers all deltas before it.
    if (each.parts.encoded.empty() && !all_merged) continue;
    auto refused = merge_or_refuse(at, each.parts, time, now, {.kept = each.kept, .at_once = true});
    all_merged &= !refused;
    if (refused && !each.parts.encoded.empty()) postpone(key, std::move(each), std::move(*refused), now);
  }
  endings_.note(slot.state);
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
  report_forgotten(erased_.begin()->second.name);
  remove(objects_.find(erased_.begin()->second));
  erased_.erase(erased_.begin());
  return true;
}

void object_table::report_forgotten(const std::string& name) {
  if (std::exchange(forgot_erased_, true)) return;
  events_.add(
      event_kind::no_room, {}, name,
      fmt::format("this node begins to forget which objects were erased, so a node that was away can bring "
                  "them back: it knows {} names already. Raise the option max_objects on all nodes",
                  objects_.size()));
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

// Where nobody knows which generations this id has used, the number of the era is above all of them.
std::uint64_t object_table::unused_generation(const std::string& name) const {
  const entry* const erased = find({name, 0, era(name)});
  const std::uint64_t known = erased != nullptr ? erased->generation : 0;
  return erased == nullptr || continued_ ? std::max(known, era(name)) : known;
}

void object_table::begin_era(const object_key& key, instant now) {
  release_erased();
  std::vector<entry> held;
  std::uint64_t generation = unused_generation(key.name);
  auto at = objects_.lower_bound({key.name});
  while (at != objects_.end() && at->first.name == key.name) {
    take_waiting(at);
    incomplete_.erase(at->first);
    erased_.erase({at->second.since, at->first});
    if (at->second.state) generation = std::max(generation, at->second.state->authors().unused());
    if (at->second.state.use_count() > 1) {
      held.push_back({.state = at->second.state, .opened = at->second.opened});
    }
    at = remove(at);
  }
  for (const entry& slot : held) {
    held_.push_back({key.name, slot.state->key().type, key.era});
    objects_.emplace(held_.back(), slot);
    retry_at(held_.back(), now);  // in case the program uses the object
  }
  if (make_room()) {
    objects_.emplace(key, entry{.since = now, .generation = generation});
    erased_.emplace(now, key);
    changed(key);
  } else if (held.empty()) {
    report_forgotten(key.name);
  }
  forget_missing();
  for (const entry& slot : held) {  // last, because this calls listeners
    const bool outlives = slot.opened > era_start(key.era);
    slot.state->erase(key.era, outlives ? std::optional(own_(slot.state, now)) : std::nullopt);
  }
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
    } else if (looks_empty(*found->second.state)) {
      if (const auto name = objects_.find({key.name, 0, key.era}); name != objects_.end())
        name->second.generation = std::max(name->second.generation, found->second.state->authors().unused());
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
  assert(which->second.waiting.size_bytes() == 0 &&
         "its deltas would count against set_aside_bytes for ever");
  assert(!incomplete_.contains(which->first) && "the node would try to repair it for ever");
  changed(which->first);
  retries_.erase(which->first);
  return objects_.erase(which);
}

bool object_table::apply(whole_delta delta, dot batch, clock& time, instant now) {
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
  if (auto refused = merge_or_refuse(at, delta.parts, time, now, {.writer = batch.by}))
    postpone(key, {std::move(delta.parts), batch}, std::move(*refused), now);
  return news_;
}

void object_table::prepare(whole_delta& delta, clock& time, instant now) {
  const entry* const slot = find(delta.object);
  if (!slot || !slot->state) return;
  std::size_t size = 0;
  try {
    while (delta.parts.decode_next(*slot->state, limits_.wire)) size += delta.parts.decoded.back()->size;
  } catch (...) {  // `apply` meets the same error, and reports it
  }
  // The object merges as much as arrives for it, so that trains cannot pile up.
  if (slot->merging) resume(delta.object, size, time, now);
}

std::optional<object_table::refusal> object_table::merge_or_refuse(map::iterator to, delta_parts& delta,
                                                                   clock& time, instant now,
                                                                   const circumstances& how) {
  const std::shared_ptr<object> state = to->second.state;  // a listener may change the table
  if (!state) return refusal{obstacle::unopened};
  assert(state->key().type == to->first.type && "a delta is decoded only as its own type");
  const auto failed = [&](const std::string& why) {
    return refusal{obstacle::failed, "an update cannot be merged: " + why, now + retry_failed};
  };
  try {
    const object::turn locked = state->try_turn(object::purpose::merge);
    if (!locked) return refusal{obstacle::busy, {}, now + retry_busy};
    while (delta.decode_next(*state, limits_.wire)) {
    }
    std::optional<refusal> waits = check_stamps(*state, delta, time, now, how);
    // Behind an unfinished merge, a delta only pays for its own size.
    const std::size_t budget = how.at_once          ? object::all_at_once
                               : to->second.merging ? std::min(delta.size_bytes(), merge_budget())
                                                    : merge_budget();
    static const causal_context none;  // the receipt waits with the rest
    object::merged result =
        locked->merge(std::exchange(delta.decoded, {}), time.wall(), budget, waits ? none : delta.receipt);
    if (how.stray && result.changed) strayed(state->key());
    if (!result.error.empty()) waits = failed(result.error);
    after_merge(state, *locked, std::move(result), now);
    return waits;
  } catch (const decode_error& error) {
    return refusal{obstacle::unreadable, fmt::format("an update cannot be decoded: {}", error.what())};
  } catch (...) {
    return failed(describe(std::current_exception()));
  }
}

std::optional<object_table::refusal> object_table::check_stamps(const object& type, delta_parts& delta,
                                                                clock& time, instant now,
                                                                const circumstances& how) {
  const auto latest = [&](timestamp object::decoded::*which) {
    timestamp found;
    for (const auto& each : delta.decoded) found = std::max(found, *each.*which);
    return found;
  };
  const auto lead_of = [&](timestamp stamp) {
    return how.kept ? 0 : too_early(stamp, time, accepted_, limits_.max_clock_lead);
  };
  std::optional<refusal> waits;
  if (const auto lead = lead_of(latest(&object::decoded::newest)); lead > 0) {
    if (how.writer != replica_id{}) clock_leads_[how.writer] = static_cast<std::uint64_t>(lead);
    // Only stamps that decide have to wait. A causal type would lose the old value, and lack the new one.
    const timestamp deciding = latest(&object::decoded::deciding);
    if (const auto early = lead_of(deciding); early > 0) {
      waits =
          refusal{obstacle::future,
                  fmt::format("an update is stamped {} ms too far in the future and has to wait", early),
                  now + std::chrono::milliseconds(std::min(early, longest_wait_ms)), std::vector<bytes>()};
      const std::uint64_t limit = deciding.milliseconds() - static_cast<std::uint64_t>(early);
      for (const auto& each : delta.decoded) {
        if (each->deciding.milliseconds() > limit) waits->rest->push_back(type.take_later(*each, limit));
      }
    }
  }
  // A stamp from the future does not take the clock there.
  const timestamp newest = latest(&object::decoded::newest), deciding = latest(&object::decoded::deciding);
  if (!time.is_future(newest)) {
    time.witness(newest);
  } else {
    time.is_future(deciding) ? accept(deciding) : time.witness(deciding);
  }
  return waits;
}

bool object_table::resume(const object_key& key, std::size_t budget, clock& time, instant now) {
  const std::shared_ptr<object> state = objects_.at(key).state;
  const object::turn locked = state->try_turn(object::purpose::merge);
  if (locked) after_merge(state, *locked, locked->merge({}, time.wall(), budget), now);
  return locked != nullptr;
}

void object_table::after_merge(const std::shared_ptr<object>& state, const object::content& locked,
                               object::merged result, instant now) {
  const object_key key = state->key();
  const auto tell = [&](event_kind kind, std::string text) {
    if (!text.empty()) events_.add(kind, {}, key.name, std::move(text));
  };
  if (result.updated) touched_(state, now);
  news_ |= result.changed;
  stats_.changes += result.changed ? 1 : 0;
  if (!result.collision.empty()) ++stats_.collisions;
  tell(event_kind::listener_failed, std::move(result.failure));
  tell(event_kind::id_collision, std::move(result.collision));
  const bool resumed = std::exchange(objects_.at(key).merging, result.unfinished);
  if (result.unfinished) return retry_at(key, now + merge_pause);
  endings_.note(state, locked);
  if (!resumed || result.error.empty()) return;
  // Nobody has the bytes of the parts that the object has dropped.
  tell(event_kind::unreadable, "an update cannot be merged: " + result.error);
  set_lacks(key, all_batches(), now);
}

std::size_t object_table::merge_budget() const {
  return object::steps_at_once * std::max<std::size_t>(limits_.flush_bytes, 256);
}

void object_table::retry_at(const object_key& key, instant when) {
  if (when == instant::max()) return;
  instant& next = retries_.try_emplace(key, when).first->second;
  next = std::min(next, when);
  retry_at_ = std::min(retry_at_, next);
}

void object_table::postpone(const object_key& key, set_aside_delta delta, refusal why, instant now) {
  const auto to = objects_.find(key);
  if (to == objects_.end()) return;  // a listener has erased the object
  if (why.rest)
    delta = {{std::move(*why.rest), {}, std::move(delta.parts.receipt)}, delta.batch, {}, {}, delta.kept};
  if (why.reason != obstacle::busy) delta.parts.decoded.clear();
  delta.reason = why.reason;
  delta.retry = why.retry;
  set_aside(to, std::move(delta), why.text, now);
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
  retry_at(to->first, delta.retry);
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

std::vector<set_aside_delta> object_table::take_waiting(map::iterator of) {
  by_size_.erase({of->second.waiting.size_bytes(), of->first});
  assert(of->second.waiting.size_bytes() <= set_aside_bytes_);
  set_aside_bytes_ -= of->second.waiting.size_bytes();
  return of->second.waiting.take();
}

void object_table::drop_waiting(map::iterator of, instant now) {
  entry& slot = of->second;
  causal_context lacks = slot.lacks;
  for (set_aside_delta& each : take_waiting(of)) {
    if (each.kept) {
      slot.waiting.add(std::move(each));
      continue;
    }
    dropped(each.batch);
    if (!slot.state) continue;
    if (each.batch.counter == 0) {
      lacks.merge(all_batches());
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
    strayed(of->first);  // a peer that is reading the deltas would keep half of one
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
    if (!objects_.contains(key)) continue;
    if (next > now) {
      retry_at(key, next);
    } else if (objects_.at(key).state && !resume(key, merge_budget(), time, now)) {
      retry_at(key, now + retry_busy);
    } else if (const auto at = objects_.find(key); at != objects_.end()) {
      retry_waiting(at, time, now);
    }
  }
}

void object_table::retry_waiting(map::iterator of, clock& time, instant now) {
  const object_key key = of->first;
  const auto& all = of->second.waiting.all();
  const auto first = std::ranges::min_element(all, {}, &set_aside_delta::retry);
  if (first == all.end()) return;
  if (first->retry > now) return retry_at(key, first->retry);
  for (set_aside_delta& each : take_waiting(of)) {
    const auto at = objects_.find(key);
    if (at == objects_.end()) return;  // a listener has erased the object
    const bool stray = each.reason != obstacle::busy || each.batch.counter == 0;
    const replica_id writer = each.reason == obstacle::busy ? each.batch.by : replica_id{};
    auto refused = each.retry > now ? refusal{each.reason, {}, each.retry}
                                    : merge_or_refuse(at, each.parts, time, now, {writer, stray, each.kept});
    if (refused) postpone(key, std::move(each), std::move(*refused), now);
  }
}

object_table::taken object_table::take_parts(const object_key& key, delta_parts& parts, clock& time,
                                             instant now) {
  if (key.era != era(key.name)) return taken::merged;  // it has been erased meanwhile
  auto at = objects_.find(key);
  if (at == objects_.end()) {
    if (!make_room()) {
      overflowed_ = true;
      return taken::refused;
    }
    at = make(key);
  }
  changed(key);
  if (!at->second.state) {
    strayed(key);
    set_aside(at, {std::move(parts), {}}, {}, now);
    return at->second.lacks_all ? taken::refused : taken::merged;
  }
  const auto refused = merge_or_refuse(at, parts, time, now, {.stray = true});
  return !refused ? taken::merged : refused->reason == obstacle::busy ? taken::busy : taken::refused;
}

bool object_table::tidy(const std::shared_ptr<object>& state, object::content& locked, const expiry& expired,
                        instant now) {
  const object::tidied result = locked.tidy(expired, now);
  if (result.updated) touched_(state, now);
  const auto at = objects_.find(state->key());
  if (at == objects_.end()) return false;  // a listener has erased the object
  at->second.wasted = result.wasted;
  if (result.aged) changed(at->first);
  return result.aged;
}

void object_table::doubt(const object_key& key, instant now) {
  entry& slot = objects_.at(key);
  causal_context lacks = slot.lacks;
  lacks.insert(ended_early);
  strayed(key);
  set_lacks(key, std::move(lacks), now);
  slot.doubted = all_batches();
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

std::uint64_t object_table::calm_since(std::uint64_t strays) const {
  std::uint64_t groups = 0;
  for (std::size_t i = 0; i < last_strays_.size(); ++i)
    groups |= std::uint64_t{last_strays_[i] < strays} << i;
  return groups;
}

bool object_table::waits_for_program(const object_key& key) const {
  if (!retries_.contains(key)) return false;
  const auto& waiting = objects_.at(key).waiting.all();
  return std::ranges::find(waiting, obstacle::busy, &set_aside_delta::reason) != waiting.end();
}

causal_context object_table::missing(const object_key& key) const {
  const entry* const slot = find(key);
  if (!slot) return overflowed_ ? all_batches() : causal_context();
  if (slot->lacks_all) return all_batches();
  causal_context all = slot->lacks;
  if (slot->state) {
    for (const set_aside_delta& each : slot->waiting.all()) {
      each.batch.counter == 0 ? all.merge(all_batches()) : all.insert(each.batch);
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
  const bool doubted = lacks.contains(ended_early);
  if (doubted != slot.lacks.contains(ended_early)) slot.doubted = doubted ? all_batches() : causal_context();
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
                doubted
                    ? "entries may be missing because a wrong clock has ended them; peers are asked for them"
                    : "updates are missing because there was no room for them (option set_aside_bytes), "
                      "or a copy could not be merged; peers are asked for them");
  } else {
    incomplete_.erase(key);
    events_.add(event_kind::repaired, {}, key.name, "peers have sent the missing updates");
  }
  forget_missing();
}

// Once all objects are complete, no batch is missing.
void object_table::forget_missing() {
  const auto complete = [](const auto& each) { return each.second.complete(); };
  if (!missing_.empty() && incomplete_.empty() && !overflowed_ && std::ranges::all_of(objects_, complete))
    missing_.clear();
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
  return !overflowed_ && std::ranges::all_of(by_size_, [&](const auto& each) {
    return std::ranges::all_of(objects_.at(each.second).waiting.all(), early);
  });
}

object::progress object_table::prepare_hash(const expiry& expired) const {
  if (!can_hash()) return object::progress::changed;
  std::size_t steps = object::steps_at_once;
  for (const auto& [key, slot] : objects_) {
    if (!slot.state) continue;
    const object::turn locked = slot.state->try_turn();
    if (!locked) return object::progress::changed;
    auto made = locked->prepare_hash(expired);
    while (made == object::progress::more && --steps != 0) made = locked->prepare_hash(expired);
    if (made != object::progress::done) return made;
  }
  return object::progress::done;
}

std::optional<std::uint64_t> object_table::hash(const expiry& expired) const {
  if (!can_hash()) return std::nullopt;
  std::vector<std::pair<object_key, std::uint64_t>> states;
  for (const auto& [key, slot] : objects_) {
    if (key.type == 0) continue;
    const object::turn locked = slot.state ? slot.state->try_turn() : nullptr;
    const auto state = locked ? locked->hash(expired) : std::nullopt;
    if (!state) return std::nullopt;
    if (*state != object::no_content) states.emplace_back(key, *state);
  }
  return wire::hash(wire::encode(states));
}

std::vector<object_info> object_table::list() const {
  std::vector<object_info> all;
  for (const auto& [key, slot] : objects_) {
    if (key.type != 0 && !(slot.state && looks_empty(*slot.state)))
      all.push_back({key.name, type_name(key.type)});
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
