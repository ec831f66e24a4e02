// SPDX-License-Identifier: BSL-1.0
//
// The functions of the ledger that take the batches and trains of other nodes.
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <utility>

#include <hearsay/gossip/detail/ledger/ledger.hpp>

namespace hearsay::gossip {

ledger::outcome ledger::add(replica_id origin, std::uint64_t sequence, bytes body, replica_id sender,
                            instant now) {
  const std::uint64_t known = reached(origin), end = received(origin);
  // A node that looks ahead accepts batches at two places: after its vector, and after the peer's.
  const bool behind_ahead = sequence == known + 1 && known < merged(origin);
  if (sequence <= end && !behind_ahead) {
    ++stats_.repeated;
    return outcome::known;
  }
  unfold(origin, now);
  // Nobody can know a batch of this node that peers do not see yet. So another process uses its id, or has a
  // bug.
  const bool own = !unconfirmed_.empty() &&
                   (unconfirmed_.front().name.by == origin || unconfirmed_.back().name.by == origin);
  if (own || (sequence != end + 1 && !behind_ahead)) {
    ++stats_.gaps;
    return outcome::gap;
  }
  if (!has_room(origin)) {
    if (stats_.no_room++ == 0) {
      events_.add(event_kind::no_room, origin, {},
                  fmt::format("updates of another node are refused: there are updates of {} nodes already "
                              "(option max_origins)",
                              options_.max_origins));
    }
    return outcome::no_room;
  }
  batch contents;
  try {
    contents = decode_batch(body, {origin, sequence}, options_.wire);
  } catch (const decode_error& error) {
    events_.add(event_kind::refused, sender, {},
                fmt::format("batch {} of {} cannot be read: {}", sequence, origin, error.what()));
    if (sender != origin) return outcome::unreadable;
    body = encode_batch({}, {origin, sequence});  // an empty batch, which other nodes can read
  }
  const bool more = (contents.train & batch::more_follows) != 0;
  if (behind_ahead && more) return outcome::known;  // the comparison brings this train
  const bool continues = !behind_ahead && end != merged(origin);
  if (!more && !continues) {
    train single{.first = {origin, sequence}};
    single.add(std::move(body), std::move(contents));
    commit(std::move(single), now);
    return outcome::added;
  }
  if (!continues) trains_.take(origin);  // a comparison has overtaken it
  const std::size_t room =
      options_.set_aside_bytes - std::min(options_.set_aside_bytes, objects_.set_aside_bytes());
  if (more && !trains_.make_room(origin, body.size(), room, now)) return outcome::no_room;
  train& held = trains_.add({origin, sequence}, std::move(body), std::move(contents), now);
  if (held.finished) {
    commit(trains_.take(origin), now);
  } else if (held.size > 2 * train_bytes(options_)) {  // no writer with the same options makes such a train
    commit_part(trains_.take(origin), "it exceeds the option update_bytes", now);
  } else if (!held.deltas.empty()) {
    objects_.prepare(held.deltas.back(), self().time(), now);
  }
  return outcome::added;
}

void ledger::commit(train whole, instant now) {
  assert(!whole.batches.empty());
  const auto [origin, first] = whole.first;
  const bool next = first == reached(origin) + 1;  // else this node looks ahead
  assert(next || first == merged(origin) + 1);
  std::vector<object_key> refused;
  for (whole_delta& each : whole.deltas) {
    object_key key = each.object;
    if (objects_.apply(std::move(each), whole.first, object_table::source::peer, self().time(), now).refused)
      refused.push_back(std::move(key));
  }
  repeat_writes(now);  // before the disk gets the erasure
  mingle();
  stats_.merged += whole.batches.size();
  if (!next) {
    if (recorder_) recorder_->copied();
    ahead_.at(origin) = whole.last();
    return;
  }
  if (recorder_ && recorder_->full()) {
    recorder_->skipped(origin, first - 1);
  } else if (recorder_) {
    if (!refused.empty()) recorder_->note_refused(whole.first, refused);
    recorder_->add(whole.first, whole.batches, self().time().last());
  }
  if (origin == self().id()) sealed_ = whole.last();
  for (std::uint64_t sequence = first; bytes & body : whole.batches)
    log_.append(origin, sequence++, std::move(body));
  raise(origin, whole.last(), now);
}

void ledger::commit_part(train part, const char* why, instant now) {
  for (const whole_delta& each : part.deltas) {
    events_.add(event_kind::partial_copy, part.first.by, each.object.name,
                fmt::format("a part of an update was merged without the rest, because {}", why));
  }
  commit(std::move(part), now);
}

void ledger::forget_log() {
  for (const auto& [origin, sequence] : versions_.entries()) {
    // If an object was erased during the absence, this process writes its own updates again from the log.
    if (origin != self().id()) log_.skip_to(origin, sequence);
  }
}

void ledger::retry(instant now) {
  objects_.retry(self().time(), now);
  for (unfinished_trains::waiting& each : trains_.take_stalled(now)) {
    // If the writer is gone, its train can never end. All nodes drop it, unless a node of version 0.2 has
    // merged a part. Then all must merge that part, or they would never be equal.
    const auto [origin, first] = each.train.first;
    if (!each.claimed || first != merged(origin) + 1 || !has_room(origin)) continue;
    unfold(origin, now);
    commit_part(std::move(each.train), "the rest does not arrive, and a peer has merged this part", now);
  }
}

std::uint64_t ledger::received(replica_id origin) const {
  const std::uint64_t before = merged(origin);
  const auto* const held = trains_.find(origin);
  return held && held->train.first.counter == before + 1 ? held->train.last() : before;
}

std::vector<version_vector::entry> ledger::received() const {
  std::set<replica_id> origins;
  for (const version_vector::entry& each : versions_.entries()) origins.insert(each.origin);
  for (const auto& each : ahead_) origins.insert(each.first);
  for (const auto& each : trains_.all()) origins.insert(each.first);
  std::vector<version_vector::entry> entries;
  for (const replica_id origin : origins) entries.push_back({origin, received(origin)});
  return entries;
}

}  // namespace hearsay::gossip
