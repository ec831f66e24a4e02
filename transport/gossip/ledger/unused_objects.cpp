// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/unused_objects.hpp"

#include <algorithm>
#include <chrono>

namespace hearsay::gossip {

bool unused_objects::make_room(bool for_program, instant now) {
  const std::size_t size = with_.objects.size(), most = with_.options.max_objects;
  const bool crowded = size + 1 >= most - most / 4;  // before the event `nearly_full`
  // A search also passes the erased names.
  const std::size_t doubled = std::max({few, 2 * left_, with_.objects.erased_names() / 64});
  if (size >= doubled || (crowded && now >= next_search_) || (size >= most && for_program)) {
    const auto& all = with_.objects.all();
    for (auto each = all.begin(); each != all.end();) {
      const auto& [key, slot] = *each++;
      if (key.type != 0 && slot.state.use_count() <= 1) release(with_.objects.locate(key));
    }
    left_ = with_.objects.size();
    next_search_ = now + std::chrono::seconds(1);
  }
  return with_.objects.size() < most;
}

void unused_objects::release(object_table::row* which) {
  auto& [key, slot] = *which;
  if (slot.state.use_count() > 1 || !with_.objects.is_current(key) || !slot.expired.empty()) return;
  if (slot.state) {
    const object::turn locked = slot.state->try_turn();
    if (!locked || !locked->is_blank()) return;
    if (const auto name = with_.objects.locate({key.name, 0, key.era}); name != nullptr)
      name->second.generation = std::max(name->second.generation, slot.state->authors().unused());
  }
  if (!slot.give_up_state()) return;
  with_.postponed.cancel_retry(key);
  with_.objects.remove(which);
}

}  // namespace hearsay::gossip
