// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

/// Default names of members, which the programs need as well as the node.
namespace hearsay::detail {

/// The name of this machine.
std::string host_name();
/// A name for the member that keeps this folder. It is the same after a restart, and differs for a copy.
std::string name_for_folder(const std::string& path);

}  // namespace hearsay::detail
