// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

namespace hearsay::transport {

/// Reads all spaces in the backup of a server. Throws `std::runtime_error` if it lacks some of their data.
void check_backup(const std::string& file);

}  // namespace hearsay::transport
