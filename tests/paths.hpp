// SPDX-License-Identifier: BSL-1.0
//
// Only paths.cpp is compiled with the path of the checkout. All other tests are the same in every clone, so
// the compiler cache can share them.
#pragma once

#include <string>

namespace testing {

/// The absolute path of a file in the repository, such as "tests/golden/types.txt".
std::string source_path(const std::string& name);

/// The absolute path of a file in the build folder, such as "examples/hearsay/hearsay".
std::string build_path(const std::string& name);

}  // namespace testing
