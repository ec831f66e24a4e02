// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include <hearsay/crdt/lww_map.hpp>
#include <hearsay/node/files.hpp>

namespace hearsay::transport {

/// The names of the files in one object.
using file_names = lww_map<std::string, file_info>;

}  // namespace hearsay::transport
