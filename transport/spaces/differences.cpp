// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/differences.hpp"

#include <algorithm>

namespace hearsay::spaces {

bool differences::compare(const fingerprint& resting) {
  awaited_write_ = 0;
  const auto is_equal = [&](const auto& each) { return each.second && resting.matches(*each.second); };
  return std::erase_if(partners_, is_equal) != 0 && partners_.empty();
}

bool differences::compare(const loaded_space& awake, std::uint64_t confirmed) {
  const gossip::engine& engine = awake.engine();
  if (need_copy() || engine.lags()) awaited_write_ = unknown_write;
  if (!exist() || !awake.is_settled()) return false;
  const auto is_copied = [&](const auto& each) {
    // A partner at which the space rests answers no digest with the same hash.
    return engine.has_caught_up_with(link{each.first}.endpoint()) ||
           (each.second && each.second->vector == engine.versions().hash() &&
            engine.objects().incomplete().empty());
  };
  const bool was_last = std::erase_if(partners_, is_copied) != 0 && partners_.empty();
  if (awaited_write_ == unknown_write && !need_copy() && !engine.lags())
    awaited_write_ = awake.storage().last_write();
  if (confirmed >= awaited_write_) awaited_write_ = 0;
  return was_last;
}

bool differences::need_audit(const fingerprint& own) const {
  return std::ranges::any_of(
      partners_, [&](const auto& each) { return each.second && each.second->vector == own.vector; });
}

}  // namespace hearsay::spaces
