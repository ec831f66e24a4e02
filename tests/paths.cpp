// SPDX-License-Identifier: BSL-1.0
#include "tests/paths.hpp"

namespace testing {

std::string source_path(const std::string& name) { return SOURCE_FOLDER "/" + name; }

std::string build_path(const std::string& name) { return BUILD_FOLDER "/" + name; }

}  // namespace testing
