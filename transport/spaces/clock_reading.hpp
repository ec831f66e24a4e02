// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include <hearsay/gossip/options.hpp>

namespace hearsay::spaces {

/// What one answer shows of a wall clock: its offset from the steady clock of this process, in milliseconds.
///
/// > The clock was read at some time between the question and the answer. So the offset is a range, and a
/// > slow link does not look like a wrong clock.
class clock_reading {
 public:
  /// Any later time counts as this one, which is half the range of a `timestamp`.
  static constexpr std::uint64_t latest = std::uint64_t{1} << 47;

  clock_reading(std::uint64_t time, gossip::instant asked, gossip::instant answered)
      : least_(offset(time, answered)), most_(offset(time, std::min(asked, answered))) {}

  /// By how much this clock is certainly ahead of another one. Negative if it is certainly behind.
  std::int64_t lead_over(const clock_reading& other) const {
    return std::clamp(std::int64_t{0}, least_ - other.most_, most_ - other.least_);
  }

 private:
  static std::int64_t offset(std::uint64_t time, gossip::instant at) {
    return static_cast<std::int64_t>(std::min(time, latest)) - at / std::chrono::milliseconds(1);
  }

  std::int64_t least_, most_;
};

}  // namespace hearsay::spaces
