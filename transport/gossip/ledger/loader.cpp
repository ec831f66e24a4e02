// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/loader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace hearsay::gossip {
namespace {

void restore_object(ledger& into, const records::saved_object& object,
                    std::vector<records::saved_part>& parts, records::content& found, instant now) {
  set_aside_deltas waiting;
  for (auto each = parts.begin(); each != parts.end();) {
    set_aside_delta delta{
        .parts = {}, .batch = each->batch, .merged_before = each->of_state() && each->batch == dot()};
    if (!each->receipts.empty()) {
      delta.parts.receipt = std::move(each++->receipts);
      waiting.add(std::move(delta));
      continue;
    }
    do {  // the parts of a train have the same batch, and those of a copy have none
      delta.parts.encoded.push_back(std::move(each->body));
    } while (++each != parts.end() && each->batch == delta.batch &&
             (delta.batch.counter != 0 || (!delta.merged_before && each->receipts.empty())));
    waiting.add(std::move(delta));
  }
  into.objects.name_type(object.key.type, object.type_name);
  object_table::row* const row =
      into.objects.insert(object.key, {.since = now,
                                       .expired = std::move(found.expired[object.key]),
                                       .ages = std::move(found.ages[object.key])});
  into.ttls.on_loaded(row->second.expired);
  if (object.key.type == 0)
    into.erased.restore(object.key, std::move(found.histories[object.key].erasure), now);
  for (set_aside_delta& each : waiting.take()) {
    into.objects.note_delta(*row, each.parts.size_bytes(), false, now);
    into.postponed.set_aside(row, std::move(each), {}, now);
  }
}

void restore_gap(ledger& into, const object_key& key, const causal_context& lacks, instant now) {
  const gap saved = gaps::decode(lacks);
  into.gaps.add(key, saved.batches, gap_cause::inherited, now);
  if (saved.doubt) into.gaps.doubt(key, into.origins.all_batches(), gap_cause::inherited, now);
}

void restore_checkpoint(ledger& into, records::content& found, instant now) {
  for (auto& [object, parts] : found.objects) restore_object(into, object, parts, found, now);
  for (const auto& [origin, sequence, folded] : found.vector) {
    // No fold is known to stand for the entries that an earlier version has folded.
    if (folded == 1 && origin != into.identity.id()) {
      into.origins.fold({origin, sequence}, now);
    } else {
      into.origins.skip_to(origin, sequence, now);
    }
  }
  for (const auto& [object, parts] : found.objects)
    restore_gap(into, object.key, object.lacks_all ? into.origins.all_batches() : object.lacks, now);
  restore_gap(into, gaps::unlisted(), found.unlisted, now);
}

using earlier_writes = std::map<object_key, own_writes::to_object>;

// Also removes the batches that a checkpoint has kept only for this.
earlier_writes read_own_writes(ledger& into, records::content& found) {
  std::map<replica_id, std::size_t> ranks;
  for (const replica_id each : into.written.origins) ranks.emplace(each, ranks.size() + 1);
  earlier_writes all;
  for (auto& [key, past] : found.histories) {
    // The node no longer knows whether these were delivered.
    std::erase_if(past.runs, [&](const records::run& each) { return !ranks.contains(each.origin); });
    if (!past.runs.empty()) all[key].runs = std::move(past.runs);
  }
  dot train_start;
  for (const auto& [name, body] : found.batches) {
    const bool offline = found.offline.contains(name.by);
    if (!offline && !ranks.contains(name.by)) continue;
    if (offline) into.logged.keep(name, body);
    // A batch has no time, so this is the latest one that it can have.
    const bool delivered = name.counter <= into.written.delivered.at(name.by);
    const std::uint64_t wall = delivered ? found.delivered_at : into.identity.wall();
    try {
      const batch contents = decode_batch(body, name, wire::limits::none());
      if ((contents.train & batch::continues) == 0 || train_start.by != name.by) train_start = name;
      for (const object_delta& each : contents.deltas) {
        if (!each.object.name.starts_with(reserved_names) &&
            !found.tidyings.contains({train_start, each.object}))
          all[each.object].add(train_start, wall, false);
      }
    } catch (const decode_error&) {  // `restore_batches` reports it
    }
  }
  for (auto& [key, each] : all)
    std::ranges::stable_sort(each.runs, {}, [&](const records::run& some) { return ranks[some.origin]; });
  std::erase_if(found.batches, [&](const auto& each) {
    return found.offline.contains(each.first.by) && each.first.counter <= into.origins.reached(each.first.by);
  });
  return all;
}

// Takes over a batch or a train from the storage. Returns its parts if this node has to send them as its own.
std::vector<object_delta> restore_train(ledger& into, train saved, const records::content& found,
                                        instant now) {
  if (saved.batches.empty()) return {};
  const auto [origin, first] = saved.first;
  // Damage has torn this train, and a half could remove old values without their replacements. Otherwise, a
  // half is what a node of version 0.2 has merged.
  const bool torn = found.damaged != 0 && (saved.headless || !saved.finished);
  if (origin == records::copied_restores) {
    if (torn) return {};
    for (whole_delta& each : saved.deltas)
      into.deltas.apply(std::move(each), {}, delta_intake::source::storage, now);
    return {};
  }
  const bool orphan = torn || first > into.origins.reached(origin) + 1;
  std::vector<object_delta> again;
  for (whole_delta& each : saved.deltas) {
    if (torn) break;
    for (const bytes& part : each.parts.encoded) {
      if (orphan) again.push_back({each.object, each.type_name, part});
    }
    const auto refused = found.refused.find(saved.first);
    const bool accepted =
        orphan || refused == found.refused.end() || std::ranges::count(refused->second, each.object) == 0;
    into.opener.note_stored(saved.first);
    // A delta that has overtaken its erasure has to wait again, although the old object may be loaded later.
    if (!accepted && each.object.era > into.objects.era(each.object.name))
      into.opener.list(in_current_era(into.objects, each.object), now);
    into.deltas.apply(std::move(each), saved.first,
                      accepted ? delta_intake::source::storage : delta_intake::source::peer, now);
  }
  for (std::uint64_t sequence = first; sequence <= saved.last(); ++sequence) {
    if (orphan) into.recorder->orphan({origin, sequence});
    if (orphan || sequence <= into.origins.reached(origin)) continue;
    into.origins.unfold(origin, now);
    if (sequence != into.versions.at(origin) + 1) break;  // the folded entry has found no room
    into.origins.append({origin, sequence}, {&saved.batches[static_cast<std::size_t>(sequence - first)], 1},
                        now);
  }
  // The batches before it were lost, or came as parts of objects. So nobody may have it, or ask for it.
  return again;
}

// After the batches, so that a saved erasure causes no second export.
void restore_times(ledger& into, const records::content& found) {
  for (const auto& [key, times] : found.times) {
    if (object_table::row* const written = into.objects.locate(key)) {
      written->second.times = times;
    } else {
      into.recorder->note_times(key);
    }
  }
}

void restore_batches(ledger& into, records::content& found, instant now) {
  train saved;
  std::vector<std::vector<object_delta>> orphans;
  for (auto& [name, body] : found.batches) {
    try {
      batch contents = decode_batch(body, name, wire::limits::none());
      if (saved.finished || name != dot{saved.first.by, saved.last() + 1})
        orphans.push_back(restore_train(into, std::exchange(saved, {.first = name}), found, now));
      saved.add(std::move(body), std::move(contents));
    } catch (const decode_error&) {
      ++found.damaged;
    }
  }
  orphans.push_back(restore_train(into, std::move(saved), found, now));
  for (folds::list& each : found.folds) into.folds.restore(std::move(each), now);
  restore_times(into, found);
  // New batches come last: a continued id knows only now which numbers it has used.
  into.own.continue_after(into.identity.is_continued() ? into.origins.reached(into.identity.id()) : 0);
  for (std::vector<object_delta>& each : orphans) {
    // An erasure may have seen these deltas in their first batches, so they must not outlive it.
    for (const object_delta& part : each) {
      if (!part.object.name.starts_with(reserved_names)) into.written.objects[part.object].resent = true;
    }
    into.own.seal(std::move(each), now);
  }
}

// Restores what decides whether the writes of this node outlive an erasure.
void restore_writes(ledger& into, const records::content& found, earlier_writes written, instant now) {
  into.discards.restore(found.discards);
  if (into.identity.is_continued()) {
    into.unbatched.continue_from(into.identity.time().now());
    // New updates contain the writer's earlier sums. So they cannot outlive an erasure that this node has
    // missed.
    for (const auto& each : into.objects.all()) into.objects.at(each.first).opened = 1;
  } else {
    into.written.started = into.identity.wall();
  }
  into.survivors.restore(found, std::move(written));
  into.direct.repeat_writes(now);
}

void report_damage(event_list& events, const records::content& found) {
  const std::string what = found.unknown
                               ? "a part of this node's storage is damaged"
                               : fmt::format("{} records of this node's storage are damaged", found.damaged);
  events.add(
      event_kind::storage_damaged, {}, {},
      fmt::format("{}, and {} objects are incomplete. This node has kept the rest, and asks its peers for "
                  "what is missing",
                  what, found.missing == 0 ? "some" : fmt::format("at least {}", found.missing)));
}

}  // namespace

loaded load(ledger& into, instant now, const std::function<replica_id()>& new_id) {
  if (!into.recorder) return {};
  records::content found = into.recorder->load();
  // An id can go on only with all its batches, and with a clock that is above all its stamps.
  if (new_id &&
      (found.damaged != 0 || found.dropped.value_or(false) || into.identity.time().is_future(found.last))) {
    into.identity.replace(replica(new_id(), into.identity.time().successor()));
  } else if (new_id) {
    into.identity.set_continued();
  }
  into.stamps.accept(std::max(found.last, found.accepted));
  if (!into.identity.time().is_future(found.last)) into.identity.time().witness(found.last);
  into.written.origins = std::move(found.own_origins);
  for (const auto& [origin, sequence] : found.delivered) into.written.delivered.raise(origin, sequence);
  restore_checkpoint(into, found, now);
  into.copied.restore_leftovers(found.leftovers);
  into.durability.restore(found);
  if (found.dead_entries) into.unbatched.add();  // or the judge's check would leave out unopened objects
  earlier_writes written = read_own_writes(into, found);
  restore_batches(into, found, now);
  const std::uint64_t deltas = into.postponed.last_number();
  restore_writes(into, found, std::move(written), now);
  into.durability.restore_damage(std::move(found.damage));

  into.events.take();  // the program learns nothing new from its own storage
  if (into.identity.time().is_future(found.last))
    report_corrected_clock(into.events, found.last, into.identity.wall());
  if (found.damaged != 0) report_damage(into.events, found);
  if (found.was_erased_copy) {
    into.events.add(
        event_kind::updates_lost, {}, {},
        "this client has dropped its copy from version 0.4, because all objects in it were erased, as after "
        "the deletion of a space. If objects return that you have erased on purpose, erase them again");
  }
  // Members announce themselves again and again, so their last stamp stands in for a missing record.
  if (found.contacts.last == 0 && into.options.members) found.contacts.last = found.last.milliseconds();
  return {std::move(found.contacts), deltas};
}

}  // namespace hearsay::gossip
