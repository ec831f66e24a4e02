// SPDX-License-Identifier: BSL-1.0
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include <hearsay/gossip/ledger.hpp>
#include <hearsay/wire/codec.hpp>

namespace hearsay::gossip {
namespace {

constexpr std::size_t most_recalled = 1024;                     // batches that one call of `recall` decodes
constexpr std::uint64_t ending_step = 16'000;                   // ms; a hash in steps takes less
constexpr duration flush_again = std::chrono::milliseconds(2);  // after an object that the program uses

// An origin that no replica has. Its sequence in a version vector is a horizon of the members. It means that
// the objects contain everything from the origins that were forgotten up to this horizon.
constexpr replica_id folded_origins{};

// Hashes leave out what expires in steps, so that two nodes hardly ever hash with different times.
std::uint64_t expiry_step(duration keep) {
  return static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::milliseconds>(keep).count() / 4 + 1);
}

}  // namespace

ledger::ledger(const gossip::options& options, replica self, writer_test forgotten, counters& stats,
               event_list& events)
    : options_(options),
      key_(std::as_bytes(std::span(options.cluster))),
      forgotten_(std::move(forgotten)),
      stats_(stats),
      events_(events),
      log_(options.log_bytes),
      objects_(options, versions_, stats, events) {
  self.time().limit_lead(static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(options.max_clock_lead).count()));
  replicas_.push_back(std::make_unique<replica>(std::move(self)));
  self_ = replicas_.back().get();
  if (options.storage) recorder_.emplace(options, *options.storage, objects_);
}

void ledger::load(instant now) {
  if (!recorder_) return;
  recorder::content found = recorder_->load();
  const std::uint64_t started = self().time().wall();
  objects_.accept(found.last);
  if (!self().time().is_future(found.last)) self().time().witness(found.last);
  objects_.keep_all(true);
  for (auto& [object, parts] : found.objects) {
    object_table::entry entry{.lacks = std::move(object.lacks),
                              .lacks_all = object.lacks_all,
                              .departed = std::move(object.departed)};
    for (recorder::saved_part& each : parts) entry.waiting.add({std::move(each.body), each.batch});
    objects_.restore(object.key, std::move(entry), object.type_name, now);
  }
  for (const auto& [origin, sequence, folded_until] : found.vector) {
    if (folded_until != 0) {
      folded_[origin] = {sequence, folded_until};
      continue;
    }
    log_.skip_to(origin, sequence);
    raise(origin, sequence, now);
  }
  for (auto& [name, body] : found.batches) {
    batch contents;
    try {
      contents = decode_batch(body, name, wire::limits::none());
    } catch (const decode_error&) {
      ++found.damaged;
      continue;
    }
    for (object_delta& each : contents.deltas) {
      objects_.apply(std::move(each), name, self().time(), now);
    }
    if (name.counter <= reached(name.by)) continue;
    unfold(name.by, now);
    if (name.counter == versions_.at(name.by) + 1) {
      log_.append(name.by, name.counter, std::move(body));
      raise(name.by, name.counter, now);
    } else {
      // The batches before it were lost, or came as parts of objects. So nobody may have it, or ask for it.
      recorder_->stray(name);
      contents = decode_batch(body, name, wire::limits::none());
      seal(contents, now);
    }
  }
  objects_.keep_all(false);
  events_.take();  // the program learns nothing new from its own storage
  if (self().time().is_future(found.last)) tell_correction(found.last);
  const duration away = std::chrono::milliseconds(started - std::min(started, found.last.milliseconds()));
  // Members announce themselves again and again. Without that, the storage of an idle node looks old.
  if (options_.members && found.last != timestamp{} && away >= keep_removals()) {
    events_.add(
        event_kind::storage_old, {}, {},
        fmt::format("this node was away for {} hours. Elements that others removed meanwhile can return with "
                    "it (option keep_removals)",
                    std::chrono::floor<std::chrono::hours>(away).count()));
  }
  if (found.damaged != 0) {
    const std::string what =
        found.unknown ? "a part of this node's storage is damaged"
                      : fmt::format("{} records of this node's storage are damaged", found.damaged);
    events_.add(
        event_kind::storage_damaged, {}, {},
        fmt::format("{}, and {} objects are incomplete. This node has kept the rest, and asks its peers for "
                    "what is missing",
                    what, found.missing == 0 ? "some" : fmt::format("at least {}", found.missing)));
  }
}

// Begins anew after the storage has lost its records.
void ledger::save_again() {
  events_.add(event_kind::storage_damaged, {}, {},
              "the data in this node's storage were removed or damaged. The node saves everything again");
  recorder_.emplace(options_, *options_.storage, objects_, recorder_->writes());
  for (const auto& [key, entry] : objects_.all()) objects_.changed(key);
  for (const auto& [origin, sequence] : versions_.entries()) recorder_->skipped(origin, 0);
  recorder_->copied();
  for (unconfirmed_batch& each : unconfirmed_)
    each.write = recorder_->add(each.name, each.body, self().time().last());
}

void ledger::checkpoint(instant now) {
  if (!recorder_) return;
  if (!recorder_->running()) {
    if (!recorder_->due()) return;
    std::vector<recorder::saved_version> vector;
    for (const auto& [origin, sequence] : versions_.entries()) vector.push_back({origin, sequence});
    for (const auto& [origin, each] : folded_) vector.push_back({origin, each.sequence, each.until});
    recorder_->begin(std::move(vector));
  }
  if (!recorder_->proceed(now)) return;
  flush(now);
  if (pending()) return;  // what the parts contain has to be in batches, too
  recorder_->finish(self().time().last());
}

void ledger::publish(instant now) {
  while (!unconfirmed_.empty() && unconfirmed_.front().write <= recorder_->confirmed()) {
    auto& [name, body, write] = unconfirmed_.front();
    if (name.counter == versions_.at(name.by) + 1) {  // else another process has used the same id
      log_.append(name.by, name.counter, std::move(body));
      raise(name.by, name.counter, now);
    }
    unconfirmed_.pop_front();
  }
  // Peers get the confirmed batches first, because no storage may have them any more.
  if (recorder_ && recorder_->lost()) save_again();
}

const bytes* ledger::find(dot batch) const {
  const auto made = std::ranges::find(unconfirmed_, batch, &unconfirmed_batch::name);
  return made == unconfirmed_.end() ? log_.find(batch.by, batch.counter) : &made->body;
}

causal_context ledger::all_batches() const {
  causal_context all = objects_.all_batches();
  for (const unconfirmed_batch& each : unconfirmed_) all.insert(each.name);
  return all;
}

void ledger::become(replica fresh, instant now) {
  flush(now);
  sealed_ = 0;
  replicas_.push_back(std::make_unique<replica>(std::move(fresh)));
  self_ = replicas_.back().get();
  objects_.announce_again();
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
  become(replica(id, self().time().successor()), now);
  for (const auto& [key, entry] : objects_.all()) {
    if (!entry.state) continue;
    entry.state->resend();
    touched(entry.state, now);
  }
}

void ledger::touched(std::shared_ptr<object> object, instant now) {
  touched_.insert(std::move(object));
  flush_at_ = std::min(flush_at_, now + options_.flush_delay);
}

void ledger::erase(const std::string& name, instant now) {
  erased_.insert(objects_.erase(name, self().time(), now));
  flush_at_ = std::min(flush_at_, now + options_.flush_delay);
}

bool ledger::enter_era(const object_key& key, replica_id by, instant now) {
  const bool exists = objects_.enter_era(key, by, now);
  restore_own(now);
  return exists;
}

// Restores this node's own updates of objects that were erased before this node opened them. This node
// learned of the erasure only after the updates. Those that are still in the log are kept.
void ledger::restore_own(instant now) {
  for (auto& each : objects_.take_outlived()) {
    object& state = *each.second;
    causal_context own;
    if (sealed_ != 0) own.insert(self().id(), {1, sealed_});
    recall(each.first, own, [&](const bytes& delta) {
      return state.merge(*state.decode(delta, options_.wire)).collision.empty();
    });
    state.resend();
    touched(std::move(each.second), now);
  }
}

void ledger::import(object_delta delta, instant now) {
  delta.object.era = objects_.era(delta.object.name);
  take_over(std::move(delta), now);
}

void ledger::take_over(object_delta delta, instant now) {
  flush(now);
  if (!objects_.apply(delta, {self().id(), sealed_ + 1}, self().time(), now)) return;
  batch contents{{std::move(delta)}};
  seal(contents, now);
}

void ledger::flush(instant now) {
  flush_at_ = instant::max();
  // The order is by key and not by address, so that a simulation depends only on its seed.
  std::map<object_key, std::shared_ptr<object>> ordered;
  for (const auto& each : std::exchange(touched_, {})) ordered.emplace(each->key(), each);
  batch contents;
  std::size_t size = 0;
  const auto add = [&](const object_key& key, std::string type_name, bytes delta) {
    const std::size_t more = key.name.size() + delta.size() + 16;
    if (size + more > options_.flush_bytes && size > 0) {
      seal(contents, now);
      size = 0;
    }
    size += more;
    contents.deltas.push_back({key, std::move(type_name), std::move(delta)});
  };
  for (const object_key& key : std::exchange(erased_, {})) add(key, {}, {});
  for (const auto& [key, each] : ordered) {
    objects_.ending().note(each);
    object::pending pending = each->take_pending(options_.flush_bytes, options_.wire);
    if (pending.busy) {
      touched_.insert(each);
      flush_at_ = now + flush_again;
    }
    if (!pending.failure.empty()) {
      events_.add(event_kind::too_large, {}, key.name, "an update stays on this node: " + pending.failure);
      unsent_.insert_or_assign(key, std::move(pending.failure));
    }
    for (bytes& piece : pending.pieces) add(key, objects_.announce(key), std::move(piece));
  }
  if (size > 0) seal(contents, now);
}

std::map<object_key, std::string> ledger::unsent() const {
  std::map<object_key, std::string> found;
  for (const auto& each : unsent_) {
    if (objects_.all().contains(each.first)) found.insert(each);  // not erased since
  }
  return found;
}

void ledger::seal(batch& contents, instant now) {
  const std::uint64_t sequence = ++sealed_;
  bytes body = encode_batch(contents, {self().id(), sequence});
  ++stats_.flushed;
  stats_.flushed_bytes += body.size();
  if (recorder_) {
    for (const object_delta& each : contents.deltas) objects_.changed(each.object);
    const dot name{self().id(), sequence};
    const std::uint64_t write = recorder_->add(name, body, self().time().last());
    unconfirmed_.push_back({name, std::move(body), write});
    publish(now);
  } else {
    log_.append(self().id(), sequence, std::move(body));
    raise(self().id(), sequence, now);
  }
  contents = {};
}

ledger::outcome ledger::add(replica_id origin, std::uint64_t sequence, bytes body, replica_id sender,
                            instant now) {
  const std::uint64_t known = reached(origin);
  const auto ahead = ahead_.find(origin);
  const bool next = sequence <= known + 1;  // else it may follow on a batch that this node looks ahead to
  if (sequence <= known || (!next && ahead != ahead_.end() && sequence <= ahead->second)) {
    ++stats_.repeated;
    return outcome::known;
  }
  unfold(origin, now);
  // Nobody can know a batch of this node that peers do not see yet. So another process uses its id, or has a
  // bug.
  const bool own = !unconfirmed_.empty() &&
                   (unconfirmed_.front().name.by == origin || unconfirmed_.back().name.by == origin);
  if (own || (!next && (ahead == ahead_.end() || sequence != ahead->second + 1))) {
    ++stats_.gaps;
    return outcome::gap;
  }
  if (!has_room(origin)) {
    if (stats_.no_room++ == 0) {
      events_.add(event_kind::no_room, origin, {},
                  fmt::format("updates of another node are refused: there are updates of {} nodes already "
                              "(option max_origins)",
                              options_.max_origins));
    }
    return outcome::no_room;
  }
  batch contents;
  try {
    contents = decode_batch(body, {origin, sequence}, options_.wire);
  } catch (const decode_error& error) {
    events_.add(event_kind::refused, sender, {},
                fmt::format("batch {} of {} cannot be read: {}", sequence, origin, error.what()));
    if (sender != origin) return outcome::unreadable;
    body = encode_batch({}, {origin, sequence});  // an empty batch, which other nodes can read
  }
  for (object_delta& each : contents.deltas) {
    objects_.apply(std::move(each), {origin, sequence}, self().time(), now);
  }
  if (!next) {
    if (recorder_) recorder_->copied();
    ahead->second = sequence;
    restore_own(now);
    ++stats_.merged;
    return outcome::added;
  }
  if (recorder_) {
    if (recorder_->full()) {
      recorder_->skipped(origin, sequence - 1);
    } else {
      recorder_->add({origin, sequence}, body, self().time().last());
    }
  }
  if (origin == self().id()) sealed_ = sequence;
  restore_own(now);
  ++stats_.merged;
  log_.append(origin, sequence, std::move(body));
  raise(origin, sequence, now);
  return outcome::added;
}

void ledger::raise(replica_id origin, std::uint64_t sequence, instant now) {
  const std::uint64_t before = versions_.at(origin);
  if (versions_.raise(origin, sequence)) recent_.changed(origin, before, sequence, now, window());
}

template <class Take>
causal_context ledger::recall(const object_key& key, const causal_context& batches, const Take& take) const {
  causal_context recalled;
  std::size_t left = most_recalled;
  batches.for_each_interval([&](replica_id origin, interval range) {
    auto sequence = std::max(range.lo, log_.floor(origin) + 1);
    for (; left > 0 && sequence <= range.hi; ++sequence, --left) {
      const bytes* const body = find({origin, sequence});
      if (!body) break;
      bool all = true;
      try {
        for (object_delta& each : decode_batch(*body, {origin, sequence}, options_.wire).deltas) {
          if (each.object == key) all &= take(std::move(each.delta));
        }
      } catch (const decode_error&) {
        all = false;  // the rest of this batch is left out
      }
      if (all) recalled.insert({origin, sequence});
    }
  });
  return recalled;
}

void ledger::set_lacks(const object_key& key, causal_context lacks, instant now) {
  const causal_context recalled = recall(key, lacks, [&](bytes delta) {
    const auto taken = take_part(key, delta, nullptr, now);
    return taken == object_table::taken::merged ||
           (taken == object_table::taken::unopened && keep_part(key, std::move(delta), now));
  });
  objects_.set_lacks(key, lacks.minus(recalled), now);
}

bool ledger::outdated(const object_key& key, instant now) const {
  const object_table::entry* const entry = objects_.find(key);
  return entry && entry->state && !entry->complete() && now - entry->since >= keep_removals();
}

bool ledger::replace(const object_key& key, object& fresh, const causal_context& held, instant now) {
  flush(now);
  if (pending()) return false;
  const object_table::entry* const mine = objects_.find(key);
  if (!mine || !mine->state) return key.era != objects_.era(key.name);  // true if it was erased meanwhile
  const causal_context others = all_batches().minus(held);
  const causal_context recalled = recall(key, others, [&](const bytes& delta) {
    try {
      return fresh.merge(*fresh.decode(delta, options_.wire)).collision.empty();
    } catch (const decode_error&) {
      return false;
    }
  });
  if (!recalled.covers(others)) return false;
  mine->state->replace(fresh);
  objects_.replaced(key);
  if (recorder_) recorder_->copied();
  objects_.set_lacks(key, {}, now);
  return true;
}

gossip::claims ledger::claims() const {
  gossip::claims found;
  found.strays = objects_.strays();
  const auto waiting = objects_.waiting_for_program();
  std::map<replica_id, std::uint64_t> most;
  for (const auto& [origin, sequence] : reached()) most[origin] = sequence;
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

std::vector<version_vector::entry> ledger::reached() const {
  std::map<replica_id, std::uint64_t> all = ahead_;
  for (const auto& [origin, sequence] : versions_.entries()) {
    std::uint64_t& most = all[origin];
    most = std::max(most, sequence);
  }
  std::vector<version_vector::entry> entries;
  for (const auto& [origin, sequence] : all) entries.push_back({origin, sequence});
  return entries;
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

std::uint64_t ledger::saved(replica_id origin) {
  const std::uint64_t known = objects_.complete_up_to(origin);
  return recorder_ ? recorder_->saved(origin, known) : known;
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

duration ledger::keep_removals() const {
  return options_.members ? options_.members->keep_removals : options_.keep_removals;
}

expiry ledger::expired(std::uint64_t wall) const {
  expiry result{[this](replica_id by) { return foldable(by); }};
  const std::uint64_t step = expiry_step(keep_removals());
  result.tombstones_before = timestamp::from_milliseconds((wall - std::min(wall, 4 * step)) / step * step);
  // Nodes have different pauses, so that one of them removes the tombstones before the others try.
  result.endings_before = deadline::from_milliseconds(wall / ending_step * ending_step);
  result.key = &key_;
  result.collect_every = keep_removals() / 2048 * (1024 + self().id().value % 256);
  return result;
}

expiry ledger::expired() const {
  const std::uint64_t wall = self().time().wall();
  expiry result = expired(wall);
  const std::uint64_t step = expiry_step(keep_removals());
  result.endings_before = deadline::from_milliseconds((wall / step + 2) * step);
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
    folded_[origin] = {sequence, wall + forget_after};
    versions_.drop(origin);
    recent_.drop(origin);
    log_.drop(origin);
    objects_.forget(origin);
  }
  foldable_ = std::move(others);
  if (std::exchange(horizon_, horizon) == horizon && horizon.value > versions_.at(folded_origins)) {
    log_.skip_to(folded_origins, horizon.value);
    raise(folded_origins, horizon.value, now);
  }
}

void ledger::expire(instant now) {
  const expiry due = expired();
  for (const auto& [key, each] : objects_.all()) {
    if (!each.state) continue;
    objects_.ending().note(each.state);
    if (each.state->fold(due, keep_removals(), now)) touched(each.state, now);
  }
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
