// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string_view>
#include <vector>

#include "text_edits.hpp"

namespace hearsay::detail {

/// The edits from one version of a text to another, in ascending order. It pairs the tables, rows and cells
/// of a rich text first, then lines, and then the words of those that differ. So words stay also if thousands
/// of others have changed. Of two equal passages in a row, it prefers to keep the first.
std::vector<byte_edit> version_edits(std::string_view before, std::string_view after);

}  // namespace hearsay::detail
