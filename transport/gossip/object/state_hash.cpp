// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <chrono>

#include <hearsay/gossip/detail/object/any_value.hpp>
#include <hearsay/gossip/detail/object/state_hash.hpp>

namespace hearsay::gossip {

std::uint64_t cutoff_step(duration keep) {
  constexpr duration by_default = std::chrono::hours(6);
  const auto time = std::chrono::ceil<std::chrono::milliseconds>(keep == duration{0} ? by_default : keep);
  return static_cast<std::uint64_t>(time.count() / 4 + 1);
}

timestamp tombstones_before(std::uint64_t wall, duration keep) {
  const std::uint64_t step = cutoff_step(keep);
  return timestamp::from_milliseconds((wall - std::min(wall, 4 * step)) / step * step);
}

void state_hash::step(const any_value& state, std::uint64_t version, const cutoffs& expired) {
  if (const terms now = terms_of(state, expired); now != terms_) {
    *this = {};
    terms_ = now;
    version_ = version;
  }
  if (at_.end) return;
  const range all{.tombstones_from = terms_.tombstones_from, .endings_from = terms_.endings_from};
  total_ += state.summary_of(at_, all, *expired.key);
}

// A time that does not affect this state is 0, so that its hash stays valid.
state_hash::terms state_hash::terms_of(const any_value& state, const cutoffs& expired) {
  return {expired.key, state.expired_tombstones(expired),
          state.next_deadline() == deadline() ? deadline::from_milliseconds(0) : expired.deadlines_before};
}

}  // namespace hearsay::gossip
