// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// What the status of a node knows about one object; see `usage_meter`.
struct usage_record {
  /// The time over which `rate` takes the average.
  static constexpr duration window = std::chrono::minutes(1);

  std::uint64_t measured = 0;            ///< the size of the encoded state
  std::optional<instant> measured_at{};  ///< when it had this size
  std::uint64_t bound = 0;               ///< this size, plus the deltas since then
  instant changed{0};                    ///< when the last delta came
  std::uint64_t in_window = 0;           ///< the bytes of the updates in the window of that time
  std::uint64_t in_last_window = 0;      ///< the same for the window before it
  std::uint64_t entries = 0;             ///< at the last count; see `object_state::entries`
  std::uint64_t peak = 0;                ///< the most entries lately
  instant peak_at{0};                    ///< when the object had so many
  bool uncounted = false;                ///< true if it has changed since the last count

  /// Notes a delta. One from the storage is no `update`.
  void add(std::uint64_t size, bool update, instant now) {
    const auto passed = now / window - changed / window;
    if (passed > 0) in_last_window = passed == 1 ? in_window : 0, in_window = 0;
    bound += size;
    in_window += update ? size : 0;
    changed = now;
  }
  /// The bytes of updates in a second. The last window counts as far as it overlaps the last minute.
  double rate(instant now) const {
    usage_record later = *this;
    later.add(0, false, now);
    const double overlap = 1 - std::chrono::duration<double>(now % window) / window;
    return (static_cast<double>(later.in_window) + overlap * static_cast<double>(later.in_last_window)) /
           std::chrono::duration<double>(window).count();
  }
};

}  // namespace hearsay::gossip
