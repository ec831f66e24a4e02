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
    // One user erases a record in a map, and another one changes a field of it.
    "edit_of_erased_record",
    // One user undoes the creation of a record, and another one has written to it.
    "undo_of_edited_record",
    // One user undoes the erasure of a record, and another one saves that record.
    "undo_beside_repair",
    // A record or an item needs a repair in one of the cases that docs/guide/documents.md lists as failing.
    // Repairs have also left blank items and doubled lists beside full disks, and clocks that are far apart.
    "failing_repair",
    // One user erases a record with a counter, and another one saves it. See also the failing case in
    // tests/unit/document/test_rescue_storm.cpp, which takes no new seeds until it passes.
    "repair_of_counter",

    // One user works in a default, and another one has written something else there, or erases the object.
    "edit_of_default",
    // A user replaces a list of numbers by an equally long one.
    "equally_long_numbers",
    // Two users change the same cell in a list of rows.
    "same_cell",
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
