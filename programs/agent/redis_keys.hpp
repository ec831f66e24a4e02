// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/gossip/options.hpp>

namespace program {

/// Lets a node merge the keys of the module for Redis. It keeps only a limited amount of a type that it does
/// not merge, so it could not back up more.
void merge_redis_keys(hearsay::gossip::options& options);

}  // namespace program
