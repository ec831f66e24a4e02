// SPDX-License-Identifier: BSL-1.0
//
// What a writer does so that a record shows whole or not at all. path_view.hpp has the other half.
#pragma once

#include <cstddef>

#include "draft.hpp"

namespace hearsay::detail {

/// Lets a map that is set again, with so many keys, outlive a concurrent erase as a whole.
void claim_map(draft& change, const draft::target& map, std::size_t keys);
/// Keeps a map showing, although the change erases so many of its keys.
void keep_map(draft& change, const draft::target& map, std::size_t erased);
/// Call this before a change adds keys to a map. If it is empty, they are all that it has, and stay beside
/// its erase.
void extend_map(draft& change, const draft::target& map);
/// Whether a hidden map of this state has probably been erased. Otherwise its marker is still on its way.
bool knows_of_erase(const draft& change);

/// Ends a change: adds what the maps and defaults around its writes need.
void upkeep(draft& change);

}  // namespace hearsay::detail
