// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/batch_intake.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <utility>
#include <vector>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

bool begins_restore(const whole_delta& first, const object_table& objects) {
  const object_key& key = first.object;
  return key.type == 0 && key.era > objects.era(key.name) && valid_era(key.name, key.era) &&
         erasure::decode(first.parts.encoded.front(), key.era).restores;
}

// A merge takes the deltas out of a train.
std::vector<whole_delta> decode_again(const train& merged) {
  std::vector<whole_delta> all;
  for (dot name = merged.first; const bytes& body : merged.batches) {
    for (object_delta& each : decode_batch(body, name, wire::limits::none()).deltas)
      add_part(all, std::move(each));
    ++name.counter;
  }
  return all;
}

// No writer with the same options sends a larger train. A restore that exceeds the log travels as a copy.
std::size_t largest(const train& begun, const options& limits) {
  const bool restores = !begun.deltas.empty() && begun.deltas.front().object.type == 0;
  return std::max(2 * train_bytes(limits), restores ? limits.log_bytes : 0);
}

}  // namespace

batch_intake::outcome batch_intake::add(replica_id origin, std::uint64_t sequence, bytes body,
                                        replica_id sender, instant now) {
  const std::uint64_t known = with_.origins.reached(origin), end = with_.origins.received(origin);
  // A node that looks ahead accepts batches at two places: after its vector, and after the peer's.
  const bool behind_ahead = sequence == known + 1 && known < with_.origins.merged(origin);
  if (sequence <= end && !behind_ahead) {
    ++with_.stats.repeated;
    return outcome::known;
  }
  with_.origins.unfold(origin, now);
  // Nobody can know a batch of this node that peers do not see yet. So another process uses its id, or has a
  // bug.
  if (with_.own.withholds(origin) || (sequence != end + 1 && !behind_ahead)) {
    ++with_.stats.gaps;
    return outcome::gap;
  }
  if (!with_.origins.has_room(origin)) {
    if (with_.stats.no_room++ == 0) {
      with_.events.add(
          event_kind::no_room, origin, {},
          fmt::format("updates of another node are refused: there are updates of {} nodes already "
                      "(option max_origins)",
                      with_.options.max_origins));
    }
    return outcome::no_room;
  }
  batch contents;
  try {
    contents = decode_batch(body, {origin, sequence}, with_.options.wire);
  } catch (const decode_error& error) {
    with_.events.add(event_kind::refused, sender, {},
                     fmt::format("batch {} of {} cannot be read: {}", sequence, origin, error.what()));
    if (sender != origin) return outcome::unreadable;
    body = encode_batch({}, {origin, sequence});  // an empty batch, which other nodes can read
  }
  const bool more = (contents.train & batch::more_follows) != 0;
  if (behind_ahead && more) return outcome::known;  // the comparison brings this train
  const bool continues = !behind_ahead && end != with_.origins.merged(origin);
  if (!more && !continues) {
    train single{.first = {origin, sequence}};
    single.add(std::move(body), std::move(contents));
    return add_whole(std::move(single), now);
  }
  if (!continues) with_.trains.take(origin);  // a comparison has overtaken it
  const std::size_t room = with_.options.set_aside_bytes -
                           std::min(with_.options.set_aside_bytes, with_.objects.set_aside_bytes());
  if (more && !with_.trains.make_room(origin, body.size(), room, now)) return outcome::no_room;
  train& held = with_.trains.add({origin, sequence}, std::move(body), std::move(contents), now);
  if (held.finished) return add_whole(with_.trains.take(origin), now);
  if (held.size > largest(held, with_.options)) {
    commit_part(with_.trains.take(origin), "it exceeds the option update_bytes", now);
  } else if (!held.deltas.empty()) {
    with_.merger.prepare(held.deltas.back(), now);
  }
  return outcome::added;
}

batch_intake::outcome batch_intake::add_whole(train whole, instant now) {
  if (role_rules(with_.options).takes_erasures_first && with_.deltas.await_erasures(whole.deltas, now))
    return outcome::no_room;
  commit(std::move(whole), now);
  return outcome::added;
}

void batch_intake::retry(instant now) {
  with_.merger.retry(now);
  for (unfinished_trains::waiting& each : with_.trains.take_stalled(now)) {
    // If the writer is gone, its train can never end. All nodes drop it, unless a node of version 0.2 has
    // merged a part. Then all must merge that part, or they would never be equal.
    const auto [origin, first] = each.train.first;
    if (!each.merged_by_peer || first != with_.origins.merged(origin) + 1 || !with_.origins.has_room(origin))
      continue;
    with_.origins.unfold(origin, now);
    commit_part(std::move(each.train), "the rest does not arrive, and a peer has merged this part", now);
  }
}

void batch_intake::commit(train whole, instant now) {
  assert(!whole.batches.empty());
  const auto [origin, first] = whole.first;
  const bool next = first == with_.origins.reached(origin) + 1;  // else this node looks ahead
  assert(next || first == with_.origins.merged(origin) + 1);
  std::vector<object_key> refused;
  const bool erases =
      std::ranges::any_of(whole.deltas, [](const auto& each) { return each.object.type == 0; });
  const std::uint64_t touches = with_.flushes.touches();
  const bool restores = erases && begins_restore(whole.deltas.front(), with_.objects);
  for (std::span left(whole.deltas); !left.empty(); left = left.subspan(1)) {
    object_key key = left.front().object;
    if (with_.deltas
            .apply(std::move(left.front()), whole.first, delta_intake::source::peer, now, left.subspan(1))
            .refused)
      refused.push_back(std::move(key));
  }
  // Otherwise a crash could leave a write in the new era on the disk, without the restore.
  if (restores && with_.recorder && origin != with_.identity.id() &&
      (!next || with_.direct.has_repeats() || with_.flushes.touches() != touches)) {
    const std::vector<whole_delta> again = decode_again(whole);
    with_.direct.save_erasure(again.front().object.name, std::span(again).subspan(1), now);
  }
  with_.direct.repeat_writes(now);  // before the disk gets the erasure
  // The same holds for a repair, which no later process would make. A batch of the own origin has to take its
  // number first.
  if (with_.recorder && with_.flushes.touches() != touches && origin != with_.identity.id())
    with_.own.flush(now);
  with_.written.on_peer_data();
  with_.stats.merged += whole.batches.size();
  if (!next) {
    if (with_.recorder) with_.recorder->copied();
    with_.origins.merged_ahead({origin, whole.last()});
    return;
  }
  // A later write of this node would begin the era on the disk, without the content of a restore.
  if (with_.recorder && with_.recorder->full() && !erases) {
    with_.recorder->skipped(origin, first - 1);
  } else if (with_.recorder) {
    if (!refused.empty()) with_.recorder->note_refused(whole.first, refused);
    with_.recorder->add(whole.first, whole.batches, with_.identity.time().last(),
                        recorder::urgency::can_wait);
  }
  if (origin == with_.identity.id()) with_.own.continue_after(whole.last());
  with_.origins.append(whole.first, whole.batches, now);
}

void batch_intake::commit_part(train part, const char* why, instant now) {
  for (const whole_delta& each : part.deltas) {
    with_.events.add(event_kind::partial_copy, part.first.by, each.object.name,
                     fmt::format("a part of an update was merged without the rest, because {}", why));
  }
  commit(std::move(part), now);
}

}  // namespace hearsay::gossip
