// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/comparison/copies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <exception>
#include <iterator>
#include <utility>

#include "transport/gossip/comparison/missed_receipts.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr std::size_t parts_at_once = 4;     // that are decoded before other frames are processed
constexpr std::size_t objects_at_once = 32;  // that take their parts, likewise
constexpr std::size_t most_undecoded = 64;   // parts; beyond that, no more are requested

// Tombstones for the entries that a peer has merged, and no longer has. Each only beats its own entry.
value_ptr dead_entries_of(const object_state& mine, const decoded_parts& parts, const causal_context& seen) {
  constexpr std::size_t step_bytes = 64 * 1024;
  value_ptr theirs, found;
  gossip::receipts judge(false);
  judge.add(seen);
  const auto rule = [&](const auto& pair) { return judge.judge(pair, true, {}); };
  for (cursor at; !at.end;) {
    const value_ptr some = mine.part(at, step_bytes);
    if (!theirs) {
      theirs = some->blank(), found = some->blank();
      for (const auto& each : parts) theirs->merge(*each);
    }
    if (const value_ptr more = theirs->restamped(*some, rule)) found->merge(*more);
  }
  return found;
}

}  // namespace

std::size_t copies::limit() const {
  return std::max(with_.options.set_aside_bytes, train_bytes(with_.options));
}

bool copies::have_room() const { return arrived_.size() < most_undecoded && size_ <= limit(); }

bool copies::is_restored(const object_key& key) const {
  return key.era > with_.objects.era(key.name) && restores_.contains({key.name, 0, key.era});
}

// The open object that can decode these parts, or null.
const object* copies::type_of(const object_key& key) const {
  const object_table::entry* const mine =
      with_.objects.find(is_restored(key) ? in_current_era(with_.objects, key) : key);
  return mine != nullptr ? mine->state.get() : nullptr;
}

void copies::enter_era(const object_key& key, instant now) {
  if (!is_restored(key)) return;
  std::vector<whole_delta> content;
  for (const object_key& each : keys_named(due_, key.name)) {
    while (decode_next(each)) {
    }
    const auto held = copies_.find(each);
    if (held == copies_.end()) continue;
    content.push_back({each, {}, held->second.parts});
    std::ranges::copy(held->second.removals, std::back_inserter(content.back().parts.decoded));
  }
  const restore& found = restores_.at({key.name, 0, key.era});
  with_.direct.enter_era(key, found.from, now, found.told, content);
}

void copies::finish_restores(instant now) {
  const auto was_locked = [this](const object_key& key) { return refused(key) == gap_cause::locked; };
  for (const auto& [key, each] : restores_) {
    // A later comparison will bring this content.
    if (keys_named(copies_, key.name).empty() &&
        std::ranges::none_of(keys_named(refused_, key.name), was_locked))
      enter_era(key, now);
  }
}

void copies::add(const object_key& key, std::vector<bytes> parts, bool unseen) {
  if (parts.empty() || refused(key)) return;
  complete_.erase(key);  // an object that was busy is asked about twice
  due_.erase(key);
  copy& held = copies_[key];
  // The content of a restore cannot be merged in halves. An open object has no limit, and will hold it soon.
  const bool counts = !is_restored(key) || type_of(key) == nullptr;
  for (bytes& each : parts) {
    held.size += counts ? each.size() : 0;
    size_ += counts ? each.size() : 0;
    held.parts.encoded.push_back(std::move(each));
    arrived_.push_back(key);
  }
  if (unseen) held.unseen = held.parts.encoded.size();
  // The parts of an unopened object will be set aside, so more than there is room for are of no use.
  if (type_of(key) == nullptr && (held.size > with_.options.set_aside_bytes || size_ > limit()))
    refuse(key, gap_cause::no_room);
}

void copies::add(const object_key& key, const causal_context& receipts) {
  if (receipts.empty() || refused(key)) return;
  complete_.erase(key);
  due_.erase(key);
  causal_context& held = copies_[key].receipts;
  if (encoded_bytes(held) <= limit()) held.merge(receipts);  // it is safe to leave some out
}

void copies::refuse(const object_key& key, gap_cause why) {
  if (const auto held = copies_.extract(key)) size_ -= held.mapped().size;
  complete_.erase(key);
  due_.erase(key);
  refused_.emplace(key, why);
}

std::vector<object_key> copies::waiting() const {
  std::vector<object_key> keys;
  for (const auto& each : due_) keys.push_back(each.first);
  return keys;
}

void copies::complete(const object_key& key, bool snapshot) {
  const auto held = copies_.find(key);
  if (held == copies_.end()) return;
  held->second.snapshot = snapshot;
  complete_.insert(key);
}

void copies::mark_whole(const object_key& key) {
  if (const auto held = copies_.find(key); held != copies_.end()) held->second.whole = !held->second.halved;
}

void copies::on_claims(replica_id peer, const claims& before, const claims& after, std::uint64_t calm,
                       instant now) {
  const std::set<object_key> read = std::exchange(complete_, {});
  if (read.empty()) return;
  const auto waits_for = std::make_shared<const condition>(
      condition{after, {peer, version_vector::batches(before.vector), after.since(before)}});
  for (const object_key& key : read) {
    // What the peer has copied itself meanwhile is in no batch that this node could wait for.
    if (before.strays == after.strays || (calm >> stray_group(key.name) & 1) != 0)
      due_.emplace(key, waits_for);
  }
  next_ = now;
}

// Returns false if there is nothing to decode.
bool copies::decode_next(const object_key& key) {
  const auto held = copies_.find(key);
  const object* const type = type_of(key);
  if (held == copies_.end()) return false;
  delta_parts& parts = held->second.parts;
  if (type == nullptr) {
    // The node may have dropped the object, which was still empty. The next one has to decode all parts,
    // or it would take the removals for the parts that are left.
    if (parts.decoded.size() < parts.encoded.size()) parts.decoded.clear(), held->second.removals.clear();
    return false;
  }
  try {
    if (!parts.decode_next(*type, with_.options.wire)) return false;
    if (auto removals = type->take_removals(*parts.decoded.back()))
      held->second.removals.push_back(std::move(removals));
    return true;
  } catch (const std::exception&) {
    refuse(key, gap_cause::unreadable);
    return false;
  }
}

std::optional<std::span<const std::shared_ptr<any_value>>> copies::unseen(const object_key& key) {
  if (decode_next(key)) return std::nullopt;
  const auto held = copies_.find(key);
  if (held == copies_.end()) return std::span<const std::shared_ptr<any_value>>();
  const decoded_parts& all = held->second.parts.decoded;
  return std::span(all).first(std::min(all.size(), held->second.unseen));
}

void copies::tick(instant now) {
  for (std::size_t left = parts_at_once; left > 0 && !arrived_.empty(); arrived_.pop_front())
    left -= decode_next(arrived_.front()) ? 1 : 0;
  if (!arrived_.empty()) return;
  if (size_ > limit())
    hand_over_half("the copies of a peer's objects exceed the option set_aside_bytes", now);
  const auto here = [&](const version_vector::entry& each) { return with_.origins.contains(each); };
  std::shared_ptr<const condition> met, unmet;  // most objects have the same as the one before
  std::size_t left = objects_at_once;
  object_key key;  // a step can remove other keys, too
  for (auto each = due_.begin(); each != due_.end() && left > 0; each = due_.upper_bound(key)) {
    key = each->first;
    const auto waits_for = each->second;
    // An entry that was written again meanwhile has left a range that was still to be read for one that had
    // been read. It is in one of the batches that the peer has had since, and so is the rest of half an
    // update.
    const claims& needed = waits_for->needed;
    if (waits_for != met && waits_for != unmet)
      (has_last_batches_ ||
               (std::ranges::all_of(needed.vector, here) && std::ranges::all_of(needed.later, here))
           ? met
           : unmet) = waits_for;
    if (waits_for != met || with_.postponed.waits_for_program(key)) continue;
    // The erasure of a restore ends the objects of all types at once.
    if (!has_last_batches_ && is_restored(key) && keys_named(with_.objects.all(), key.name).size() > 1)
      continue;
    enter_era(key, now);
    add_missed(key, waits_for->source.meanwhile);
    if (!hand_over(key, &waits_for->source, now)) continue;
    due_.erase(key);
    --left;
  }
  next_ = left == 0 ? now : due_.empty() && size_ <= limit() ? instant::max() : now + object::step_pause;
}

// An object at its limit refuses the batches that make the parts whole. They join the parts, or it would
// never get room again while its writers go on.
void copies::add_missed(const object_key& key, const causal_context& meanwhile) {
  if (!copies_.contains(key)) return;  // an object can be due twice
  const bool listed = with_.objects.find(key) != nullptr;
  const gap& lacks = with_.gaps.of(listed ? key : gaps::unlisted());
  copy& held = copies_.at(key);
  const causal_context missed = meanwhile.intersection(lacks.batches).minus(held.missed);
  if (!missed.empty() && lacks.awaited_era() != 0) return refuse(key, lacks.cause);
  auto parts = with_.logged.parts_of(key, missed);
  if (!parts) return refuse(key, lacks.cause);
  held.missed.merge(missed);
  std::ranges::move(*parts, std::back_inserter(held.parts.encoded));
}

// Without `whole`, the removals stay here. Returns false while the program uses the object.
bool copies::hand_over(const object_key& key, const snapshot_source* whole, instant now) {
  while (decode_next(key)) {  // the program has opened the object after its parts arrived
  }
  const auto found = copies_.find(key);
  if (found == copies_.end()) return true;
  copy& held = found->second;
  const std::size_t live = held.parts.decoded.size();
  if (whole != nullptr) std::ranges::copy(held.removals, std::back_inserter(held.parts.decoded));
  const object_table::entry* const mine = with_.objects.find(key);
  if (whole != nullptr && held.whole && mine != nullptr && mine->state) {
    const object::turn state = mine->state->try_turn();
    if (!state) return held.parts.decoded.resize(live), false;
    held.parts.decoded.push_back(dead_entries_of(*state, held.parts.decoded, held.receipts));
  }
  // An object that could not merge its first half is incomplete.
  const bool all_parts = whole != nullptr && (!held.halved || !with_.gaps.all().contains(key));
  held.parts.receipt = all_parts ? held.receipts : causal_context();
  const auto lacked = mine != nullptr
                          ? missed_receipts(*mine, held.parts.receipt, with_.identity.wall(), with_.options)
                          : missed_receipts();
  const delta_intake::taken result = with_.copied.take_parts(
      key, held.parts, now, held.snapshot ? whole : nullptr, held.whole && overrule());
  if (result.busy) {
    held.parts.decoded.resize(live);
    return false;
  }
  // A disk can have entries without receipts. A new node has old entries only from the log of a peer, which
  // may have a put and lack its erase.
  if (with_.durability.had_caught_up() ? lacked.old : lacked.beside_old_writes) {
    assert(whole != nullptr && "half a copy has no receipts");
    source_of_old_receipts_ = whole->peer;
    with_.durability.note_dead_entries();
  }
  if (!result.refused && whole != nullptr) with_.gaps.close(key, held.missed);
  assert(held.size <= size_);
  size_ -= held.size;
  held = {.removals = std::move(held.removals), .receipts = std::move(held.receipts), .halved = true};
  if (result.refused) refuse(key, *result.refused);
  if (whole != nullptr) copies_.erase(key);
  assert((!copies_.empty() || size_ == 0) && "or `have_room` would stay false");
  return true;
}

// Gives up whole updates for the sake of progress. Removals still wait, so that no value disappears before
// the one that replaces it is here.
void copies::hand_over_half(const char* why, instant now) {
  std::vector<object_key> open;
  for (const auto& [key, held] : copies_) {
    const object_table::entry* const mine = with_.objects.find(key);
    if (mine && mine->state && held.size != 0) open.push_back(key);
    if (key.era < with_.objects.era(key.name)) open.push_back(key);  // this drops the parts
  }
  for (const object_key& key : open) {
    if (!hand_over(key, nullptr, now) || key.era != with_.objects.era(key.name)) continue;
    if (role_rules(with_.options).opens_after_catching_up && !with_.objects.at(key).used) continue;
    with_.events.add(event_kind::partial_copy, {}, key.name,
                     fmt::format("a part of a peer's copy was merged without the rest, because {}", why));
  }
}

void copies::drop(instant now) {
  // The count stays up until a comparison reaches its end. None does while the peer writes more during a
  // round trip than its log keeps, and the node should not fall further behind then.
  if (drops_ == 0) first_drop_ = now;
  if (size_ != 0) drops_ = std::min(drops_ + 1, most_drops);
  if (size_ != 0 && drops_ == most_drops && now - first_drop_ >= drop_time)
    hand_over_half("several comparisons in a row were cut off", now);
  clear();
}

void copies::clear(bool finished) {
  if (finished) drops_ = 0;
  copies_.clear();
  arrived_.clear();
  complete_.clear();
  due_.clear();
  refused_.clear();
  restores_.clear();
  has_last_batches_ = false;
  server_vector_.reset();
  size_ = 0;
  next_ = instant::max();
}

}  // namespace hearsay::gossip
