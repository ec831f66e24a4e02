// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <concepts>
#include <cstdlib>
#include <string>

namespace testing {

/// How many of `full` random histories a test tries: HEARSAY_EFFORT percent, by default all, and at least
/// one.
template <std::integral Count>
Count scaled(Count full) {
  const char* const effort = std::getenv("HEARSAY_EFFORT");
  if (effort == nullptr) return full;
  return std::max(Count{1}, static_cast<Count>(static_cast<double>(full) * std::stod(effort) / 100));
}

}  // namespace testing
