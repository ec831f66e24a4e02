// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <vector>

#include "transport/gossip/engine_parts.hpp"

namespace hearsay::gossip {

/// See `engine::health`.
std::vector<diagnosis> health_of(const engine_parts& node, const membership::members& members, instant now);

}  // namespace hearsay::gossip
