// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <compare>
#include <cstdint>
#include <limits>
#include <string>

#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// When an entry ends: an absolute time, or never. Each node removes the entry when its own clock passes this
/// time. No message is necessary, and nodes whose clocks differ remove it a little earlier or later.
///
///     hearsay::replica alice;
///     hearsay::counter_map<std::string> requests;
///     requests.increment(alice, "bob", 1, alice.time().after(std::chrono::minutes(1)));
class deadline {
 public:
  /// Never.
  constexpr deadline() = default;
  /// This time. The largest time point means never. A time before 1970 has passed.
  template <class Duration>
  constexpr deadline(std::chrono::time_point<std::chrono::system_clock, Duration> at) noexcept
      : deadline(at == (at.max)() ? deadline() : after(0, at.time_since_epoch())) {}
  /// The same for the system clock's own time points, and types that convert to them.
  constexpr deadline(std::chrono::system_clock::time_point at) noexcept
      : deadline(at == (at.max)() ? deadline() : after(0, at.time_since_epoch())) {}
  /// Milliseconds since the Unix epoch.
  static constexpr deadline from_milliseconds(std::uint64_t ms) noexcept {
    deadline made;
    made.milliseconds_ = ms;
    return made;
  }

  /// Milliseconds since the Unix epoch. The largest number means never.
  constexpr std::uint64_t milliseconds() const noexcept { return milliseconds_; }
  /// Whether it has passed at a time in milliseconds.
  constexpr bool passed(std::uint64_t now) const noexcept { return milliseconds_ <= now; }

  /// Orders by time. Never is the latest.
  friend auto operator<=>(const deadline&, const deadline&) = default;

  /// Encodes the number with cereal, or 0 for never.
  template <class Archive>
  std::uint64_t save_minimal(const Archive&) const {
    return milliseconds_ + 1;
  }
  /// Decodes it with cereal.
  template <class Archive>
  void load_minimal(const Archive&, const std::uint64_t& read) {
    milliseconds_ = read - 1;
  }

 private:
  friend class clock;

  // Computes in floating point, because a conversion of std::chrono::seconds::max() to integer milliseconds
  // overflows. A time beyond the range of timestamps, which ends in the year 10889, is never.
  template <class Rep, class Period>
  static constexpr deadline after(std::uint64_t now, std::chrono::duration<Rep, Period> time) noexcept {
    const long double ms =
        static_cast<long double>(now) + std::chrono::duration<long double, std::milli>(time).count();
    if (ms <= 0) return from_milliseconds(0);
    return ms < 0x1p48L ? from_milliseconds(static_cast<std::uint64_t>(ms)) : deadline();
  }

  std::uint64_t milliseconds_ = (std::numeric_limits<std::uint64_t>::max)();
};

template <>
struct name_of<deadline> {
  static std::string get() { return "deadline"; }
};

}  // namespace hearsay
