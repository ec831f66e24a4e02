// SPDX-License-Identifier: BSL-1.0
//
// The functions of the ledger that put this node's updates into batches.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <iterator>
#include <utility>

#include <hearsay/gossip/detail/ledger/ledger.hpp>

namespace hearsay::gossip {
namespace {

constexpr duration flush_again = std::chrono::milliseconds(2);  // after an object that the program uses

// Busy threads never leave all tied objects alone at once. So a flush that has failed for a while lets new
// updates wait. It does so only for a part of each period, because the cause may be one long update.
bool holds_updates(duration waited) {
  constexpr duration patience = std::chrono::milliseconds(30), period = 5 * object::longest_flush_wait;
  return waited >= patience && (waited - patience) % period < object::longest_flush_wait;
}

}  // namespace

// The first update after a pause leaves at once. Those that follow it closely share a batch.
void ledger::schedule_flush(instant now) { flush_at_ = std::min(flush_at_, std::max(now, next_flush_)); }

void ledger::touched(std::shared_ptr<object> object, instant now) {
  touched_.try_emplace(std::move(object), ++touches_);
  schedule_flush(now);
}

bool ledger::has_flushed(std::uint64_t touches) const {
  return erased_.empty() &&
         std::ranges::all_of(touched_, [&](const auto& each) { return each.second > touches; });
}

void ledger::erase(const std::string& name, instant now) {
  offline_.forget(name);
  erased_.insert(objects_.erase(name, self().time(), now));
  schedule_flush(now);
}

// Writes outlive an erasure if this node had opened the object after it, and has only learned of it now.
std::optional<own_updates> ledger::outliving(const object_key& key, const object_table::entry& of,
                                             std::uint64_t era) {
  const auto written = written_.objects.extract(key);
  const object_key next{key.name, key.type, era};
  own_updates own{.deltas = {},
                  .whole_state = of.own_since > era_start(era),
                  .imported = written && written.mapped().imported};
  // This process may have removed some writes of earlier ones.
  if (!own.whole_state && repeat_offline(key, era)) own.imported = true;
  if (!own.whole_state && of.opened <= era_start(era)) return std::nullopt;
  if (own.whole_state) {
    for (const set_aside_delta& each : of.waiting.all())
      std::ranges::copy(each.parts.encoded, std::back_inserter(own.deltas));
  } else if (auto logged = logged_parts(key, written ? written.mapped().batches : causal_context())) {
    own.deltas = std::move(*logged);
  } else {
    const std::string& why = unsent_[{key.name, 0, era}] =
        "it was made before this node learned of an earlier erasure, and had left the log by then (option "
        "log_bytes)";
    events_.add(event_kind::updates_lost, {}, key.name, "an update of this node is lost: " + why);
  }
  if (own.imported) written_.objects[next].imported = true;
  repeat(next, of.state ? std::vector<bytes>() : own.deltas);  // an open object sends its writes itself
  return of.state ? std::optional(std::move(own)) : std::nullopt;
}

void ledger::repeat(const object_key& key, std::vector<bytes> deltas) {
  std::vector<object_delta>& parts = to_repeat_.emplace_back();
  for (bytes& each : deltas) parts.push_back({key, objects_.type_name(key.type), std::move(each)});
}

// Returns true if some writes of earlier processes outlive the erasure.
bool ledger::repeat_offline(const object_key& key, std::uint64_t era) {
  if (key.type != 0 && offline_.lost_since(era)) {
    events_.add(event_kind::updates_lost, {}, key.name,
                "earlier processes of this node did not know that the object was erased. Any updates that "
                "they made to it may be lost, because they wrote too much while offline (option log_bytes)");
  }
  std::vector<bytes> deltas = offline_.take(key, era);
  if (deltas.empty()) return false;
  repeat({key.name, key.type, era}, std::move(deltas));
  return true;
}

void ledger::eras_known(bool of_all) {
  knows_all_eras_ |= of_all;
  if (of_all) log_.spare({});
  if (recorder_ && has_flushed(repeat_touches_)) recorder_->forget_offline();
}

bool ledger::needs_eras(instant now) {
  // The batches of peers could push the writes out of a log that is small, or almost full.
  const bool roomy =
      log_.floor(self().id()) == 0 && log_.size_bytes() + options_.wire.frame_bytes < options_.log_bytes / 2;
  if ((mingled_ || !recorder_) && roomy) return false;
  if (written_.objects.empty()) flush(now);
  return !written_.objects.empty();
}

void ledger::repeat_writes(instant now) {
  if (to_repeat_.empty()) return;
  ++written_.repeats;
  repeat_touches_ = touches_;
  for (std::vector<object_delta>& parts : std::exchange(to_repeat_, {})) take_over(std::move(parts), now);
  if (recorder_)
    recorder_->copied();  // a running checkpoint would remove the old era without saving the new one
}

std::vector<version_vector::entry> ledger::own_batches() const {
  version_vector all;
  for (const replica_id origin : written_.origins) {
    const replica_id entry = versions_.at(origin) != 0 || origin == self().id() ? origin : folded_origins;
    all.raise(entry, versions_.at(entry));
  }
  for (const unconfirmed_batch& each : unconfirmed_) all.raise(each.name.by, each.name.counter);
  all.raise(self().id(), sealed_);
  return {all.entries().begin(), all.entries().end()};
}

void ledger::note_write(const object_key& key, dot batch) {
  objects_.changed(key);
  if (key.name.starts_with(reserved_names))
    return;  // nobody erases these, and the program does not write them
  if (written_.add_origin(batch.by) && recorder_) recorder_->note_own_origins(written_.origins);
  const object_table::entry* const entry = recorder_ && !mingled_ ? objects_.find(key) : nullptr;
  if (entry != nullptr && entry->own_since != 0 && written_.objects[key].batches.empty())
    recorder_->note_own_since(key, entry->own_since);
  if (offline_since_ != 0 && !knows_all_eras_)
    recorder_->note_offline(batch.by, {offline_since_, batch.counter});
  if (!knows_all_eras_) log_.spare(batch.by);  // this write may have to outlive an erasure
  written_.add(key, batch);
}

void ledger::import(std::vector<object_delta> parts, instant now, bool even_if_known) {
  for (object_delta& each : parts) each.object.era = objects_.era(each.object.name);
  take_over(std::move(parts), now, even_if_known);
}

void ledger::take_over(std::vector<object_delta> parts, instant now, bool even_if_known) {
  flush(now);
  std::vector<whole_delta> deltas;
  for (object_delta& each : parts) {
    each.receipt.reset();  // the parts that it covers may be in another call, or of another era
    add_part(deltas, each);
  }
  if (deltas.empty()) return;
  assert(deltas.size() == 1);
  const object_key key = deltas.front().object;
  const bool needed = even_if_known || key.era > objects_.era(key.name);
  if (!enter_era(key, self().id(), now)) return;
  if (key.type != 0) objects_.prepare_import(key, self().time(), now);
  const dot batch{self().id(), sealed_ + 1};
  if (!objects_.apply(std::move(deltas.front()), batch, object_table::source::own, self().time(), now).news &&
      !needed)
    return;
  seal(std::move(parts), now);
  if (const auto written = written_.objects.find(key); written != written_.objects.end())
    written->second.imported = true;
}

void ledger::flush(instant now) {
  if (!touched_.empty() || !erased_.empty()) next_flush_ = now + options_.flush_delay;
  flush_at_ = instant::max();
  // The order is by key and not by address, so that a simulation depends only on its seed.
  std::map<object_key, std::shared_ptr<object>> ordered;
  const auto due = std::exchange(touched_, {});
  for (const auto& [each, number] : due) ordered.emplace(each->key(), each);
  std::vector<object_delta> small;  // these share a batch
  std::size_t small_bytes = 0;
  std::vector<std::vector<object_delta>> large;  // these come last, so that no small update waits for them
  const auto add = [&](std::vector<object_delta> update, bool after_large) {
    std::size_t size = 0;
    for (const object_delta& each : update) size += size_in_batch(each);
    if (after_large || size > options_.flush_bytes) return large.push_back(std::move(update));
    if (small_bytes + size > options_.flush_bytes) {
      seal(std::exchange(small, {}), now);
      small_bytes = 0;
    }
    small_bytes += size;
    std::ranges::move(update, std::back_inserter(small));
  };
  for (const object_key& key : std::exchange(erased_, {})) add({{key, {}, {}}}, false);
  std::set<object_key> blocked;
  for (const auto& [key, each] : ordered) {
    auto updates = take_updates(each, blocked);
    if (!updates) {
      touched_.insert_or_assign(each, due.at(each));
      blocked_since_ = std::min(blocked_since_, now);
      each->set_flush_waits(holds_updates(now - blocked_since_));
      flush_at_ = std::min(flush_at_, now + flush_again);
      continue;
    }
    const std::size_t before = large.size();
    for (auto& update : *updates) add(std::move(update), large.size() != before);
  }
  if (blocked.empty()) blocked_since_ = instant::max();
  seal(std::move(small), now);
  for (auto& update : large) seal(std::move(update), now);
}

std::optional<std::vector<std::vector<object_delta>>> ledger::take_updates(
    const std::shared_ptr<object>& first, std::set<object_key>& blocked) {
  struct member {
    std::shared_ptr<object> state;
    object::flush_turn locked{};
    pending_updates taken{};
  };
  std::map<object_key, member> group;
  for (std::vector<std::shared_ptr<object>> left{first}; !left.empty();) {
    const std::shared_ptr<object> next = std::move(left.back());
    left.pop_back();
    if (!next || group.contains(next->key())) continue;
    object::flush_turn locked = blocked.contains(next->key()) ? object::flush_turn() : next->try_flush();
    const member& added = group.emplace(next->key(), member{next, std::move(locked)}).first->second;
    if (!added.locked) {
      for (const auto& each : group) blocked.insert(each.first);
      return std::nullopt;
    }
    for (const std::weak_ptr<object>& each : added.locked.ties()) left.push_back(each.lock());
  }
  for (auto& [key, each] : group) each.taken = each.locked.take();
  for (auto& [key, each] : group) each.locked = {};  // the program can go on while the updates are encoded
  std::vector<std::vector<object_delta>> updates;
  for (auto& [key, each] : group) {
    objects_.ttls().note(each.state);
    each.taken.encode(options_.flush_bytes, options_.update_bytes, options_.wire);
    if (std::string& failure = each.taken.failure; !failure.empty()) {
      events_.add(event_kind::too_large, {}, key.name, "an update stays on this node: " + failure);
      unsent_.insert_or_assign(key, std::move(failure));
    }
    for (auto& [parts, receipt] : each.taken.deltas) {
      if (updates.empty() || group.size() == 1) updates.emplace_back();
      for (bytes& part : parts) updates.back().push_back({key, objects_.announce(key), std::move(part)});
      if (!receipt.empty()) updates.back().back().receipt = std::move(receipt);
    }
  }
  return updates;
}

object::turn ledger::sealed_turn(const std::shared_ptr<object>& state, instant now) {
  object::turn locked = state->try_turn();
  if (!locked || !locked->has_pending()) return locked;
  touched(state, now);
  flush(now);
  return locked->has_pending() ? nullptr : std::move(locked);
}

std::map<object_key, std::string> ledger::unsent() const {
  std::map<object_key, std::string> found;
  for (const auto& each : unsent_) {
    if (objects_.all().contains(each.first)) found.insert(each);  // not erased since
  }
  return found;
}

void ledger::seal(std::vector<object_delta> parts, instant now) {
  if (parts.empty()) return;
  const dot first{self().id(), sealed_ + 1};
  std::vector<bytes> bodies;
  std::size_t trains = 0;
  std::uint64_t train_start = 0;
  for (const batch& contents : make_batches(std::move(parts), options_)) {
    if ((contents.train & batch::continues) == 0 && ++trains == 2) {
      events_.add(
          event_kind::update_split, {}, contents.deltas.front().object.name,
          fmt::format("an update exceeds {} bytes (option update_bytes), so other nodes can see parts of "
                      "it. Make smaller updates, or raise the option on all nodes",
                      options_.update_bytes));
    }
    if ((contents.train & batch::continues) == 0) train_start = sealed_ + 1;
    for (const object_delta& each : contents.deltas) note_write(each.object, {first.by, train_start});
    bodies.push_back(encode_batch(contents, {first.by, ++sealed_}));
    ++stats_.flushed;
    stats_.flushed_bytes += bodies.back().size();
  }
  if (written_.last_batch == dot{first.by, train_start}) written_.last_batch.counter = sealed_;
  stats_.trains += bodies.size() > 1 ? 1 : 0;
  const std::uint64_t write = recorder_ ? recorder_->add(first, bodies, self().time().last()) : 0;
  assert((unconfirmed_.empty() || unconfirmed_.back().write <= write) && "`confirm` publishes in this order");
  for (dot name = first; bytes & body : bodies) {
    if (recorder_) {
      unconfirmed_.push_back({name, std::move(body), write});
    } else {
      log_.append(name.by, name.counter, std::move(body));
      raise(name.by, name.counter, now);
    }
    ++name.counter;
  }
  confirm(now);
}

}  // namespace hearsay::gossip
