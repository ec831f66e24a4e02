// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/opener.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <stdexcept>
#include <utility>

#include <hearsay/crdt/detail/wording.hpp>

#include "transport/gossip/object/stamps.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

std::shared_ptr<object> opener::open(opening& steps, instant now) {
  const std::uint64_t era = with_.objects.era(steps.object()->key().name);
  if (steps.has_begun() && steps.object()->key().era != era) steps.restart();
  const std::shared_ptr<object>& fresh = steps.object();
  const object_key& key = fresh->key();
  if (key.name.empty() || key.name.size() > with_.options.max_name_bytes) {
    throw std::invalid_argument(fmt::format("the name of an object must have 1 to {} bytes, not {}",
                                            with_.options.max_name_bytes, key.name.size()));
  }
  if (era != 0 && !steps.has_begun()) fresh->erase(era);
  const auto at = make_for_program(key, now);
  object_table::entry& slot = at->second;
  if (slot.state) {
    const object &here = *slot.state, &wanted = *fresh;
    if (typeid(here) != typeid(wanted))
      throw std::invalid_argument("'" + key.name + "' is open already, with another kind of mutex");
  } else {
    if (steps.begin()) prepare(*at, *fresh, now);
    steps.check([&](delta_parts& delta, bool merged_before) {
      return !with_.stamps.check(*fresh, delta, {}, merged_before, now);
    });
    const auto repairs = [this](const set_aside_delta& each) { return may_repair(each); };
    if (steps.copy(slot.waiting, with_.options, with_.identity.wall(), repairs)) return nullptr;
    attach(at, steps, now);
  }
  if (!std::exchange(slot.used, true)) with_.objects.report_conflict(key.name);
  return slot.state;
}

void opener::prepare_import(const object_key& key, instant now) {
  open_if_known(make_for_program(key, now), now);
}

object_key opener::list(const object_key& key, instant now) {
  if (with_.objects.all().contains(key)) return key;
  if (key == gaps::unlisted() || !with_.unused.make_room(false, now)) return gaps::unlisted();
  open_if_known(with_.objects.make(key, now), now);
  return key;
}

void opener::open_known_types(instant now) {
  opens_known_ = with_.options.make_object != nullptr;
  for (const auto& each : with_.objects.all()) open_if_known(with_.objects.locate(each.first), now);
}

void opener::open_if_known(object_table::row* which, instant now) {
  const auto& [name, type, era] = which->first;
  if (!opens_known_ || which->second.state || type == 0) return;
  std::shared_ptr<object> fresh = with_.options.make_object(name, type, with_.options.wire);
  if (!fresh) return;
  if (era != 0) fresh->erase(era);
  prepare(*which, *fresh, now);
  opening at_once(std::move(fresh));
  attach(which, at_once, now);
}

// The objects of peers must not keep those of the program out, so these can take as much room again.
object_table::row* opener::make_for_program(const object_key& key, instant now) {
  auto at = with_.objects.locate(key);
  if (at == nullptr) {
    const auto used = [](const auto& each) { return each.second.used; };
    if (!with_.unused.make_room(true, now) &&
        (with_.objects.size() / 2 >= with_.options.max_objects ||
         std::cmp_greater_equal(std::ranges::count_if(with_.objects.all(), used),
                                with_.options.max_objects))) {
      throw hearsay::detail::worded<std::length_error>(
          fmt::format("cannot open object '{}': {} objects are open already", key.name,
                      with_.objects.size()) +
          hearsay::detail::only_in_cpp(" (option max_objects)") +
          ". Erase some, or use keys of one map in place of many objects");
    }
    at = with_.objects.make(key, now);
    at->second.own_since = with_.identity.wall();
  }
  if (at->second.opened == 0) at->second.opened = with_.identity.wall();
  return at;
}

// The storage has its batches by origin, and its states in parts. So the object passes through states that it
// never had, and a repair of those could remove what an earlier process has rescued.
bool opener::may_repair(const set_aside_delta& delta) const {
  return !with_.identity.reads_only() && !delta.merged_before &&
         (delta.batch == dot() || !stored_.contains(delta.batch));
}

// Gives an object what it needs before the first delta.
void opener::prepare(const object_table::row& at, object& fresh, instant now) {
  const auto& [key, slot] = at;
  fresh.adopt(with_.options);
  fresh.private_turn()->treat_dead_entries(with_.merger.rule_for_dead_entries());
  const std::uint64_t wall = with_.identity.wall();
  for (const expiry_note& each : slot.expired) {
    try {
      // The saved parts lack these entries. If the clock has gone back, peers have to send them again.
      if (each.until > wall + wall_clock::tolerance)
        with_.gaps.doubt(key, with_.origins.all_batches(), gap_cause::expired_early, now);
      else
        fresh.private_turn()->restore(each);
    } catch (const decode_error&) {
      with_.gaps.doubt(key, with_.origins.all_batches(), gap_cause::expired_early, now);
    }
  }
}

// Gives an entry its object, which merges the rest of the deltas that were set aside for it.
void opener::attach(object_table::row* at, opening& steps, instant now) {
  const object_key& key = at->first;
  object_table::entry& slot = at->second;
  slot.state = steps.object();
  slot.state->authors().skip_to(with_.erased.unused_generation(key.name));
  slot.state->authors().set_process(with_.identity.id(), attached_++);
  if (with_.identity.has_continued()) slot.state->authors().assume_used();
  if (slot.usage.bound != 0) with_.objects.count_later(*at);
  if (!slot.ages.empty()) slot.state->private_turn()->restore_ages(std::exchange(slot.ages, {}));
  with_.ttls.on_opened(std::exchange(slot.expired, {}));
  with_.objects.name_type(key.type, slot.state->type_name());
  with_.merger.after_merge(slot.state, *slot.state->private_turn(), steps.outcome(), now);
  std::vector<set_aside_delta> waiting = with_.objects.take_waiting(at);
  for (set_aside_delta& each : waiting) {
    if (steps.has_merged(each)) continue;
    auto refused = with_.merger.merge_waiting(
        at, each, now, {.merged_before = each.merged_before, .at_once = true, .repairs = may_repair(each)});
    if (refused) with_.postponed.postpone(key, std::move(each), std::move(*refused), now);
  }
  // A peer that is copying the object may have the receipts of these deltas, which the state lacks.
  if (!slot.waiting.all().empty()) with_.unbatched.add(key);
  steps.discard(std::move(waiting));
  with_.ttls.note(slot.state);
  const timestamp expired = tombstones_before(with_.identity.wall(), with_.options.keep_removals);
  if (role_rules(with_.options).compares_old_maps && with_.options.audit_interval != duration{0} &&
      has_stamp_before(slot.state->private_turn()->all_receipts(), expired))
    old_maps_.insert(key);
}

}  // namespace hearsay::gossip
