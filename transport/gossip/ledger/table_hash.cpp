// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/table_hash.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include <hearsay/wire/codec.hpp>
#include <hearsay/wire/frame.hpp>

namespace hearsay::gossip {
namespace {

// Deltas from the future do not prevent a hash, or one wrong clock would stop all audits while it is ahead.
bool can_hash(const object_table& objects) {
  return !objects.incomplete().contains(gaps::unlisted()) &&
         std::ranges::all_of(objects.by_size(), [&](const auto& each) {
           return objects.at(each.second).waiting.are_all_early();
         });
}

}  // namespace

object_state::progress prepare_hash_of_all(const object_table& objects, const cutoffs& expired) {
  if (!can_hash(objects)) return object_state::progress::changed;
  std::size_t steps = object::steps_at_once;
  for (const auto& [key, slot] : objects.all()) {
    if (!slot.state) continue;
    const object::turn locked = slot.state->try_turn();
    if (!locked) return object_state::progress::changed;
    auto made = locked->prepare_hash(expired);
    while (made == object_state::progress::more && --steps != 0) made = locked->prepare_hash(expired);
    if (made != object_state::progress::done) return made;
  }
  return object_state::progress::done;
}

std::optional<std::uint64_t> hash_of_all(const object_table& objects, const cutoffs& expired) {
  if (!can_hash(objects)) return std::nullopt;
  std::vector<std::pair<object_key, std::uint64_t>> states;
  for (const auto& [key, slot] : objects.all()) {
    if (key.type == 0) continue;
    const object::turn locked = slot.state ? slot.state->try_turn() : nullptr;
    const auto state = locked ? locked->hash(expired) : std::nullopt;
    if (!state) return std::nullopt;
    if (*state != state_hash::no_content) states.emplace_back(key, *state);
  }
  return wire::hash(wire::encode(states));
}

}  // namespace hearsay::gossip
