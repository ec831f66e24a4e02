// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <map>
#include <optional>
#include <span>

#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/peers/seed_list.hpp"
#include "transport/gossip/peers/standings.hpp"
#include "transport/gossip/rounds/goals.hpp"

namespace hearsay::gossip {

/// Keeps `durability::sources` up to date, until the node has caught up.
///
/// A seed that has caught up is a source until this node has a whole copy. But the first node of a cluster
/// can work for years without a peer to catch up with. So a seed that has written to its disk is a source,
/// too, until this node has the batches that it has shown first.
class first_sources {
 public:
  struct needs {
    gossip::durability& durability;
    const gossip::standings& standings;
    const seed_list& seeds;
    const gossip::goals& goals;
  };

  explicit first_sources(const needs& with) : with_(with) {}

  /// Takes a vector that a peer has made for this process, while it was in this standing.
  void on_vector(const peer& from, const standing& said, std::span<const version_vector::entry> theirs);
  /// Looks what has arrived.
  void check();
  /// True if all sources have told this process that they have never caught up.
  bool are_first_nodes() const;

 private:
  struct shown {
    replica_id by;
    std::optional<goal> wanted;  // nothing once it is reached
  };

  const needs with_;
  std::optional<goal> whole_copy_;  // of the first peer with data, which may leave before it is a source
  std::map<seed_addresses::value_type, shown> of_seeds_;  // at most `durability::most_sources`
};

}  // namespace hearsay::gossip
