// SPDX-License-Identifier: BSL-1.0
#include "redis_keys.hpp"

#include <cstdint>
#include <string>

#include <hearsay/node.hpp>

#include "redis/keyspace.hpp"
#include "redis/settings.hpp"

namespace program {

void merge_redis_keys(hearsay::gossip::options& options) {
  options.wire = redis::wire_limits;
  options.make_object = [](const std::string& name, std::uint32_t type, const hearsay::wire::limits& most) {
    const bool is_of_redis = type == hearsay::gossip::type_tag(hearsay::type_name<redis::keyspace>());
    return is_of_redis ? hearsay::detail::new_object<redis::keyspace>(name, most) : nullptr;
  };
}

}  // namespace program
