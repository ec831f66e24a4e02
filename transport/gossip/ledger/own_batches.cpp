// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/own_batches.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cstddef>
#include <iterator>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration stall_time = std::chrono::seconds(10);

// Busy threads never leave all tied objects alone at once. So a flush that has failed for a while lets new
// updates wait. It does so only for a part of each period, because the cause may be one long update.
bool holds_updates(duration waited) {
  constexpr duration patience = std::chrono::milliseconds(30), period = 5 * object::longest_flush_wait;
  return waited >= patience && (waited - patience) % period < object::longest_flush_wait;
}

}  // namespace

void own_batches::flush(instant now) {
  const flush_queue::work due = with_.flushes.take(now);
  // The order is by key and not by address, so that a simulation depends only on its seed.
  std::map<object_key, std::shared_ptr<object>> ordered;
  for (const auto& [each, number] : due.touched) ordered.emplace(each->key(), each);
  std::vector<object_delta> small;  // these share a batch
  std::size_t small_bytes = 0;
  std::vector<std::vector<object_delta>> large;  // these come last, so that no small update waits for them
  const auto add = [&](std::vector<object_delta> update, bool after_large) {
    std::size_t size = 0;
    for (const object_delta& each : update) size += size_in_batch(each);
    if (after_large || size > with_.options.flush_bytes) return large.push_back(std::move(update));
    if (small_bytes + size > with_.options.flush_bytes) {
      seal(std::exchange(small, {}), now);
      small_bytes = 0;
    }
    small_bytes += size;
    std::ranges::move(update, std::back_inserter(small));
  };
  for (const auto& [key, erasure] : due.erased) {
    if (object_table::row* const erased = with_.objects.locate(key)) erased->second.usage.changed = now;
    add({{key, {}, erasure}}, false);
  }
  std::set<object_key> blocked;
  for (const auto& [key, each] : ordered) {
    auto updates = take_updates(each, blocked, now);
    if (!updates) {
      with_.flushes.put_back(each, due.touched.at(each), now);
      blocked_since_ = std::min(blocked_since_, now);
      each->set_flush_waits(holds_updates(now - blocked_since_));
      continue;
    }
    const std::size_t before = large.size();
    for (auto& update : *updates) add(std::move(update), large.size() != before);
  }
  if (blocked.empty()) blocked_since_ = instant::max();
  seal(std::move(small), now);
  for (auto& update : large) seal(std::move(update), now);
  by_program_.clear();
}

object::turn own_batches::sealed_turn(const std::shared_ptr<object>& state, instant now) {
  object::turn locked = state->try_turn();
  if (!locked || !locked->has_pending()) return locked;
  with_.flushes.touched(state, now);
  flush(now);
  return locked->has_pending() ? nullptr : std::move(locked);
}

void own_batches::seal(std::vector<object_delta> parts, instant now) {
  if (parts.empty()) return;
  for (const object_delta& each : parts) with_.late.on_own_write(each.object);
  const dot first{with_.identity.id(), sealed_ + 1};
  const std::uint64_t wall = std::max<std::uint64_t>(with_.identity.wall(), 1);
  std::vector<bytes> bodies;
  std::size_t trains = 0;
  std::uint64_t train_start = 0;
  for (const batch& contents : make_batches(std::move(parts), with_.options)) {
    if ((contents.train & batch::continues) == 0 && ++trains == 2) {
      has_split_ = true;
      with_.events.add(
          event_kind::update_split, {}, contents.deltas.front().object.name,
          fmt::format("an update exceeds {} bytes (option update_bytes), so other nodes can see parts of "
                      "it. Make smaller updates, or in C++, raise the option on all nodes",
                      with_.options.update_bytes));
    }
    if ((contents.train & batch::continues) == 0) train_start = sealed_ + 1;
    for (const object_delta& each : contents.deltas) {
      const auto flushed = by_program_.find(each.object);
      with_.written.note_write(each.object, {first.by, train_start},
                               flushed == by_program_.end() || flushed->second ? wall : 0);
    }
    bodies.push_back(encode_batch(contents, {first.by, ++sealed_}));
    ++with_.stats.flushed;
    with_.stats.flushed_bytes += bodies.back().size();
  }
  if (with_.written.last_batch == dot{first.by, train_start}) with_.written.last_batch.counter = sealed_;
  with_.stats.trains += bodies.size() > 1 ? 1 : 0;
  store(first, std::move(bodies), now);
}

void own_batches::seal_empty(instant now) {
  before_empty_ = needed();
  last_empty_ = {with_.identity.id(), ++sealed_};
  store(last_empty_, {encode_batch({}, last_empty_)}, now);
}

std::uint64_t own_batches::needed() const {
  if (published() || last_empty_ != dot{with_.identity.id(), sealed_}) return sealed_;
  return std::max(before_empty_, with_.origins.reached(last_empty_.by));
}

void own_batches::store(dot first, std::vector<bytes> bodies, instant now) {
  const std::uint64_t write =
      with_.recorder ? with_.recorder->add(first, bodies, with_.identity.time().last()) : 0;
  assert((unconfirmed_.empty() || unconfirmed_.back().write <= write) && "`confirm` publishes in this order");
  for (dot name = first; bytes & body : bodies) {
    if (with_.recorder) {
      unconfirmed_.push_back({name, std::move(body), write, now});
    } else {
      with_.origins.append(name, {&body, 1}, now);
    }
    ++name.counter;
  }
  confirm(now);
}

void own_batches::confirm(instant now) {
  while (!unconfirmed_.empty() && unconfirmed_.front().write <= with_.recorder->confirmed()) {
    auto& [name, body, write, made] = unconfirmed_.front();
    if (name.counter == with_.origins.reached(name.by) + 1) {  // else another process has used the same id
      with_.origins.append(name, {&body, 1}, now, made);
    }
    unconfirmed_.pop_front();
  }
  stalled_ = first_unconfirmed() <= now - stall_time;
}

bool own_batches::is_stalled(const object_key& key) const {
  const auto found = stalled_ ? with_.written.objects.find(key) : with_.written.objects.end();
  return found != with_.written.objects.end() &&
         std::ranges::count(unconfirmed_, found->second.last_batch, &unconfirmed_batch::name) != 0;
}

bool own_batches::is_folded() const {
  const replica_id id = with_.identity.id();
  return sealed_ != 0 && with_.versions.at(id) == 0 && with_.origins.reached(id) >= sealed_;
}

std::vector<version_vector::entry> own_batches::last_batches() const {
  version_vector all;
  if (role_rules(with_.options).may_forget_unsent_origins &&
      with_.written.origins.size() >= own_writes::most_origins) {
    for (const auto& [origin, sequence] : with_.versions.entries()) all.raise(origin, sequence);
  }
  bool folded = is_folded();
  for (const replica_id origin : with_.written.origins) {
    all.raise(origin, with_.versions.at(origin));
    folded |= with_.versions.at(origin) == 0 && origin != with_.identity.id();
  }
  if (folded) {
    for (const auto& [origin, sequence] : with_.versions.folds()) all.raise(origin, sequence);
  }
  for (const unconfirmed_batch& each : unconfirmed_) all.raise(each.name.by, each.name.counter);
  if (!is_folded()) all.raise(with_.identity.id(), sealed_);
  return {all.entries().begin(), all.entries().end()};
}

const bytes* own_batches::find(dot batch) const {
  const auto made = std::ranges::find(unconfirmed_, batch, &unconfirmed_batch::name);
  return made == unconfirmed_.end() ? with_.log.find(batch.by, batch.counter) : &made->body;
}

std::map<object_key, std::string> own_batches::unsent() const {
  std::map<object_key, std::string> found;
  for (const auto& each : unsent_) {
    if (with_.objects.all().contains(each.first)) found.insert(each);  // not erased since
  }
  return found;
}

std::optional<std::vector<std::vector<object_delta>>> own_batches::take_updates(
    const std::shared_ptr<object>& first, std::set<object_key>& blocked, instant now) {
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
    with_.ttls.note(each.state);
    by_program_[key] |= each.taken.updates != 0;
    if (each.taken.discarded)
      with_.discards.add(key.name, each.taken.discarded_pending ? UINT64_MAX : with_.written.number);
    each.taken.encode(with_.options.flush_bytes, with_.options.update_bytes, with_.options.wire);
    if (std::string& failure = each.taken.failure; !failure.empty()) {
      with_.events.add(event_kind::too_large, {}, key.name, "an update stays on this node: " + failure);
      note_unsent(key, std::move(failure));
    }
    for (auto& [parts, receipt] : each.taken.deltas) {
      if (updates.empty() || group.size() == 1) updates.emplace_back();
      for (bytes& part : parts) {
        with_.objects.note_delta(*with_.objects.locate(key), part.size(), true, now);
        updates.back().push_back({key, announce(key), std::move(part)});
      }
      if (!receipt.empty()) updates.back().back().receipt = std::move(receipt);
    }
  }
  return updates;
}

std::string own_batches::announce(const object_key& key) {
  object_table::entry& slot = with_.objects.at(key);
  return std::exchange(slot.announced, true) ? std::string() : slot.state->type_name();
}

void own_batches::save_again() {
  for (auto first = unconfirmed_.begin(), end = first; first != unconfirmed_.end();) {
    std::vector<bytes> together;
    for (; end != unconfirmed_.end() && end->write == first->write; ++end) together.push_back(end->body);
    const std::uint64_t write = with_.recorder->add(first->name, together, with_.identity.time().last());
    for (; first != end; ++first) first->write = write;
  }
}

void own_batches::begin_origin() {
  sealed_ = 0;
  for (const auto& each : with_.objects.all()) with_.objects.at(each.first).announced = false;
}

}  // namespace hearsay::gossip
