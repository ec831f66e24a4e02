// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/rounds/goals.hpp"

namespace hearsay::gossip {

/// A node that was away for hours can hold entries whose tombstones are gone everywhere. Only a peer that
/// sees such an entry can tell, and erases it again. This class asks a peer for that, and waits for the
/// result.
class dead_entries {
 public:
  struct needs {
    const gossip::identity& identity;
    outbox& out;
    const gossip::durability& durability;
    const gossip::copies& copies;
    const gossip::goals& goals;
  };

  /// A peer may refuse all data of this node. So the node gives up after so many requests, a second apart.
  static constexpr unsigned most_requests = 15;

  explicit dead_entries(const needs& with) : with_(with) {}

  /// Asks the peer if that is due. Returns when to call again, or nothing if the wait is over.
  std::optional<instant> wait(const peer& source, instant now);
  /// Notes that a peer is comparing its objects with those of this node.
  void on_fetch(const peer& from, instant now);
  void on_offer(const offer& body);

 private:
  static constexpr duration pause = std::chrono::seconds(1);

  // It differs from that of an earlier process, whose answer may still arrive.
  std::uint32_t number() const { return static_cast<std::uint32_t>(~with_.identity.id().value) | 1; }

  const needs with_;
  replica_id asked_{};
  unsigned requests_ = 0;
  instant next_{0};
  std::optional<goal> tombstones_;  // the batches that the peer had afterwards
};

}  // namespace hearsay::gossip
