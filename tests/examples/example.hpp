// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include "tests/paths.hpp"

namespace testing {

/// The path of an example's program.
inline std::string example(const std::string& name) { return build_path("examples/" + name + "/" + name); }

}  // namespace testing
