// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/delivery/delivery.hpp"
#include "transport/gossip/delivery/group.hpp"
#include "transport/gossip/delivery/holders.hpp"
#include "transport/gossip/fold_policy.hpp"
#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/retention.hpp"
#include "transport/gossip/peers/contacts.hpp"
#include "transport/gossip/peers/outbox.hpp"
#include "transport/gossip/peers/seed_list.hpp"

namespace hearsay::gossip {

/// Decides when the ledger folds origins, sweeps tombstones and writes a checkpoint, and when the list of
/// members is pruned.
///
/// > The ledger does none of this during a comparison.
class housekeeping {
 public:
  struct needs {
    const gossip::options& options;
    const counters& stats;
    const gossip::identity& identity;
    const version_vector& versions;
    const object_table& objects;
    const own_batches& own;
    gossip::retention& retention;
    gossip::durability& durability;
    peer_table& peers;
    outbox& out;
    const seed_list& seeds;
    const gossip::contacts& contacts;
    const gossip::comparison& comparison;
    const fold_gossip& spread;
    const gossip::joining& joining;
    gossip::holders& holders;
    const std::unique_ptr<gossip::group>& group;
    gossip::delivery& delivery;
    fold_policy& policy;
  };

  /// `forgotten(origin)` is true if no member remembers that origin.
  housekeeping(const needs& with, writer_test forgotten) : with_(with), forgotten_(std::move(forgotten)) {}

  /// Folds and sweeps, if that is due.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const;
  /// Publishes what the storage has confirmed, and continues a checkpoint.
  void stored(instant now);

 private:
  bool expects_peers() const;
  bool expects_machines() const;
  std::uint64_t confirmed_time(instant now) const;
  void ask_for_clocks();
  duration look_pause() const;
  void sweep(instant now);

  const needs with_;
  std::uint64_t confirmed_ = 0;  // `durability::confirmed` at the last call of `stored`
  writer_test forgotten_;
  instant next_{0};              // sweep
  instant looked_{0};            // for origins to fold
  std::uint64_t looked_at_ = 0;  // the hash of the version vector at that time
  std::uint64_t merged_ = 0;     // `counters::merged` at that time
};

}  // namespace hearsay::gossip
