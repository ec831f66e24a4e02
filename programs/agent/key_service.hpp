// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "protocol.hpp"
#include "transport/settings/cluster_keys.hpp"

namespace program {

/// The agent's side of `keys list`, `keys invite`, `keys revoke` and `keys rotate`.
reply serve_keys(const hearsay::settings::cluster_keys& keys, const request& wanted);

}  // namespace program
