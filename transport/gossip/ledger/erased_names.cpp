// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/erased_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <vector>

namespace hearsay::gossip {

object_key erased_names::erase(const std::string& name, instant now) {
  const object_key erased{name, 0, next_era(name, with_.objects.era(name), with_.identity.wall())};
  begin_era(erased, false, now);
  return erased;
}

bool erased_names::enter_era(const object_key& key, replica_id by, instant now) {
  const std::uint64_t here = with_.objects.era(key.name);
  if (key.era <= here || !valid_era(key.name, key.era)) return key.era == here;
  // A new node learns of all erasures, and has had none of these objects.
  const auto first = with_.objects.all().lower_bound({key.name, 1, 0});
  const bool had_object = first != with_.objects.all().end() && first->first.name == key.name;
  begin_era({key.name, 0, key.era}, true, now);
  if (had_object) with_.events.add(event_kind::erased, by, key.name, "another node has erased the object");
  return true;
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

void erased_names::begin_era(const object_key& key, bool by_peer, instant now) {
  release_erased();
  std::vector<std::pair<object_table::entry, std::optional<own_updates>>> held;
  std::uint64_t generation = unused_generation(key.name);
  while (object_table::row* const at = with_.objects.first_named(key.name)) {
    object_table::entry& slot = at->second;
    // An erasure on this node comes after all its writes, whatever its clock says.
    if (!by_peer) slot.own_since = 0, slot.opened = std::min(slot.opened, era_start(key.era));
    std::optional<own_updates> own = with_.survivors.outliving(at->first, slot, key.era);
    if (slot.state) generation = std::max(generation, slot.state->authors().unused());
    if (own ? slot.state != nullptr : !slot.give_up_state()) {
      const std::uint64_t since = own && own->whole_state ? slot.own_since : slot.opened;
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
  for (auto& [slot, own] : held) {  // last, because this calls listeners
    if (own) with_.flushes.touched(slot.state, now);
    slot.state->erase(key.era, std::move(own));
  }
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
