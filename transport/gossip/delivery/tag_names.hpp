// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <string>

#include <hearsay/gossip/object_key.hpp>
#include <hearsay/gossip/options.hpp>
#include <hearsay/membership/member.hpp>

namespace hearsay::gossip {

/// Throws `option_error` if a tag of the program has a name that is reserved for hearsay.
inline void check_tag_names(const membership::tag_map& tags) {
  const auto found = tags.lower_bound(std::string(reserved_names));
  if (found != tags.end() && found->first.starts_with(reserved_names)) {
    throw option_error(
        "members->tags",
        fmt::format("the tag '{}' is reserved for hearsay: choose a name that does not begin with '{}'",
                    found->first, reserved_names));
  }
}

}  // namespace hearsay::gossip
