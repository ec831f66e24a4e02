// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include <hearsay/node/status.hpp>

namespace program {

/// The status as a page without scripts.
std::string status_page(const hearsay::node_status& status, bool with_names);

}  // namespace program
