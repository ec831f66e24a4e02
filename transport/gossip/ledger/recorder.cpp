// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/recorder.hpp"

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <iterator>
#include <span>
#include <utility>
#include <vector>

#include <hearsay/gossip/churn.hpp>
#include <hearsay/wire/codec.hpp>

#include "transport/gossip/ledger/erased_copy.hpp"
#include "transport/gossip/ledger/trains.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

recorder::recorder(const options& limits, storage& to, object_table& objects, std::uint64_t writes)
    : limits_(limits), storage_(to), objects_(objects), losses_(to.losses()), writes_(writes) {
  if (role_rules(limits_).may_drop_copy)
    noted_.records.push_back({records::key(records::kind::dropped), wire::encode(false)});
}

records::content recorder::load() {
  records::content found = records::read(storage_);
  if (role_rules(limits_).may_drop_copy && is_erased_copy(found)) {
    erase_all();
    found = {};
    found.dropped = true;
    found.was_erased_copy = true;
  }
  layout_ = std::move(found.layout);
  contacts_ = found.contacts;
  has_own_since_ = !found.own_since.empty();
  offline_ = found.offline;
  for (const auto& [batch, objects] : found.refused) annotated_.insert(batch.by);
  for (const auto& [batch, key] : found.tidyings) annotated_.insert(batch.by);
  for (const auto& [name, body] : found.batches) {
    offline_bytes_ += offline_.contains(name.by) ? body.size() : 0;
    if (name.by == records::copied_restores) last_restore_ = name.counter;
  }
  if (last_restore_ != 0) copied();
  if (found.damaged != 0) {
    ++copies_;  // a checkpoint soon writes what is left
    for (const auto& [object, parts] : found.objects) objects_.changed(object.key);
  }
  // Neither an earlier version nor a server with intact data makes a note.
  completeness_ = found.completeness;
  if (!completeness_ && (!found.objects.empty() || !found.batches.empty()))
    completeness_ = {.caught_up = true};
  if (!completeness_ && !role_rules(limits_).starts_caught_up) note(records::completeness());
  // The write that removes the damaged records takes this along, or the next process would miss nothing.
  if (found.damaged != 0) note(*found.completeness);
  // A server does not catch up without a repair, so its completeness says the same.
  if (found.damaged != 0 && !role_rules(limits_).starts_caught_up)
    note(records::kind::damage, wire::encode(*found.damage, wire::limits::none()));
  if (!found.useless.erased.empty()) write(std::move(found.useless));
  return found;
}

void recorder::drop() {
  erase_all();
  dropped_ = true;
}

// Unlike `write`, this takes none of the noted facts along.
void recorder::erase_all() {
  storage_.write({.erased = {{"", "\x7f"}},
                  .records = {{records::key(records::kind::dropped), wire::encode(true)}},
                  .losses = losses_});
  ++writes_;
}

std::uint64_t recorder::write(storage_write changes, urgency how) {
  changes.losses = losses_;
  std::ranges::move(noted_.erased, std::back_inserter(changes.erased));
  std::ranges::move(noted_.records, std::back_inserter(changes.records));
  noted_ = {};
  for (const object_key& key : std::exchange(changed_times_, {})) {
    if (const object_table::entry* const entry = objects_.find(key); entry == nullptr) {
      changes.erased.push_back(records::only(records::times_key(key)));
    } else if (entry->times != write_times()) {
      changes.records.push_back({records::times_key(key), wire::encode(std::pair(key, entry->times))});
    }
  }
  if (dropped_) changes.records.clear();  // the caller still waits for the confirmation
  how == urgency::awaited ? storage_.write(std::move(changes)) : storage_.write_later(std::move(changes));
  return ++writes_;
}

std::uint64_t recorder::add(dot first, std::span<const bytes> batches, timestamp last, urgency how) {
  while (!unconfirmed_.empty() && unconfirmed_.front().second <= confirmed()) unconfirmed_.pop_front();
  storage_write changes;
  for (std::uint64_t sequence = first.counter; const bytes& body : batches) {
    changes.records.push_back({records::key(records::kind::batch, first.by.value, sequence++),
                               wire::encode(records::logged_batch{body, last})});
    layout_.batch_bytes += changes.records.back().value.size();
    if (offline_.contains(first.by)) offline_bytes_ += body.size();
  }
  unconfirmed_.emplace_back(first, write(std::move(changes), how));
  return writes_;
}

// The batches of a fold are in earlier writes, unless some were skipped. So a fold needs no checkpoint.
void recorder::add_fold(const std::vector<version_vector::entry>& entries) {
  const replica_id fold = fold_name(entries).origin;
  bytes list = wire::encode(entries, wire::limits::none());
  layout_.batch_bytes += list.size();
  const std::uint64_t number =
      write({{}, {{records::key(records::kind::fold, layout_.next_fold++), std::move(list)}}});
  unconfirmed_.emplace_back(dot{fold, 1}, number);
  if (!skipped_.empty()) skipped_[fold] = 0;
}

void recorder::unfolded(replica_id origin) {
  if (!skipped_.empty()) skipped_[origin] = 0;
  unconfirmed_.emplace_back(dot{origin, 1}, writes_);  // the last checkpoint may be unconfirmed
}

void recorder::note_refused(dot batch, const std::vector<object_key>& objects) {
  noted_.records.push_back(
      {records::key(records::kind::refused, batch.by.value, batch.counter), wire::encode(objects)});
  annotated_.insert(batch.by);
}

void recorder::note_tidying(dot batch, const object_key& key) {
  noted_.records.push_back(
      {records::key(records::kind::tidying, batch.by.value, batch.counter) + key.name, wire::encode(key)});
  annotated_.insert(batch.by);
}

void recorder::note_restore(std::vector<object_delta> parts) {
  ++last_restore_;  // after a gap, an earlier version also keeps these batches out of its version vector
  for (const batch& each : make_batches(std::move(parts), limits_)) {
    const dot name{records::copied_restores, ++last_restore_};
    noted_.records.push_back({records::key(records::kind::batch, name.by.value, name.counter),
                              wire::encode(records::logged_batch{encode_batch(each, name), {}})});
  }
  copied();
}

void recorder::note(records::kind which, bytes value) {
  std::erase_if(noted_.records, [&](const auto& each) { return each.key == records::key(which); });
  noted_.records.push_back({records::key(which), std::move(value)});
}

void recorder::note_own_since(const object_key& key, std::uint64_t time) {
  noted_.records.push_back({records::own_since_key(key), wire::encode(std::pair(key, time))});
  has_own_since_ = true;
}

void recorder::forget_own_since() {
  if (std::exchange(has_own_since_, false))
    noted_.erased.push_back({records::key(records::kind::own_since), records::key(records::kind::refused)});
}

void recorder::note_offline(replica_id origin, records::offline_process since) {
  if (offline_.try_emplace(origin, since).second)
    noted_.records.push_back({records::key(records::kind::offline, origin.value), wire::encode(since)});
}

void recorder::forget_offline() {
  if (offline_.empty()) return;
  offline_bytes_ = 0;
  storage_write changes;
  for (const auto& [origin, each] : std::exchange(offline_, {}))
    changes.erased.push_back(records::only(records::key(records::kind::offline, origin.value)));
  write(std::move(changes));
}

void recorder::save(const saved_contacts& all) {
  contacts_ = all;
  write({{}, {{records::key(records::kind::contacts), wire::encode(all)}}});
}

bool recorder::due() const {
  if (full()) return false;
  return copies_ != saved_copies_ ||
         layout_.batch_bytes > std::max(limits_.checkpoint_bytes, layout_.object_bytes / 2);
}

void recorder::begin(std::vector<records::saved_version> vector,
                     std::vector<version_vector::entry> leftovers) {
  assert(!run_ && "the running checkpoint would lose its list of changed objects");
  std::vector<records::saved_version> replaced = std::exchange(forgotten_, {});
  replaced.insert(replaced.end(), vector.begin(), vector.end());
  run_.emplace(checkpoint_run{std::move(vector),
                              std::move(replaced),
                              std::move(leftovers),
                              layout_.next_fold,
                              copies_,
                              std::exchange(orphans_, {}),
                              {objects_, objects_.take_changed(), limits_.chunk_bytes, layout_.next_number}});
  layout_.batch_bytes = 0;
}

void recorder::orphan(dot batch) {
  orphans_.push_back(records::only(records::key(records::kind::batch, batch.by.value, batch.counter)));
}

bool recorder::proceed(const checkpoint::locker& lock) {
  if (run_->last_write > confirmed()) return false;
  storage_write changes = run_->objects.step(lock);
  if (!changes.records.empty() || !changes.erased.empty()) run_->last_write = write(std::move(changes));
  return run_->objects.done();
}

void recorder::finish(timestamp last, timestamp accepted, bool expects_peers, const run_source& runs) {
  assert(run_ && run_->objects.done() && "batches are erased only when all their objects are saved");
  checkpoint_run run = std::move(*run_);
  run_.reset();
  storage_write changes{std::move(run.orphans), std::move(run.objects.headers())};
  if (run.copies != copies_) {
    // A peer has sent parts of objects meanwhile. Parts from before and after that do not fit together.
    for (const auto& [which, at] : run.objects.written()) {
      records::erase_object(at.number, changes);
      objects_.changed(which);
    }
    changes.records.clear();
    forgotten_.insert(forgotten_.end(), run.replaced.begin(), run.replaced.end() - std::ssize(run.vector));
    write(std::move(changes));
    return;
  }
  for (const auto& [which, at] : run.objects.written()) {
    records::place& before = layout_.places[which];
    records::erase_object(before.number, changes);
    layout_.object_bytes += at.bytes - before.bytes;
    before = at;
    if (at.number == 0) note_times(which);
    if (at.number == 0) layout_.places.erase(which);
    if (at.number == 0 && has_own_since_)
      changes.erased.push_back(records::only(records::own_since_key(which)));
    const object_table::entry* const entry = at.number != 0 ? objects_.find(which) : nullptr;
    if (entry == nullptr) continue;
    if (const records::history past{entry->erasure, runs(which)}; !past.erasure.empty() || !past.runs.empty())
      changes.records.push_back({records::key(records::kind::history, at.number), wire::encode(past)});
  }
  changes.records.push_back(
      {records::key(records::kind::head),
       wire::encode(records::head{run.vector, last, layout_.next_number, layout_.places.size()})});
  changes.erased.push_back(records::only(records::key(records::kind::more_head)));
  if (const causal_context unlisted = objects_.missing(gaps::unlisted());
      accepted > last || !unlisted.empty())
    changes.records.push_back(
        {records::key(records::kind::more_head), wire::encode(std::pair(accepted, unlisted))});
  changes.erased.push_back(records::only(records::key(records::kind::leftovers)));
  if (!run.leftovers.empty())
    changes.records.push_back(
        {records::key(records::kind::leftovers), wire::encode(run.leftovers, wire::limits::none())});
  if (!expects_peers || offline_bytes_ > limits_.log_bytes / 2) forget_offline();
  if (run.folds != 0)
    changes.erased.push_back(
        {records::key(records::kind::fold), records::key(records::kind::fold, run.folds)});
  if (last_restore_ != 0) run.replaced.push_back({records::copied_restores, std::exchange(last_restore_, 0)});
  for (const records::saved_version& each : run.replaced) {
    if (offline_.contains(each.origin)) continue;
    for (const records::kind notes : {records::kind::refused, records::kind::tidying}) {
      if (annotated_.contains(each.origin))
        changes.erased.push_back({records::key(notes, each.origin.value),
                                  records::key(notes, each.origin.value, each.sequence + 1)});
    }
    changes.erased.push_back({records::key(records::kind::batch, each.origin.value, std::uint64_t{0}),
                              records::key(records::kind::batch, each.origin.value, each.sequence + 1)});
  }
  saved_copies_ = run.copies;
  changes.complete = true;
  write(std::move(changes));
  for (const auto& [origin, before] : std::exchange(skipped_, {}))
    unconfirmed_.emplace_back(dot{origin, before + 1}, writes_);
}

std::uint64_t recorder::saved(replica_id origin, std::uint64_t known) {
  if (const auto gap = skipped_.find(origin); gap != skipped_.end()) known = std::min(known, gap->second);
  for (const auto& [name, write] : unconfirmed_) {
    if (name.by == origin && write > confirmed()) known = std::min(known, name.counter - 1);
  }
  return known;
}

}  // namespace hearsay::gossip
