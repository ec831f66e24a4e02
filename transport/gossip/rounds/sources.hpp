// SPDX-License-Identifier: BSL-1.0
//
// From which peers a node can catch up. This function has no side effects: `catching_up` gathers the facts,
// and waits for the data. docs/internals/confirmations.md gives an overview.
#pragma once

#include <cstdint>
#include <vector>

#include "transport/gossip/peers/seed_list.hpp"
#include "transport/gossip/peers/standing.hpp"

namespace hearsay::gossip {

struct source_facts {
  /// A peer that answers.
  struct other {
    replica_id id;
    standing said{};
    bool seed = false;   ///< in a node without seeds, one peer takes their place
    bool child = false;  ///< it has neither a disk nor an address, like a worker or a mirror of this node
  };
  seed_census seeds{};
  std::vector<other> others{};
  bool once_caught_up = false;  ///< see `standing`
  bool knows_source = false;    ///< it has `durability::sources`, or has lost records
  bool misses_source = false;   ///< a seed is down that may have these data
  bool waited = false;          ///< this node has given its silent seeds enough time
};

struct source_verdict {
  std::vector<replica_id> peers{};  ///< whose data this node needs
  bool founds = false;              ///< it needs the data of all of them, and not just of one
  bool suffices = true;             ///< it has then caught up
  bool settled = false;             ///< see `standing`; if it `founds`, only once it has the data
  /// It has no reason to believe that a cluster runs without it, so its data may be the start of one.
  bool may_found = false;
  bool stranded = false;  ///< it waits for a seed that has the data, and does not answer
  /// If a seed may not found a cluster, this is 1. If only a seed of that seed may not, it is 2, and so on.
  std::uint8_t doubt = 0;
  bool lacks_seeds = false;  ///< the data of the `peers` is all that it can get, and does not suffice
};

source_verdict judge_sources(const source_facts& is);

}  // namespace hearsay::gossip
