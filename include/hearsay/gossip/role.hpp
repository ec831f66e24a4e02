// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <stdexcept>

namespace hearsay::gossip {

/// What a node is in a *space*: a small cluster whose clients talk only to servers. See
/// docs/internals/spaces.md.
enum class role : std::uint8_t {
  server,  ///< keeps the space, and passes updates on
  writer,  ///< a client that may change the space
  reader,  ///< a client that may not
};

/// A reader has tried to change its space.
class access_error : public std::runtime_error {
 public:
  access_error()
      : std::runtime_error(
            "this node may only read its space, or the space was deleted: get a token with the access "
            "'write'") {}
};

}  // namespace hearsay::gossip
