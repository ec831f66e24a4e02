// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/gossip/detail/peers/peers.hpp>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

/// True if a node with these options is a process of a shared folder, and the peer is the keeper of that
/// folder.
inline bool is_own_keeper(const options& of, const peer* remote) {
  return role_rules(of).has_keeper && remote != nullptr && remote->seed;
}

/// The reverse: true if this node is the keeper of a shared folder, and the peer is a process of that folder.
inline bool is_own_process(const peer& remote) { return remote.takes_pushes && !remote.attached; }

}  // namespace hearsay::gossip
