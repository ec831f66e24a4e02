// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/differences.hpp"

#include <algorithm>

namespace hearsay::spaces {

bool differences::compare(const fingerprint& resting) {
  awaited_write_ = 0;
  const auto is_equal = [&](const auto& each) {
    return !each.second.must_wake && each.second.theirs && resting.matches(*each.second.theirs);
  };
  return std::erase_if(partners_, is_equal) != 0 && partners_.empty();
}

bool differences::compare(const loaded_space& awake, std::uint64_t confirmed, bool has_partners) {
  const gossip::engine& engine = awake.engine();
  // A partner pushes small batches before its vector shows them.
  const bool is_saving = has_partners && confirmed < awake.storage().last_write();
  if (need_copy() || engine.lags() || is_saving) awaited_write_ = unknown_write;
  if (!exist() || !awake.is_settled()) return false;
  for (auto& [partner, each] : partners_) {
    // A partner at which the space rests answers no digest with the same hash.
    const bool is_merged = engine.has_caught_up_with(link{partner}.endpoint()) ||
                           (each.theirs && each.theirs->vector == engine.versions().hash() &&
                            engine.objects().incomplete().empty() && !engine.lags());
    if (is_merged) each.ends_with = std::min(each.ends_with, awake.storage().last_write());
  }
  const auto is_saved = [&](const auto& each) { return confirmed >= each.second.ends_with; };
  const bool was_last = std::erase_if(partners_, is_saved) != 0 && partners_.empty();
  if (awaited_write_ == unknown_write && !need_copy() && !engine.lags())
    awaited_write_ = awake.storage().last_write();
  if (confirmed >= awaited_write_) awaited_write_ = 0;
  return was_last;
}

bool differences::need_audit(const fingerprint& own) const {
  return std::ranges::any_of(partners_, [&](const auto& each) {
    return each.second.theirs && each.second.theirs->vector == own.vector;
  });
}

}  // namespace hearsay::spaces
