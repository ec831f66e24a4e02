// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/postponed_deltas.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <vector>

namespace hearsay::gossip {

bool postponed_deltas::postpone(const object_key& key, set_aside_delta delta, refusal why, instant now,
                                bool limited) {
  const auto to = with_.objects.locate(key);
  if (to == nullptr) return true;  // a listener has erased the object
  if (why.rest) delta.parts.encoded = *std::exchange(why.rest, std::nullopt);
  if (why.reason == obstacle::future && delta.batch == dot() &&
      delta.parts.encoded.size() + (delta.parts.receipt.empty() ? 0 : 1) > 1)
    return keep_early_copy(to, std::move(delta.parts), why, now, limited);
  if (why.reason != obstacle::busy) delta.parts.decoded.clear();
  delta.reason = why.reason;
  delta.retry = why.retry;
  const std::size_t most = to->second.state ? with_.options.set_aside_bytes : unopened_limit();
  // The receipts of an open object have no limit, whether they count or wait.
  limited &= !to->second.state || !delta.is_receipt();
  if (limited && with_.objects.set_aside_bytes() + delta.memory() > most) return false;
  set_aside(to, std::move(delta), why.text, now);
  return true;
}

// Peers that hold the same deltas back send them with each copy. So the parts wait one by one, and those with
// known bytes take no room.
bool postponed_deltas::keep_early_copy(object_table::row* to, delta_parts parts, const refusal& why,
                                       instant now, bool limited) {
  to->second.waiting.remove_known(parts);
  const auto keep = [&](delta_parts some) {
    return postpone(to->first, {std::move(some), {}}, why, now, limited);
  };
  return std::ranges::all_of(parts.encoded, [&](bytes& each) { return keep({{std::move(each)}}); }) &&
         (parts.receipt.empty() || keep({{}, {}, std::move(parts.receipt)}));
}

// Two nodes that have not opened an object send each other all its deltas in each comparison.
bool postponed_deltas::keep_copy(object_table::row* to, delta_parts parts, instant now) {
  to->second.waiting.remove_known(parts);
  const auto keep = [&](delta_parts some) {
    return postpone(to->first, {std::move(some), {}}, {obstacle::unopened}, now, true);
  };
  // The receipts also cover the parts that were known, so they count only after all deltas.
  return (parts.encoded.empty() || keep({std::move(parts.encoded)})) &&
         (parts.receipt.empty() || keep({{}, {}, std::move(parts.receipt)}));
}

bool postponed_deltas::keep_snapshot(object_table::row* to, delta_parts parts, const snapshot_source& from,
                                     instant now) {
  set_aside_delta snapshot{.parts = std::move(parts), .batch = {}, .holder = from.peer};
  std::size_t freed = 0;
  std::set<std::uint64_t> replaced;
  // A batch may erase an entry of an earlier copy that stays, and the peer may have dropped that tombstone.
  // So the batch stays until the peer has merged that copy; see `compaction`.
  bool keeps_batches = false;
  for (const set_aside_delta& each : to->second.waiting.all()) {
    if (!from.contains(each)) {
      keeps_batches |= each.batch == dot() && !each.is_receipt() && !snapshot.parts.receipt.empty();
    } else if (!keeps_batches || each.batch == dot()) {
      // An equal snapshot stays in its place, and the new one is then a duplicate.
      const bool is_equal = each.batch == dot() && !each.is_receipt() &&
                            each.parts.encoded == snapshot.parts.encoded &&
                            each.parts.receipt == snapshot.parts.receipt;
      if (!is_equal) replaced.insert(each.number);
      freed += each.memory();
    }
  }
  if (snapshot.memory() > freed &&
      with_.objects.set_aside_bytes() - freed + snapshot.memory() > unopened_limit())
    return false;
  // Peers that are copying the deltas begin again if these are set aside anew.
  std::vector<set_aside_delta> before;
  if (!replaced.empty()) before = with_.objects.take_waiting(to);
  // In the place of the first delta that goes. A later receipt may cover the entries of that delta. An
  // earlier one may be all that is left of an erase which the peer has missed.
  const auto goes = [&](const set_aside_delta& each) { return replaced.contains(each.number); };
  const auto place = std::ranges::find_if(before, goes) - before.begin();
  std::erase_if(before, goes);
  before.insert(before.begin() + place, std::move(snapshot));
  for (set_aside_delta& each : before) set_aside(to, std::move(each), {}, now);
  to->second.compacted = 0;
  for (const set_aside_delta& each : to->second.waiting.all()) {
    // The peer will get the batches, or merge them when it is asked again. Its answer may have been lost.
    // But it takes nothing from a reader, which would fetch one snapshot after the other.
    if (each.batch == dot() || with_.identity.reads_only()) to->second.compacted += each.memory();
  }
  return true;
}

void postponed_deltas::set_aside(object_table::row* to, set_aside_delta delta, const std::string& text,
                                 instant now) {
  object_table::entry& slot = to->second;
  if (delta.number == 0) delta.number = ++last_set_aside_, delta.since = now;
  const obstacle reason = delta.reason;
  const auto alike = [reason](const set_aside_delta& each) { return each.reason == reason; };
  if (reason != obstacle::unopened && reason != obstacle::busy &&
      std::ranges::none_of(slot.waiting.all(), alike)) {
    with_.events.add(reason == obstacle::future ? event_kind::future_stamp : event_kind::unreadable,
                     delta.batch.by, to->first.name, text);
  }
  retry_at(to->first, delta.retry);
  if (!with_.objects.add_waiting(to, std::move(delta))) return;
  ++additions_;
  ++with_.stats.set_aside;
}

void postponed_deltas::set_holder(const object_key& key, replica_id peer, std::uint64_t number) {
  const auto at = with_.objects.locate(key);
  if (at == nullptr) return;
  at->second.waiting.set_holder(peer, number);
  at->second.compacted = 0;  // the next snapshot of this peer replaces more than the last one
}

void postponed_deltas::retry_at(const object_key& key, instant when) {
  if (when == instant::max()) return;
  instant& next = retries_.try_emplace(key, when).first->second;
  next = std::min(next, when);
  retry_at_ = std::min(retry_at_, next);
}

void postponed_deltas::pause(const object_key& key, std::size_t deltas, instant now) {
  constexpr std::size_t few = 64;
  constexpr duration for_each = std::chrono::microseconds(100);  // about twenty times what it takes
  if (deltas <= few) return;
  std::erase_if(pauses_, [now](const auto& each) { return each.second <= now; });
  pauses_[key] = now + for_each * static_cast<std::int64_t>(deltas);
}

instant postponed_deltas::paused_until(const object_key& key) const {
  const auto found = pauses_.find(key);
  return found == pauses_.end() ? instant{0} : found->second;
}

void postponed_deltas::retry_early_ones(instant now) {
  pauses_.clear();
  for (const auto& [key, when] : retries_) {
    object_table::row* const row = with_.objects.locate(key);
    for (set_aside_delta& each : with_.objects.take_waiting(row)) {
      if (each.reason == obstacle::future) retry_at(key, each.retry = now);
      with_.objects.add_waiting(row, std::move(each));
    }
  }
}

std::map<replica_id, std::uint64_t> postponed_deltas::waiting_for_program() const {
  std::map<replica_id, std::uint64_t> first;
  for (const auto& [key, when] : retries_) {
    for (const set_aside_delta& each : with_.objects.at(key).waiting.all()) {
      if (each.reason != obstacle::busy || each.batch.counter == 0) continue;
      std::uint64_t& batch = first.try_emplace(each.batch.by, each.batch.counter).first->second;
      batch = std::min(batch, each.batch.counter);
    }
  }
  return first;
}

bool postponed_deltas::waits_for_time(bool reserved) const {
  return std::ranges::any_of(retries_, [&](const auto& each) {
    const auto& waiting = with_.objects.at(each.first).waiting.all();
    return each.first.name.starts_with(reserved_names) == reserved &&
           std::ranges::find(waiting, obstacle::future, &set_aside_delta::reason) != waiting.end();
  });
}

bool postponed_deltas::is_merging() const {
  return std::ranges::any_of(retries_,
                             [this](const auto& each) { return with_.objects.at(each.first).merging; });
}

bool postponed_deltas::waits_for_program(const object_key& key) const {
  if (!retries_.contains(key)) return false;
  const auto& waiting = with_.objects.at(key).waiting.all();
  return std::ranges::find(waiting, obstacle::busy, &set_aside_delta::reason) != waiting.end();
}

}  // namespace hearsay::gossip
