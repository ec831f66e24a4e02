// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "transport/gossip/engine_parts.hpp"

namespace hearsay::gossip {

/// See `engine::status`.
engine_status status_of(engine_parts& node, const membership::members& members, instant now);

}  // namespace hearsay::gossip
