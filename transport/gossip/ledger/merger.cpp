// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/merger.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <exception>
#include <string>
#include <utility>

#include "transport/gossip/ledger/erased_entries.hpp"
#include "transport/gossip/ledger/erasure.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration retry_failed = std::chrono::seconds(1);
constexpr duration retry_busy = std::chrono::milliseconds(2);
constexpr duration merge_pause =
    std::chrono::microseconds(100);  // lets frames in between the steps of a merge

// The receipts of a copy wait behind all early deltas, since the object may have taken some of its parts
// before.
void hold_receipts(delta_parts& copy, object_state& state, const set_aside_deltas& waiting,
                   std::optional<refusal>& waits) {
  const auto early = std::ranges::find(waiting.all(), obstacle::future, &set_aside_delta::reason);
  if (!waits && early == waiting.all().end()) return;
  copy.receipt = copy.receipt.minus(state.all_receipts()).minus(waiting.waiting_receipts());
  if (!waits && !copy.receipt.empty())
    waits = refusal{obstacle::future, {}, early->retry, std::vector<bytes>()};
}

}  // namespace

merger::outcome merger::merge(object_table::row* to, delta_parts& delta, instant now,
                              const circumstances& how) {
  const std::shared_ptr<object> state = to->second.state;  // a listener may change the table
  if (!state) return {refusal{obstacle::unopened}};
  assert(state->key().type == to->first.type && "a delta is decoded only as its own type");
  const auto failed = [&](const std::string& why) {
    return refusal{obstacle::failed, "an update cannot be merged: " + why, now + retry_failed};
  };
  try {
    const object::turn locked = state->try_turn(object::purpose::merge);
    if (!locked) return {refusal{obstacle::busy, {}, now + retry_busy}};
    while (delta.decode_next(*state, with_.options.wire)) {
    }
    std::optional<refusal> waits = with_.stamps.check(*state, delta, how.writer, how.merged_before, now);
    if (how.is_copy && !delta.receipt.empty()) hold_receipts(delta, *locked, to->second.waiting, waits);
    // Behind an unfinished merge, a delta only pays for its own size.
    const std::size_t budget = how.at_once          ? object_state::all_at_once
                               : to->second.merging ? std::min(delta.size_bytes(), merge_budget())
                                                    : merge_budget();
    locked->allow_repairs(how.repairs && !with_.identity.reads_only());
    locked->treat_dead_entries(rule_for_dead_entries(how.overrules));
    static const auto& none = *new causal_context();  // the receipt waits with the rest
    causal_context erased = erased_entries(delta.decoded, *state, *locked, to->second.waiting);
    if (how.from_peer && role_rules(with_.options).settles_late_puts)
      erased.merge(settle_late_puts(delta.decoded, *locked, how.is_copy));
    object_state::merged result = locked->merge(std::exchange(delta.decoded, {}), with_.identity.wall(),
                                                budget, waits ? none : delta.receipt, erased);
    if (how.unbatched && result.changed) with_.unbatched.add(state->key());
    if (!result.error.empty()) waits = failed(result.error);
    const bool changed = result.changed;
    after_merge(state, *locked, std::move(result), now);
    return {std::move(waits), changed};
  } catch (const decode_error& error) {
    return {refusal{obstacle::unreadable, fmt::format("an update cannot be decoded: {}", error.what())}};
  } catch (...) {
    return {failed(describe(std::current_exception()))};
  }
}

// No server takes the tombstones of a reader. If its server has all its batches and still has the entry, the
// reader has to give in, or the two would differ for ever.
object_state::dead_entry_rule merger::rule_for_dead_entries(bool overrules) const {
  using rule = object_state::dead_entry_rule;
  if (!with_.identity.reads_only()) return rule::erase_again;
  return overrules ? rule::take : rule::erase_here;
}

// Returns the stamps of the puts that the object has to erase again, since their writer would never get the
// tombstone to which they lose.
causal_context merger::settle_late_puts(const decoded_parts& parts, object_state& state, bool is_copy) {
  const bool erases = role_rules(with_.options).erases_late_puts;
  // The storage may still have a tombstone that the object has dropped. It would erase the put silently when
  // the object is loaded again.
  const bool disk_differs = with_.recorder && state.has_dropped_tombstones();
  if (!erases && !disk_differs) return {};
  const timestamp expired = tombstones_before(with_.identity.wall(), with_.options.keep_removals);
  const auto is_old = [expired](const auto& each) { return each->newest < expired; };
  if (!is_copy && std::ranges::none_of(parts, is_old)) return {};  // a batch has the writes of one moment
  late_entries late(parts, state, expired);
  if (late.has_new_key && disk_differs) with_.recorder->copied(), state.on_checkpoint_due();
  return erases ? std::move(late.erased) : causal_context();
}

std::optional<refusal> merger::merge_waiting(object_table::row* to, set_aside_delta& delta, instant now,
                                             const circumstances& how) {
  const std::vector<set_aside_delta>& earlier = to->second.waiting.all();
  if (delta.is_receipt() && !earlier.empty()) return refusal{earlier.back().reason, {}, earlier.back().retry};
  return merge(to, delta.parts, now, how).waits;
}

void merger::prepare(whole_delta& delta, instant now) {
  const object_key key = in_current_era(with_.objects, delta.object);  // a restore has a later one
  const object_table::entry* const slot = with_.objects.find(key);
  if (!slot || !slot->state) return;
  std::size_t size = 0;
  try {
    while (delta.parts.decode_next(*slot->state, with_.options.wire))
      size += delta.parts.decoded.back()->size;
  } catch (...) {  // `merge` meets the same error, and reports it
  }
  // The object merges as much as arrives for it, so that trains cannot pile up.
  if (slot->merging) resume(key, size, now);
}

void merger::retry(instant now) {
  if (with_.postponed.next_retry() > now) return;
  for (const auto& [key, next] : with_.postponed.take_retries()) {
    if (!with_.objects.all().contains(key)) continue;
    if (next > now) {
      with_.postponed.retry_at(key, next);
    } else if (with_.objects.at(key).state && !resume(key, merge_budget(), now)) {
      with_.postponed.retry_at(key, now + retry_busy);
    } else if (const auto at = with_.objects.locate(key); at != nullptr) {
      retry_waiting(at, now);
    }
  }
}

bool merger::resume(const object_key& key, std::size_t budget, instant now) {
  const std::shared_ptr<object> state = with_.objects.at(key).state;
  const object::turn locked = state->try_turn(object::purpose::merge);
  if (locked) after_merge(state, *locked, locked->merge({}, with_.identity.wall(), budget), now);
  return locked != nullptr;
}

void merger::after_merge(const std::shared_ptr<object>& state, const object_state& locked,
                         object_state::merged result, instant now) {
  const object_key key = state->key();
  const auto tell = [&](event_kind kind, std::string text) {
    if (!text.empty()) with_.events.add(kind, {}, key.name, std::move(text));
  };
  if (result.updated) with_.flushes.touched(state, now);
  with_.stats.changes += result.changed ? 1 : 0;
  if (!result.collision.empty()) ++with_.stats.collisions;
  tell(event_kind::listener_failed, std::move(result.failure));
  tell(event_kind::id_collision, std::move(result.collision));
  const bool resumed = std::exchange(with_.objects.at(key).merging, result.unfinished);
  if (result.unfinished) return with_.postponed.retry_at(key, now + merge_pause);
  with_.ttls.note(state, locked);
  if (!resumed || result.error.empty()) return;
  // Nobody has the bytes of the parts that the object has dropped.
  tell(event_kind::unreadable, "an update cannot be merged: " + result.error);
  with_.gaps.add(key, with_.origins.all_batches(), gap_cause::unreadable, now);
}

// A large delta is merged in steps, because one long merge would delay pings and other objects.
std::size_t merger::merge_budget() const {
  return object::steps_at_once * std::max<std::size_t>(with_.options.flush_bytes, 256);
}

void merger::retry_waiting(object_table::row* of, instant now) {
  const object_key key = of->first;
  const auto& all = of->second.waiting.all();
  const instant paused = with_.postponed.paused_until(key);
  instant due = instant::max();
  for (const set_aside_delta& each : all)
    due = std::min(due, each.reason == obstacle::future ? std::max(each.retry, paused) : each.retry);
  if (due > now) return with_.postponed.retry_at(key, due);
  with_.postponed.pause(key, all.size(), now);
  for (set_aside_delta& each : with_.objects.take_waiting(of)) {
    const auto at = with_.objects.locate(key);
    if (at == nullptr) return;  // a listener has erased the object
    const bool unbatched = each.reason != obstacle::busy || each.batch.counter == 0;
    const replica_id writer = each.reason == obstacle::busy ? each.batch.by : replica_id{};
    auto refused = each.retry > now && !each.is_receipt()
                       ? refusal{each.reason, {}, each.retry}
                       : merge_waiting(at, each, now, {writer, unbatched, each.merged_before});
    if (refused) with_.postponed.postpone(key, std::move(each), std::move(*refused), now);
  }
}

}  // namespace hearsay::gossip
