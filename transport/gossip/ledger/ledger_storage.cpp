// SPDX-License-Identifier: BSL-1.0
//
// The functions of the ledger that load and save it.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include <hearsay/gossip/detail/ledger/ledger.hpp>

namespace hearsay::gossip {

saved_contacts ledger::load(instant now, const std::function<replica_id()>& new_id) {
  if (!recorder_) return {};
  recorder::content found = recorder_->load();
  // An id can go on only with all its batches, and with a clock that is above all its stamps.
  if (new_id && (found.damaged != 0 || self().time().is_future(found.last))) {
    rename(new_id(), now);
  } else if (new_id) {
    continued_ = self().id();
  }
  objects_.accept(std::max(found.last, found.accepted));
  if (!self().time().is_future(found.last)) self().time().witness(found.last);
  written_.origins = std::move(found.own_origins);
  for (auto& [object, parts] : found.objects) {
    object_table::entry entry{.ended = std::move(found.ended[object.key]),
                              .ages = std::move(found.ages[object.key])};
    for (auto each = parts.begin(); each != parts.end();) {
      set_aside_delta delta{
          .parts = {}, .batch = each->batch, .merged_before = each->of_state() && each->batch == dot()};
      if (!each->receipts.empty()) {
        delta.parts.receipt = std::move(each++->receipts);
        entry.waiting.add(std::move(delta));
        continue;
      }
      do {  // the parts of a train have the same batch
        delta.parts.encoded.push_back(std::move(each->body));
      } while (++each != parts.end() && each->batch == delta.batch && delta.batch.counter != 0);
      entry.waiting.add(std::move(delta));
    }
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
  for (const auto& [object, parts] : found.objects)
    restore_gap(object.key, object.lacks_all ? objects_.all_batches() : object.lacks, now);
  restore_gap(gaps::unlisted(), found.unlisted, now);
  offline_writes offline = read_offline(found);
  train saved;
  std::vector<std::vector<object_delta>> strays;
  for (auto& [name, body] : found.batches) {
    try {
      batch contents = decode_batch(body, name, wire::limits::none());
      if (saved.finished || name != dot{saved.first.by, saved.last() + 1})
        strays.push_back(load(std::exchange(saved, {.first = name}), found, now));
      saved.add(std::move(body), std::move(contents));
    } catch (const decode_error&) {
      ++found.damaged;
    }
  }
  strays.push_back(load(std::move(saved), found, now));
  // New batches come last: a continued id knows only now which numbers it has used.
  sealed_ = continued_ == self().id() ? versions_.at(continued_) : 0;
  for (std::vector<object_delta>& each : strays) seal(std::move(each), now);
  loaded_deltas_ = objects_.last_set_aside();
  for (const auto& [key, time] : found.own_since) {
    if (objects_.find(key) == nullptr) continue;
    objects_.restore_own_since(key, time);
    written_.objects[key];
  }
  if (continued_ == self().id()) {
    objects_.continue_writer(self().time().now());
  } else {
    offline_since_ = self().time().wall();
  }
  restore_offline(std::move(offline), now);
  events_.take();  // the program learns nothing new from its own storage
  if (self().time().is_future(found.last)) tell_correction(found.last);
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
  // Members announce themselves again and again, so their last stamp stands in for a missing record.
  if (found.contacts.last == 0 && options_.members) found.contacts.last = found.last.milliseconds();
  return std::move(found.contacts);
}

// Also removes the batches that a checkpoint has kept only for this.
offline_writes ledger::read_offline(recorder::content& found) const {
  offline_writes all;
  const std::uint64_t wall = self().time().wall();
  auto incomplete = found.offline;
  for (const auto& [name, body] : found.batches) {
    const auto by = found.offline.find(name.by);
    if (by == found.offline.end() || name.counter < by->second.first) continue;
    if (name.counter == by->second.first) incomplete.erase(name.by);
    try {
      for (const object_delta& each : decode_batch(body, name, wire::limits::none()).deltas)
        all.add(each, std::min(by->second.started, wall));
    } catch (const decode_error&) {
      incomplete.insert(*by);
    }
  }
  for (const auto& [origin, each] : incomplete) all.add_loss(std::min(each.started, wall));
  std::erase_if(found.batches, [&](const auto& each) {
    return found.offline.contains(each.first.by) && each.first.counter <= reached(each.first.by);
  });
  return all;
}

void ledger::restore_offline(offline_writes saved, instant now) {
  offline_ = std::move(saved);
  std::vector<object_key> erased;
  for (const auto& [key, parts] : offline_.objects()) {
    if (key.era < objects_.era(key.name)) {
      erased.push_back(key);
    } else if (key.type != 0) {
      written_.objects[key].last = ++written_.number;  // `stop` owes them
    }
  }
  // The last process has learned of these erasures, but may have crashed before it had repeated everything.
  for (const object_key& key : erased) repeat_offline(key, objects_.era(key.name));
  repeat_writes(now);
}

void ledger::restore_gap(const object_key& key, const causal_context& lacks, instant now) {
  const gap saved = gaps::decode(lacks);
  gaps().add(key, saved.batches, gap_cause::inherited, now);
  if (saved.doubt) gaps().doubt(key, objects_.all_batches(), gap_cause::inherited, now);
}

// Takes over a batch or a train from the storage. Returns its parts if this node has to send them as its own.
std::vector<object_delta> ledger::load(train saved, const recorder::content& found, instant now) {
  if (saved.batches.empty()) return {};
  const auto [origin, first] = saved.first;
  // Damage has torn this train, and a half could remove old values without their replacements. Otherwise, a
  // half is what a node of version 0.2 has merged.
  const bool torn = found.damaged != 0 && (saved.headless || !saved.finished);
  const bool stray = torn || first > reached(origin) + 1;
  std::vector<object_delta> again;
  for (whole_delta& each : saved.deltas) {
    if (torn) break;
    for (const bytes& part : each.parts.encoded) {
      if (stray) again.push_back({each.object, each.type_name, part});
    }
    const auto refused = found.refused.find(saved.first);
    const bool accepted =
        stray || refused == found.refused.end() || std::ranges::count(refused->second, each.object) == 0;
    objects_.apply(std::move(each), saved.first,
                   accepted ? object_table::source::storage : object_table::source::peer, self().time(), now);
  }
  for (std::uint64_t sequence = first; sequence <= saved.last(); ++sequence) {
    if (stray) recorder_->stray({origin, sequence});
    if (stray || sequence <= reached(origin)) continue;
    unfold(origin, now);
    if (sequence != versions_.at(origin) + 1) break;  // the folded entry has found no room
    log_.append(origin, sequence, std::move(saved.batches[static_cast<std::size_t>(sequence - first)]));
    raise(origin, sequence, now);
  }
  // The batches before it were lost, or came as parts of objects. So nobody may have it, or ask for it.
  return again;
}

// Begins anew after the storage has lost its records.
void ledger::save_again() {
  events_.add(event_kind::storage_damaged, {}, {},
              "the data in this node's storage were removed or damaged. The node saves everything again");
  const saved_contacts contacts = recorder_->contacts();
  recorder_.emplace(options_, *options_.storage, objects_, recorder_->writes());
  if (!written_.origins.empty()) recorder_->note_own_origins(written_.origins);
  if (contacts != saved_contacts()) recorder_->save(contacts);
  for (const auto& [key, entry] : objects_.all()) objects_.changed(key);
  for (const auto& [origin, sequence] : versions_.entries()) recorder_->skipped(origin, 0);
  recorder_->copied();
  for (auto first = unconfirmed_.begin(), end = first; first != unconfirmed_.end();) {
    std::vector<bytes> together;
    for (; end != unconfirmed_.end() && end->write == first->write; ++end) together.push_back(end->body);
    const std::uint64_t write = recorder_->add(first->name, together, self().time().last());
    for (; first != end; ++first) first->write = write;
  }
}

void ledger::checkpoint(bool expects_peers, instant now) {
  if (!recorder_) return;
  if (knows_all_eras_) eras_known(true);  // an object may have been busy then
  if (!recorder_->running()) {
    if (!recorder_->due()) return;
    std::vector<recorder::saved_version> vector;
    for (const auto& [origin, sequence] : versions_.entries()) vector.push_back({origin, sequence});
    for (const auto& [origin, each] : folded_) vector.push_back({origin, each.sequence, each.until});
    recorder_->begin(std::move(vector));
  }
  if (recorder_->proceed([&](const auto& state) { return sealed_turn(state, now); }))
    recorder_->finish(self().time().last(), expects_peers);
}

void ledger::publish(instant now) {
  confirm(now);
  // Peers get the confirmed batches first, because no storage may have them any more.
  if (recorder_ && recorder_->lost()) save_again();
}

void ledger::confirm(instant now) {
  while (!unconfirmed_.empty() && unconfirmed_.front().write <= recorder_->confirmed()) {
    auto& [name, body, write] = unconfirmed_.front();
    if (name.counter == versions_.at(name.by) + 1) {  // else another process has used the same id
      log_.append(name.by, name.counter, std::move(body));
      raise(name.by, name.counter, now);
    }
    unconfirmed_.pop_front();
  }
}

std::uint64_t ledger::saved(replica_id origin) {
  // When an origin is folded, the gaps of its batches become doubts.
  const auto of_folded = [](const auto& each) {
    return each.second.doubt && each.second.cause != gap_cause::expired_early;
  };
  if (origin == folded_origins && std::ranges::any_of(gaps().all(), of_folded)) return 0;
  return gaps().complete_up_to(origin, stored(origin));
}

}  // namespace hearsay::gossip
