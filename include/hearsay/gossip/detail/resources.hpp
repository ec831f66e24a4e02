// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/gossip/detail/ledger/ledger.hpp>
#include <hearsay/gossip/detail/peers/outbox.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

class fragments;

/// References to what the parts of an engine share.
struct resources {
  const gossip::options& options;  ///< the settings
  peer_table::generator& random;   ///< the source of all randomness
  counters& stats;                 ///< the statistics
  event_list& events;              ///< the events for the program
  gossip::ledger& ledger;          ///< the state of this node
  peer_table& peers;               ///< the known peers
  outbox& out;                     ///< the frames to be sent
  gossip::fragments& large;        ///< what is too large for a frame
};

}  // namespace hearsay::gossip
