// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <hearsay/node.hpp>

namespace program {

/// What a restore of the `restored` objects would change at the node `now`, with an element for each object.
/// The node `backup` has them as they were.
nlohmann::json restore_preview(hearsay::node& now, hearsay::node& backup,
                               const hearsay::backup_report& restored);

}  // namespace program
