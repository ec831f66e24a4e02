// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

namespace hearsay::transport {

/// Reads all spaces in the copy of a server's database, for a backup or from one. Throws `std::runtime_error`
/// if that `file` lacks some of their data.
void check_backup(const std::string& original, const std::string& file);

}  // namespace hearsay::transport
