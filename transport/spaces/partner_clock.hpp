// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <optional>

#include <hearsay/gossip/options.hpp>

namespace hearsay::spaces {

/// Compares the clock of a partner with that of this server. The one that is ahead drops entries whose TTL
/// has not ended, although both then have the same version vector.
///
/// > The partner has read its clock between a probe and the pulse. So a slow link does not look like a wrong
/// > clock.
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
    if (time != 0) last_ = {offset(time, now), offset(time, asked_at_)};
  }
  std::uint64_t unanswered() const { return unanswered_; }
  /// When the next probe is due.
  instant next() const { return next_; }

  /// By how many milliseconds the partner is ahead. 0 within the tolerance, and for version 0.4.
  std::int64_t lead(std::uint64_t own_time, instant now) const {
    if (!last_) return 0;
    const std::int64_t own = offset(own_time, now), found = std::clamp(own, last_->least, last_->most) - own;
    return std::abs(found) > tolerance ? found : 0;
  }

 private:
  struct range {
    std::int64_t least, most;
  };

  // A wall clock minus the steady clock of this process.
  static std::int64_t offset(std::uint64_t time, instant at) {
    return static_cast<std::int64_t>(std::min(time, std::uint64_t{1} << 48)) -
           at / std::chrono::milliseconds(1);
  }

  std::uint64_t unanswered_ = 0;
  instant asked_at_{0};  // no unanswered probe is older
  instant next_ = instant::max();
  std::optional<range> last_;  // the offset of the partner
};

}  // namespace hearsay::spaces
