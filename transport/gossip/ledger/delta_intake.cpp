// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/delta_intake.hpp"

#include <utility>

namespace hearsay::gossip {

delta_intake::taken delta_intake::take(const object_key& key, delta_parts& parts, dot batch, source from,
                                       instant now, const snapshot_source* snapshot) {
  if (key.era != with_.objects.era(key.name)) return {};  // it has been erased meanwhile
  const bool copied = from == source::copy || from == source::check || from == source::server;
  const bool limited = from != source::storage && from != source::own;
  const auto refuse = [&](const object_key& lacking, gap_cause why) {
    ++with_.stats.dropped;
    if (!copied) with_.gaps.add(lacking, batch, why, now);
    return taken{.refused = why};
  };
  auto at = with_.objects.locate(key);
  if (at == nullptr) {
    if (!with_.unused.make_room(false, now) && limited)
      return refuse(gaps::unlisted(), gap_cause::too_many_objects);
    at = with_.objects.make(key, now);
    with_.opener.open_if_known(at, now);
  } else if (!at->second.state && at->second.waiting.all().empty()) {
    with_.opener.open_if_known(at, now);  // an erasure has left only its gap
  }
  if (from != source::own) {
    at->second.own_since = 0;
    with_.written.on_peer_write(key);
  }
  with_.objects.changed(key);
  with_.objects.note_delta(*at, parts.size_bytes(), from != source::storage, now);
  const std::uint64_t additions = with_.postponed.additions();
  const bool unbatched = copied || from == source::log;
  const bool open = at->second.state != nullptr;
  if (!open && limited) with_.stamps.on_unread_delta();
  bool kept = true, news = false;
  if (copied && !open) {
    kept = snapshot != nullptr ? with_.postponed.keep_snapshot(at, std::move(parts), *snapshot, now)
                               : with_.postponed.keep_copy(at, std::move(parts), now);
  } else {
    auto [waits, changed] = with_.merger.merge(at, parts, now,
                                               {.writer = batch.by,
                                                .unbatched = unbatched,
                                                .is_copy = copied,
                                                .from_peer = limited,
                                                .overrules = from == source::server});
    news = changed;
    if (waits && unbatched && waits->reason == obstacle::busy) return {.busy = true};
    // Unlike a batch, a copy can be fetched again, and from another peer.
    if (waits && copied &&
        (waits->reason != obstacle::future || (from != source::copy && !waits->rest->empty())))
      return {.news = news, .refused = gap_cause::unreadable};
    if (waits)
      kept = with_.postponed.postpone(key, {std::move(parts), batch}, std::move(*waits), now, limited);
  }
  news |= with_.postponed.additions() != additions;
  // A large delta shows its news only when its merge ends.
  if (const object_table::entry* const to = with_.objects.find(key);
      limited && (news || (to != nullptr && to->merging)))
    with_.late.on_peer_write(key, batch, now);
  if (unbatched && !open && news)
    with_.unbatched.add(key);  // a peer that is reading the deltas has to begin again
  return kept ? taken{.news = news} : refuse(key, gap_cause::no_room);
}

// A delta can overtake the erasure that has begun its era. Only that erasure says what it has seen, and has
// the content of a restore.
bool delta_intake::is_early(const object_key& key, instant now) {
  const object_key here = in_current_era(with_.objects, key);
  if (key.type == 0 || key.era < here.era) return false;
  // A node without the object has to wait, too, or it would pass the erasure on without that content.
  if (key.era > here.era) return valid_era(key.name, key.era) && with_.opener.list(here, now) == here;
  const object_table::entry* const mine = with_.objects.find(here);
  // Writes that have left the log outlive the awaited erasure only if the object has no others.
  return mine != nullptr && mine->own_since != 0 && with_.gaps.of(here).awaited_era() != 0;
}

bool delta_intake::await_erasures(std::span<const whole_delta> deltas, instant now) {
  std::map<std::string_view, std::uint64_t> erased;
  for (const whole_delta& each : deltas) {
    const object_key& key = each.object;
    if (key.type == 0) erased[key.name] = std::max(erased[key.name], key.era);
  }
  return std::ranges::any_of(deltas, [&](const whole_delta& each) {
    const object_key& key = each.object;
    if (key.era <= with_.objects.era(key.name) || key.era <= erased[key.name] || !is_early(key, now))
      return false;
    with_.gaps.await(in_current_era(with_.objects, key), key.era, now);
    return true;
  });
}

// The gap keeps this node from confirming the batch. If there is no room, peers will send the delta again.
void delta_intake::keep_early(whole_delta delta, dot batch, instant now) {
  constexpr std::size_t overhead = 256;
  const object_key here = in_current_era(with_.objects, delta.object);
  if (delta.object != here) with_.gaps.await(here, delta.object.era, now);
  const std::size_t size = delta.parts.size_bytes() + overhead;
  if (early_bytes_ + size > with_.options.set_aside_bytes)
    return with_.gaps.add(here, batch, gap_cause::early, now);
  causal_context exact;
  exact.insert(batch);
  with_.gaps.add(here, exact, gap_cause::early, now);
  early_deltas& kept = early_[here];
  kept.all.emplace_back(std::move(delta), batch);
  kept.batches.insert(batch);
  kept.size += size;
  early_bytes_ += size;
}

std::vector<const whole_delta*> delta_intake::waiting_for(const object_key& erased) const {
  std::vector<const whole_delta*> found;
  for (const object_key& key : keys_named(early_, erased.name)) {
    for (const auto& [delta, batch] : early_.at(key).all) {
      if (delta.object.era == erased.era) found.push_back(&delta);
    }
  }
  return found;
}

void delta_intake::take_early(instant now) {
  const auto is_over = [this](const auto& each) { return with_.gaps.of(each.first).awaited_era() == 0; };
  for (auto next = early_.begin(); (next = std::ranges::find_if(early_, is_over)) != early_.end();) {
    auto kept = early_.extract(next);
    early_bytes_ -= kept.mapped().size;
    const object_key here = in_current_era(with_.objects, kept.key());
    if (here == kept.key()) continue;  // the erasure will never come
    with_.gaps.close(here, kept.mapped().batches);
    with_.unbatched.add(here);
    for (auto& [delta, batch] : kept.mapped().all) apply(std::move(delta), batch, source::peer, now);
  }
}

delta_intake::taken delta_intake::apply(whole_delta delta, dot batch, source from, instant now,
                                        std::span<whole_delta> rest) {
  const object_key& key = delta.object;
  const std::uint64_t before = with_.objects.era(key.name);
  if (from == source::peer && is_early(key, now)) {
    keep_early(std::move(delta), batch, now);
    return {.refused = gap_cause::early};
  }
  const bytes told = key.type == 0 ? std::move(delta.parts.encoded.front()) : bytes();
  if (!with_.erased.enter_era(key, batch.by, now, told, rest)) return {};
  if (key.type == 0) return {.news = key.era != before};
  const bool known = with_.objects.all().contains(key);
  const taken result = take(key, delta.parts, batch, from, now);
  if (!with_.objects.all().contains(key)) return result;
  with_.objects.name_type(key.type, delta.type_name);
  if (!known)
    with_.events.add(event_kind::unopened_object, batch.by, key.name, with_.objects.type_name(key.type));
  if (!delta.type_name.empty()) with_.objects.report_conflict(key.name);
  return result;
}

}  // namespace hearsay::gossip
