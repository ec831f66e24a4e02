// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <array>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <string_view>

namespace storm {

/// The combinations in which hearsay is known to break a promise, and which the storm therefore avoids. Each
/// has a scene in test_known_faults.cpp. When you mend one, remove it here and from the storm; its scene then
/// has to pass. HEARSAY_STORM_WITH=NAME lets the storm try one of them, and `all` stands for all.
inline constexpr auto left_out = std::to_array<std::string_view>({
    // A process catches up by a comparison, and has a key of a map that was erased more than a day ago.
    "catch_up_after_a_day",
});

inline bool is_known_fault(std::string_view combination) {
  return std::ranges::count(left_out, combination) != 0;
}

/// Whether the storm has to avoid a combination.
inline bool leaves_out(std::string_view combination) {
  const char* const variable = std::getenv("HEARSAY_STORM_WITH");
  const std::string_view wanted = variable != nullptr ? variable : "";
  for (const std::string_view each : {combination, wanted}) {
    if (!each.empty() && each != "all" && !is_known_fault(each))
      throw std::invalid_argument("'" + std::string(each) + "' is not listed in tests/storm/left_out.hpp");
  }
  return wanted != "all" && wanted != combination;
}

}  // namespace storm
