// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <span>
#include <string>

#include <hearsay/gossip/engine.hpp>

#include "transport/spaces/message.hpp"

/// Connects the engines of one device, such as the tabs of a browser.
namespace hearsay::spaces {

/// Begins to exchange updates with such an engine. `any_id` stands for it until its first frame tells its id.
inline void greet_sibling(gossip::engine& engine, const std::string& endpoint, replica_id any_id,
                          gossip::instant now) {
  engine.detach(endpoint, now);
  engine.attach(endpoint, any_id, gossip::role::sibling, now);
}

/// Takes a frame of such an engine.
inline void receive_from_sibling(gossip::engine& engine, const std::string& endpoint,
                                 std::span<const std::byte> frame, gossip::instant now) {
  const auto opened = open_frame(frame);
  if (!opened) return;
  const auto known = engine.peers().all().find(endpoint);
  if (known == engine.peers().all().end() || known->second.id != opened->sender)
    engine.attach(endpoint, opened->sender, gossip::role::sibling, now);
  engine.receive(frame, now);
}

}  // namespace hearsay::spaces
