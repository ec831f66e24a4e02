// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <set>
#include <string>
#include <utility>

namespace hearsay::gossip {

/// Pairs of a seed, as the program has named it, and one of its addresses.
using seed_addresses = std::set<std::pair<std::string, std::string>>;

}  // namespace hearsay::gossip
