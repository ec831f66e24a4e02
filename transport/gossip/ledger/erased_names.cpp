// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/erased_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <vector>

namespace hearsay::gossip {

namespace {

// The new content of an object, for `object::erase`.
decoded_parts content_of(const object& state, const object_key& key, std::span<whole_delta> all,
                         const wire::limits& limits) try {
  const auto found = std::ranges::find(all, key, &whole_delta::object);
  if (found == all.end()) return {};
  while (found->parts.decode_next(state, limits)) {
  }
  return found->parts.decoded;
} catch (...) {  // the merge meets the same error, and reports it
  return {};
}

}  // namespace

object_delta erased_names::erase(const std::string& name, instant now, std::span<whole_delta> content,
                                 std::uint64_t after) {
  after = std::max(after, with_.objects.era(name));
  for (const object_key& each : keys_named(with_.objects.incomplete(), name))
    after = std::max(after, with_.objects.gaps().of(each).awaited_era());
  const object_key erased{name, 0, next_era(name, after, with_.identity.wall())};
  const bytes told =
      describe({.made = with_.identity.wall(), .restores = !content.empty(), .follows = after + 1});
  for (whole_delta& each : content) each.object.era = erased.era;
  begin_era(erased, std::nullopt, content, now);
  remember(erased, told);
  return {erased, {}, told};
}

bytes erased_names::describe(erasure made) const {
  made.caught_up = with_.written.knows_all_eras();
  made.seen = with_.origins.received();
  for (auto& [origin, sequence] : *made.seen) sequence = with_.origins.merged(origin);
  std::erase_if(*made.seen, [](const auto& each) { return each.sequence == 0; });
  const std::size_t room = std::min(
      {with_.options.wire.frame_bytes / 8, with_.options.wire.elements / 4, most_detailed_bytes / 64});
  return erasure::within(room, wire::encode(made, wire::limits::none()), 0);
}

bool erased_names::enter_era(const object_key& key, replica_id by, instant now, const bytes& told,
                             std::span<whole_delta> content) {
  const std::uint64_t here = with_.objects.era(key.name);
  if (key.era == here && !told.empty()) remember({key.name, 0, key.era}, told);
  if (key.era <= here || !valid_era(key.name, key.era)) return key.era == here;
  const erasure cause = erasure::decode(told, key.era);
  if (with_.survivors.has_erased_after(key, cause)) {
    // The erasure of this node is the later one, so it gets the later era, and keeps what was written since.
    const object_key again{key.name, 0, next_era(key.name, key.era, 0)};
    const erasure first = erasure::decode(erasure_of(with_.objects, key.name), here);
    const bytes own = describe({.made = first.made, .follows = first.follows});
    begin_era(again, erasure{.adopts = true}, {}, now);
    remember(again, own);
    with_.flushes.erased(again, own, now);
    with_.written.note_repeat();
    return false;
  }
  // A new node learns of all erasures, and has had none of these objects.
  const bool had_object = !keys_named(with_.objects.all(), key.name).empty();
  begin_era({key.name, 0, key.era}, cause, cause.restores ? content : content.first(0), now);
  remember({key.name, 0, key.era}, told);
  if (had_object && !cause.adopts)
    with_.events.add(
        event_kind::erased, by, key.name,
        cause.restores ? "another node has restored the object" : "another node has erased the object");
  return true;
}

void erased_names::restore(const object_key& key, bytes told, instant now) {
  erased_.emplace(now, key);
  remember(key, std::move(told));
}

void erased_names::remember(const object_key& key, bytes encoded) {
  object_table::row* const name = with_.objects.locate(key);
  if (name == nullptr || encoded.empty() || !name->second.erasure.empty()) return;
  const bool detailed = erasure::decode(encoded, key.era).seen.has_value();
  name->second.erasure =
      erasure::within(detailed ? most_detailed_bytes / 64 : 0, std::move(encoded), key.era);
  if (!detailed) return;
  detailed_.emplace_back(key, name->second.erasure.size() + key.name.size() + sizeof key);
  for (detailed_bytes_ += detailed_.back().second; detailed_bytes_ > most_detailed_bytes;
       detailed_.pop_front()) {
    const auto& [oldest, size] = detailed_.front();
    detailed_bytes_ -= size;
    object_table::row* const found = with_.objects.locate(oldest);
    if (found == nullptr) continue;
    found->second.erasure = erasure::within(0, std::move(found->second.erasure), oldest.era);
    with_.objects.changed(oldest);
  }
}

// Forgets the oldest name if there is no room for another one.
bool erased_names::make_room() {
  if (erased_.size() < with_.options.max_erased_names) return true;
  if (erased_.empty()) return false;
  report_forgotten(erased_.begin()->second.name);
  remove(with_.objects.locate(erased_.begin()->second));
  erased_.erase(erased_.begin());
  return true;
}

// Where nobody knows which generations this id has used, the number of the era is above all of them.
std::uint64_t erased_names::unused_generation(const std::string& name) const {
  const object_table::entry* const erased = with_.objects.find({name, 0, with_.objects.era(name)});
  const std::uint64_t known = erased != nullptr ? erased->generation : 0;
  return erased == nullptr || with_.identity.has_continued() ? std::max(known, with_.objects.era(name))
                                                             : known;
}

void erased_names::report_forgotten(const std::string& name) {
  if (std::exchange(forgot_erased_, true)) return;
  with_.events.add(
      event_kind::no_room, {}, name,
      fmt::format(
          "this node begins to forget which objects were erased, so a node that was away can bring "
          "them back: it knows {} names already. In C++, raise the option max_erased_names on all nodes",
          erased_.size()));
}

void erased_names::begin_era(const object_key& key, const std::optional<erasure>& by_peer,
                             std::span<whole_delta> content, instant now) {
  release_erased();
  std::vector<std::pair<object_table::entry, std::optional<own_updates>>> held;
  std::map<std::uint32_t, gap> early;  // by type
  std::uint64_t generation = unused_generation(key.name);
  const bool overruled = by_peer && with_.survivors.overrules(key.name, key.era, *by_peer);
  const std::uint64_t ended = with_.objects.era(key.name);
  const bool undoes_restore = by_peer && by_peer->has_missed(ended) &&
                              erasure::decode(erasure_of(with_.objects, key.name), ended).restores;
  while (object_table::row* const at = with_.objects.first_named(key.name)) {
    object_table::entry& slot = at->second;
    std::optional<own_updates> own;
    if (by_peer) {
      const std::uint64_t discards = with_.discards.count();
      own = with_.survivors.outliving(at->first, slot, key.era, *by_peer, overruled);
      if (!own->whole_state)
        with_.late.before_erasure(*at, *by_peer, with_.discards.count() != discards, undoes_restore);
      if (const gap& lacks = with_.objects.gaps().of(at->first); lacks.awaited_era() != 0)
        early[at->first.type] = lacks;
    } else {  // an erasure on this node comes after all its writes, whatever its clock says
      with_.written.objects.erase(at->first);
      slot.opened = std::min(slot.opened, era_start(key.era));
    }
    if (slot.state) generation = std::max(generation, slot.state->authors().unused());
    // An unopened object may have no room for the content of a restore.
    const bool stays_open = (own && own->outlive) || !content.empty();
    if (stays_open ? slot.state != nullptr : !slot.give_up_state()) {
      const std::uint64_t since = !content.empty()          ? 0
                                  : own && own->whole_state ? slot.own_since
                                                            : slot.opened;
      held.emplace_back(
          object_table::entry{
              .state = slot.state, .used = slot.used, .own_since = since, .opened = slot.opened},
          std::move(own));
    }
    with_.objects.take_waiting(at);
    erased_.erase({slot.since, at->first});
    remove(at);
  }
  for (const auto& [slot, own] : held) {
    held_.push_back({key.name, slot.state->key().type, key.era});
    with_.objects.make(held_.back(), now)->second = slot;
    with_.postponed.retry_at(held_.back(), now);  // in case the program uses the object
  }
  if (make_room()) {
    with_.objects.insert(key, object_table::entry{.since = now, .generation = generation});
    erased_.emplace(now, key);
    with_.objects.changed(key);
  } else if (held.empty()) {
    report_forgotten(key.name);
  }
  for (const auto& [type, lacks] : early) keep_early({key.name, type, key.era}, lacks, *by_peer, now);
  for (auto& [slot, own] : held) {  // last, because this calls listeners
    if (own && own->outlive) with_.flushes.touched(slot.state, now);
    const object_key next{key.name, slot.state->key().type, key.era};
    slot.state->erase(key.era, std::move(own), content_of(*slot.state, next, content, with_.options.wire));
  }
}

// The new object lacks the deltas that have overtaken its erasure, which cannot have seen them.
void erased_names::keep_early(const object_key& key, const gap& lacks, const erasure& cause, instant now) {
  causal_context over = cause.seen ? version_vector::batches(*cause.seen) : causal_context();
  over.insert(replica_id{}, {1, key.era});  // see `gap::awaited_era`
  const causal_context left = lacks.batches.minus(over);
  if (left.empty()) return;
  with_.objects.make(key, now);
  with_.objects.gaps().add(key, left, gap_cause::early, now);
}

// Removes erased objects that the program has released. It checks two of them for each erasure, so that they
// do not accumulate.
void erased_names::release_erased() {
  for (std::size_t left = std::min<std::size_t>(held_.size(), 2); left > 0; --left) {
    const object_key key = std::move(held_.front());
    held_.pop_front();
    const auto found = with_.objects.locate(key);
    if (found == nullptr || !found->second.state) continue;
    if (found->second.state.use_count() > 1) {
      held_.push_back(key);
    } else {
      with_.unused.release(found);
    }
  }
}

void erased_names::remove(object_table::row* which) {
  with_.postponed.cancel_retry(which->first);
  with_.objects.remove(which);
}

}  // namespace hearsay::gossip
