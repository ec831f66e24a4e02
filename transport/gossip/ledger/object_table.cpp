// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <limits>
#include <stdexcept>
#include <typeinfo>

#include <hearsay/gossip/detail/ledger/object_table.hpp>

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
  std::vector<set_aside_delta> waiting = known.waiting.take();
  known.since = now;
  const auto at = objects_.insert_or_assign(key, std::move(known)).first;
  for (set_aside_delta& each : waiting) set_aside(at, std::move(each), {}, now);
}

void object_table::restore_own_since(const object_key& key, std::uint64_t time) {
  if (const auto at = objects_.find(key); at != objects_.end()) at->second.own_since = time;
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
  const auto at = make_for_program(key, time, now);
  entry& slot = at->second;
  if (slot.state) {
    const object &here = *slot.state, &wanted = *fresh;
    if (typeid(here) != typeid(wanted))
      throw std::invalid_argument("'" + key.name + "' is open already, with another kind of mutex");
  } else {
    attach(at, std::move(fresh), time, now);
  }
  if (!std::exchange(slot.used, true)) report_conflict(key.name);
  return slot.state;
}

void object_table::prepare_import(const object_key& key, clock& time, instant now) {
  open_if_known(make_for_program(key, time, now), time, now);
}

// The objects of peers must not keep those of the program out, so these can take as much room again.
object_table::map::iterator object_table::make_for_program(const object_key& key, clock& time, instant now) {
  auto at = objects_.find(key);
  if (at == objects_.end()) {
    const auto used = [](const auto& each) { return each.second.used; };
    if (!make_room() &&
        (objects_.size() / 2 >= limits_.max_objects ||
         std::cmp_greater_equal(std::ranges::count_if(objects_, used), limits_.max_objects))) {
      throw std::length_error(
          fmt::format("cannot open object '{}': {} objects are open already (option max_objects)", key.name,
                      objects_.size()));
    }
    at = make(key, now);
    at->second.own_since = time.wall();
  }
  if (at->second.opened == 0) at->second.opened = time.wall();
  return at;
}

void object_table::open_known_types(clock& time, instant now) {
  opens_known_ = limits_.make_object != nullptr;
  for (auto at = objects_.begin(); opens_known_ && at != objects_.end(); ++at) open_if_known(at, time, now);
}

void object_table::open_if_known(map::iterator which, clock& time, instant now) {
  const auto& [name, type, era] = which->first;
  if (!opens_known_ || which->second.state || type == 0) return;
  std::shared_ptr<object> fresh = limits_.make_object(name, type, limits_.wire);
  if (!fresh) return;
  if (era != 0) fresh->erase(era);
  attach(which, std::move(fresh), time, now);
}

// Gives an entry its object, which merges the deltas that were set aside for it.
void object_table::attach(map::iterator at, std::shared_ptr<object> fresh, clock& time, instant now) {
  const object_key& key = at->first;
  entry& slot = at->second;
  fresh->authors().skip_to(unused_generation(key.name));
  if (continued_) fresh->authors().assume_used();
  slot.state = std::move(fresh);
  slot.state->adopt(limits_);
  const std::uint64_t wall = time.wall();
  if (!slot.ages.empty()) slot.state->private_turn()->restore_ages(std::exchange(slot.ages, {}));
  types_.try_emplace(key.type, slot.state->type_name());
  for (const expiry_note& each : std::exchange(slot.ended, {})) {
    try {
      // The saved parts lack these entries. If the clock has gone back, peers have to send them again.
      if (each.until > wall + wall_clock::tolerance)
        gaps_.doubt(key, all_batches(), gap_cause::expired_early, now);
      else
        slot.state->private_turn()->restore(each);
    } catch (const decode_error&) {
      gaps_.doubt(key, all_batches(), gap_cause::expired_early, now);
    }
  }
  bool all_merged = true;
  for (set_aside_delta& each : take_waiting(at)) {
    // A receipt without parts covers all deltas before it.
    if (each.parts.encoded.empty() && !all_merged) continue;
    auto refused = merge_or_refuse(at, each.parts, time, now, {.kept = each.merged_before, .at_once = true});
    all_merged &= !refused;
    if (refused && !each.parts.encoded.empty()) postpone(key, std::move(each), std::move(*refused), now);
  }
  ttls_.note(slot.state);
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
  begin_era(erased, false, now);
  return erased;
}

bool object_table::enter_era(const object_key& key, replica_id by, instant now) {
  const std::uint64_t here = era(key.name);
  if (key.era <= here || !valid_era(key.name, key.era)) return key.era == here;
  begin_era({key.name, 0, key.era}, true, now);
  events_.add(event_kind::erased, by, key.name, "another node has erased the object");
  return true;
}

// Where nobody knows which generations this id has used, the number of the era is above all of them.
std::uint64_t object_table::unused_generation(const std::string& name) const {
  const entry* const erased = find({name, 0, era(name)});
  const std::uint64_t known = erased != nullptr ? erased->generation : 0;
  return erased == nullptr || continued_ ? std::max(known, era(name)) : known;
}

void object_table::begin_era(const object_key& key, bool by_peer, instant now) {
  release_erased();
  std::vector<std::pair<entry, std::optional<own_updates>>> held;
  std::uint64_t generation = unused_generation(key.name);
  for (auto at = objects_.lower_bound({key.name}); at != objects_.end() && at->first.name == key.name;) {
    entry& slot = at->second;
    // An erasure on this node comes after all its writes, whatever its clock says.
    if (!by_peer) slot.own_since = 0, slot.opened = std::min(slot.opened, era_start(key.era));
    std::optional<own_updates> own = owner_.outliving(at->first, slot, key.era);
    if (slot.state) generation = std::max(generation, slot.state->authors().unused());
    if (slot.state.use_count() > (own ? 0 : 1)) {
      const std::uint64_t since = own && own->whole_state ? slot.own_since : slot.opened;
      held.emplace_back(
          entry{.state = slot.state, .used = slot.used, .own_since = since, .opened = slot.opened},
          std::move(own));
    }
    take_waiting(at);
    erased_.erase({slot.since, at->first});
    at = remove(at);
  }
  for (const auto& [slot, own] : held) {
    held_.push_back({key.name, slot.state->key().type, key.era});
    make(held_.back(), now)->second = slot;
    retry_at(held_.back(), now);  // in case the program uses the object
  }
  if (make_room()) {
    objects_.emplace(key, entry{.since = now, .generation = generation});
    erased_.emplace(now, key);
    changed(key);
  } else if (held.empty()) {
    report_forgotten(key.name);
  }
  for (auto& [slot, own] : held) {  // last, because this calls listeners
    if (own) owner_.touched(slot.state, now);
    slot.state->erase(key.era, std::move(own));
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
    } else if (looks_empty(*found->second.state) && found->second.waiting.all().empty() &&
               !incomplete().contains(key)) {
      if (const auto name = objects_.find({key.name, 0, key.era}); name != objects_.end())
        name->second.generation = std::max(name->second.generation, found->second.state->authors().unused());
      remove(found);
    }
  }
}

object_table::map::iterator object_table::make(const object_key& key, instant now) {
  changed(key);
  // It may be one of those for which there was no room.
  const gap& unlisted = gaps_.of(gaps::unlisted());
  gaps_.add(key, unlisted.batches, unlisted.cause, now);
  if (unlisted.doubt) gaps_.doubt(key, *unlisted.doubt, unlisted.cause, now);
  return objects_.try_emplace(key).first;
}

object_key object_table::list(const object_key& key, clock& time, instant now) {
  if (objects_.contains(key)) return key;
  if (key == gaps::unlisted() || !make_room()) return gaps::unlisted();
  open_if_known(make(key, now), time, now);
  return key;
}

object_table::map::iterator object_table::remove(map::iterator which) {
  assert(which->second.waiting.size_bytes() == 0 &&
         "its deltas would count against set_aside_bytes for ever");
  gaps_.erase(which->first);
  changed(which->first);
  retries_.erase(which->first);
  return objects_.erase(which);
}

object_table::taken object_table::apply(whole_delta delta, dot batch, source from, clock& time, instant now) {
  const object_key& key = delta.object;
  const std::uint64_t before = era(key.name);
  if (!enter_era(key, batch.by, now)) return {};
  if (key.type == 0) return {.news = key.era != before};
  const bool known = objects_.contains(key);
  const taken result = take(key, delta.parts, batch, from, time, now);
  if (!objects_.contains(key)) return result;
  name_type(key.type, delta.type_name);
  if (!known) events_.add(event_kind::unopened_object, batch.by, key.name, type_name(key.type));
  if (!delta.type_name.empty()) report_conflict(key.name);
  return result;
}

object_table::taken object_table::take(const object_key& key, delta_parts& parts, dot batch, source from,
                                       clock& time, instant now, const snapshot_source* snapshot) {
  if (key.era != era(key.name)) return {};  // it has been erased meanwhile
  const bool copied = from == source::copy || from == source::check;
  const bool limited = from != source::storage && from != source::own;
  const auto refuse = [&](const object_key& lacking, gap_cause why) {
    ++stats_.dropped;
    if (!copied) gaps_.add(lacking, batch, why, now);
    return taken{.refused = why};
  };
  auto at = objects_.find(key);
  if (at == objects_.end()) {
    if (!make_room() && limited) return refuse(gaps::unlisted(), gap_cause::too_many_objects);
    at = make(key, now);
    open_if_known(at, time, now);
  }
  if (from != source::own) at->second.own_since = 0;
  changed(key);
  news_ = false;
  const bool stray = copied || from == source::log;
  const bool open = at->second.state != nullptr;
  bool kept = true;
  if (copied && !open) {
    kept = snapshot != nullptr ? keep_snapshot(at, std::move(parts), *snapshot, now)
                               : keep_copy(at, std::move(parts), now);
  } else if (auto waits = merge_or_refuse(at, parts, time, now, {.writer = batch.by, .stray = stray})) {
    if (stray && waits->reason == obstacle::busy) return {.busy = true};
    // Unlike a batch, a copy can be fetched again, and from another peer.
    if (copied && (waits->reason != obstacle::future || from == source::check))
      return {.news = news_, .refused = gap_cause::unreadable};
    kept = postpone(key, {std::move(parts), batch}, std::move(*waits), now, limited);
  }
  if (stray && !open && news_) strayed(key);  // a peer that is reading the deltas has to begin again
  return kept ? taken{.news = news_} : refuse(key, gap_cause::no_room);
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
    const std::size_t budget = how.at_once          ? object_state::all_at_once
                               : to->second.merging ? std::min(delta.size_bytes(), merge_budget())
                                                    : merge_budget();
    static const causal_context none;  // the receipt waits with the rest
    object_state::merged result =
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
  const auto latest = [&](timestamp any_value::*which) {
    timestamp found;
    for (const auto& each : delta.decoded) found = std::max(found, *each.*which);
    return found;
  };
  const auto lead_of = [&](timestamp stamp) {
    return how.kept ? 0 : too_early(stamp, time, accepted_, limits_.max_clock_lead);
  };
  std::optional<refusal> waits;
  if (const auto lead = lead_of(latest(&any_value::newest)); lead > 0) {
    if (how.writer != replica_id{}) clock_leads_[how.writer] = static_cast<std::uint64_t>(lead);
    // Only stamps that decide have to wait. A causal type would lose the old value, and lack the new one.
    const timestamp deciding = latest(&any_value::deciding);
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
  const timestamp newest = latest(&any_value::newest), deciding = latest(&any_value::deciding);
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

void object_table::after_merge(const std::shared_ptr<object>& state, const object_state& locked,
                               object_state::merged result, instant now) {
  const object_key key = state->key();
  const auto tell = [&](event_kind kind, std::string text) {
    if (!text.empty()) events_.add(kind, {}, key.name, std::move(text));
  };
  if (result.updated) owner_.touched(state, now);
  news_ |= result.changed;
  stats_.changes += result.changed ? 1 : 0;
  if (!result.collision.empty()) ++stats_.collisions;
  tell(event_kind::listener_failed, std::move(result.failure));
  tell(event_kind::id_collision, std::move(result.collision));
  const bool resumed = std::exchange(objects_.at(key).merging, result.unfinished);
  if (result.unfinished) return retry_at(key, now + merge_pause);
  ttls_.note(state, locked);
  if (!resumed || result.error.empty()) return;
  // Nobody has the bytes of the parts that the object has dropped.
  tell(event_kind::unreadable, "an update cannot be merged: " + result.error);
  gaps_.add(key, all_batches(), gap_cause::unreadable, now);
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

bool object_table::postpone(const object_key& key, set_aside_delta delta, refusal why, instant now,
                            bool limited) {
  const auto to = objects_.find(key);
  if (to == objects_.end()) return true;  // a listener has erased the object
  if (why.rest) delta.parts.encoded = std::move(*why.rest);
  if (why.reason != obstacle::busy) delta.parts.decoded.clear();
  delta.reason = why.reason;
  delta.retry = why.retry;
  const std::size_t most = to->second.state ? limits_.set_aside_bytes : unopened_limit();
  if (limited && set_aside_bytes_ + delta.memory() > most) return false;
  set_aside(to, std::move(delta), why.text, now);
  return true;
}

// Two nodes that have not opened an object send each other all its deltas in each comparison.
bool object_table::keep_copy(map::iterator to, delta_parts parts, instant now) {
  to->second.waiting.remove_known(parts);
  const auto keep = [&](delta_parts some) {
    return postpone(to->first, {std::move(some), {}}, {obstacle::unopened}, now, true);
  };
  // The receipts also cover the parts that were known, so they count only after all deltas.
  return (parts.encoded.empty() || keep({std::move(parts.encoded)})) &&
         (parts.receipt.empty() || keep({{}, {}, std::move(parts.receipt)}));
}

bool object_table::keep_snapshot(map::iterator to, delta_parts parts, const snapshot_source& from,
                                 instant now) {
  set_aside_delta snapshot{.parts = std::move(parts), .batch = {}, .holder = from.peer};
  std::size_t freed = 0;
  for (const set_aside_delta& each : to->second.waiting.all())
    freed += from.contains(each) ? each.memory() : 0;
  if (snapshot.memory() > freed && set_aside_bytes_ - freed + snapshot.memory() > unopened_limit())
    return false;
  std::vector<set_aside_delta> before = take_waiting(to);
  // In the place of the first delta that goes. A later receipt may cover the entries of that delta. An
  // earlier one may be all that is left of an erase which the peer has missed.
  const auto goes = [&](const set_aside_delta& each) { return from.contains(each); };
  const auto place = std::ranges::find_if(before, goes) - before.begin();
  std::erase_if(before, goes);
  before.insert(before.begin() + place, std::move(snapshot));
  for (set_aside_delta& each : before) set_aside(to, std::move(each), {}, now);
  to->second.compacted = 0;
  for (const set_aside_delta& each : to->second.waiting.all()) {
    if (!each.is_named_in(versions_)) to->second.compacted += each.memory();  // the peer will get the others
  }
  return true;
}

void object_table::set_holder(const object_key& key, replica_id peer, std::uint64_t number) {
  const auto at = objects_.find(key);
  if (at == objects_.end()) return;
  at->second.waiting.set_holder(peer, number);
  at->second.compacted = 0;  // the next snapshot of this peer replaces more than the last one
}

void object_table::set_aside(map::iterator to, set_aside_delta delta, const std::string& text, instant now) {
  entry& slot = to->second;
  if (delta.number == 0) delta.number = ++last_set_aside_, delta.since = now;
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
}

std::vector<set_aside_delta> object_table::take_waiting(map::iterator of) {
  by_size_.erase({of->second.waiting.size_bytes(), of->first});
  assert(of->second.waiting.size_bytes() <= set_aside_bytes_);
  set_aside_bytes_ -= of->second.waiting.size_bytes();
  return of->second.waiting.take();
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
    auto refused = each.retry > now
                       ? refusal{each.reason, {}, each.retry}
                       : merge_or_refuse(at, each.parts, time, now, {writer, stray, each.merged_before});
    if (refused) postpone(key, std::move(each), std::move(*refused), now);
  }
}

bool object_table::sweep(const std::shared_ptr<object>& state, object_state& locked, const cutoffs& expired,
                         instant now) {
  const object_state::swept result = locked.sweep(expired, now);
  if (result.updated) owner_.touched(state, now);
  const auto at = objects_.find(state->key());
  if (at == objects_.end()) return false;  // a listener has erased the object
  at->second.wasted = result.wasted;
  if (result.aged) changed(at->first);
  return result.aged;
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
  const gap& lacks = gaps_.of(slot != nullptr ? key : gaps::unlisted());
  causal_context all = gaps::encode(lacks.batches, lacks.doubt.has_value());
  if (slot != nullptr && slot->state) {
    for (const set_aside_delta& each : slot->waiting.all()) {
      each.batch.counter == 0 ? all.merge(all_batches()) : all.insert(each.batch);
    }
  }
  return all;
}

void object_table::forget(replica_id origin, instant now) {
  causal_context of_origin;
  of_origin.insert(origin, {1, std::numeric_limits<std::uint64_t>::max()});
  std::vector<object_key> lacking;
  for (const auto& [key, each] : gaps_.all()) {
    if (each.batches.max(origin) != 0) lacking.push_back(key);
  }
  for (const object_key& key : lacking) {
    if (const entry* const slot = find(key); slot != nullptr && slot->state) {
      events_.add(event_kind::updates_lost, origin, key.name,
                  fmt::format("updates of node {} are lost: no remaining node has them", origin));
    } else {  // peers may have them, while this node has no room
      gaps_.doubt(key, all_batches(), gaps_.of(key).cause, now);
    }
    gaps_.close(key, of_origin);
  }
}

bool object_table::waits_for_time() const {
  return std::ranges::any_of(retries_, [this](const auto& each) {
    const auto& waiting = objects_.at(each.first).waiting.all();
    return std::ranges::find(waiting, obstacle::future, &set_aside_delta::reason) != waiting.end();
  });
}

bool object_table::can_hash() const {
  const auto early = [](const set_aside_delta& each) { return each.reason == obstacle::future; };
  return !incomplete().contains(gaps::unlisted()) && std::ranges::all_of(by_size_, [&](const auto& each) {
    return std::ranges::all_of(objects_.at(each.second).waiting.all(), early);
  });
}

object_state::progress object_table::prepare_hash(const cutoffs& expired) const {
  if (!can_hash()) return object_state::progress::changed;
  std::size_t steps = object::steps_at_once;
  for (const auto& [key, slot] : objects_) {
    if (!slot.state) continue;
    const object::turn locked = slot.state->try_turn();
    if (!locked) return object_state::progress::changed;
    auto made = locked->prepare_hash(expired);
    while (made == object_state::progress::more && --steps != 0) made = locked->prepare_hash(expired);
    if (made != object_state::progress::done) return made;
  }
  return object_state::progress::done;
}

std::optional<std::uint64_t> object_table::hash(const cutoffs& expired) const {
  if (!can_hash()) return std::nullopt;
  std::vector<std::pair<object_key, std::uint64_t>> states;
  for (const auto& [key, slot] : objects_) {
    if (key.type == 0) continue;
    const object::turn locked = slot.state ? slot.state->try_turn() : nullptr;
    const auto state = locked ? locked->hash(expired) : std::nullopt;
    if (!state) return std::nullopt;
    if (*state != state_hash::no_content) states.emplace_back(key, *state);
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
    if (at->second.used) {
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
