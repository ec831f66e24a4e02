// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <optional>

#include "transport/spaces/clock_reading.hpp"

namespace hearsay::spaces {

/// Compares the clock of a partner with that of this server. The one that is ahead drops entries whose TTL
/// has not ended, although both then have the same version vector.
class partner_clock {
 public:
  using instant = gossip::instant;

  /// In milliseconds.
  static constexpr std::int64_t tolerance = 60'000;
  /// The longest time between two probes.
  static constexpr gossip::duration pause = std::chrono::seconds(10);

  void on_probe(instant now) {
    if (unanswered_++ == 0) asked_at_ = now;
    next_ = now + pause;
  }
  void on_pulse(std::uint64_t time, instant now) {
    if (unanswered_ == 0) return;
    --unanswered_;
    if (time != 0) last_.emplace(time, asked_at_, now);
  }
  /// When the next probe is due.
  instant next() const { return next_; }

  /// By how many milliseconds the partner is ahead. 0 within the tolerance, and for version 0.4.
  std::int64_t lead(std::uint64_t own_time, instant now) const {
    const std::int64_t found = last_ ? last_->lead_over({own_time, now, now}) : 0;
    return std::abs(found) > tolerance ? found : 0;
  }

 private:
  std::uint64_t unanswered_ = 0;
  instant asked_at_{0};  // no unanswered probe is older
  instant next_ = instant::max();
  std::optional<clock_reading> last_;
};

}  // namespace hearsay::spaces
