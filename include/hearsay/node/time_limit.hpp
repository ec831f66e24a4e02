// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <concepts>

#include <hearsay/gossip/options.hpp>

namespace hearsay {

/// How long a call may wait. Any `std::chrono::duration` converts to it without overflow, so
/// `std::chrono::seconds::max()` waits without a limit. A negative time is 0.
class time_limit {
 public:
  /// No time.
  constexpr time_limit() = default;
  /// This time.
  template <class Rep, class Period>
  constexpr time_limit(std::chrono::duration<Rep, Period> time) {
    const std::chrono::duration<double> seconds = time;
    if (seconds >= gossip::for_ever) {
      time_ = gossip::for_ever;
    } else if (seconds.count() > 0) {
      time_ = std::chrono::duration_cast<std::chrono::nanoseconds>(time);
    }
  }
  /// The same for other types that convert to nanoseconds.
  template <std::convertible_to<std::chrono::nanoseconds> Time>
  constexpr time_limit(const Time& time) : time_limit(static_cast<std::chrono::nanoseconds>(time)) {}

  /// The time, which is at most `gossip::for_ever`.
  constexpr std::chrono::nanoseconds value() const { return time_; }

 private:
  std::chrono::nanoseconds time_{0};
};

}  // namespace hearsay
