// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/delta_intake.hpp"

#include <utility>

namespace hearsay::gossip {

delta_intake::taken delta_intake::take(const object_key& key, delta_parts& parts, dot batch, source from,
                                       instant now, const snapshot_source* snapshot) {
  if (key.era != with_.objects.era(key.name)) return {};  // it has been erased meanwhile
  const bool copied = from == source::copy || from == source::check;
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
  }
  if (from != source::own) at->second.own_since = 0;
  with_.objects.changed(key);
  with_.objects.note_delta(*at, parts.size_bytes(), from != source::storage, now);
  const std::uint64_t additions = with_.postponed.additions();
  const bool unbatched = copied || from == source::log;
  const bool open = at->second.state != nullptr;
  bool kept = true, news = false;
  if (copied && !open) {
    kept = snapshot != nullptr ? with_.postponed.keep_snapshot(at, std::move(parts), *snapshot, now)
                               : with_.postponed.keep_copy(at, std::move(parts), now);
  } else {
    auto [waits, changed] = with_.merger.merge(at, parts, now, {.writer = batch.by, .unbatched = unbatched});
    news = changed;
    if (waits && unbatched && waits->reason == obstacle::busy) return {.busy = true};
    // Unlike a batch, a copy can be fetched again, and from another peer.
    if (waits && copied && (waits->reason != obstacle::future || from == source::check))
      return {.news = news, .refused = gap_cause::unreadable};
    if (waits)
      kept = with_.postponed.postpone(key, {std::move(parts), batch}, std::move(*waits), now, limited);
  }
  news |= with_.postponed.additions() != additions;
  if (unbatched && !open && news)
    with_.unbatched.add(key);  // a peer that is reading the deltas has to begin again
  return kept ? taken{.news = news} : refuse(key, gap_cause::no_room);
}

delta_intake::taken delta_intake::apply(whole_delta delta, dot batch, source from, instant now) {
  const object_key& key = delta.object;
  const std::uint64_t before = with_.objects.era(key.name);
  if (!with_.erased.enter_era(key, batch.by, now)) return {};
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
