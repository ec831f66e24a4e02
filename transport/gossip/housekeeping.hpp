// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <memory>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/delivery/delivery.hpp"
#include "transport/gossip/delivery/group.hpp"
#include "transport/gossip/delivery/holders.hpp"
#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/retention.hpp"
#include "transport/gossip/peers/contacts.hpp"
#include "transport/gossip/peers/seed_list.hpp"

namespace hearsay::gossip {

/// Decides when the ledger folds origins, sweeps tombstones and writes a checkpoint.
///
/// > It does none of this during a comparison.
class housekeeping {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const version_vector& versions;
    const object_table& objects;
    const own_batches& own;
    gossip::retention& retention;
    gossip::durability& durability;
    peer_table& peers;
    const seed_list& seeds;
    const gossip::contacts& contacts;
    const gossip::comparison& comparison;
    gossip::holders& holders;
    const std::unique_ptr<gossip::group>& group;
    gossip::delivery& delivery;
  };

  explicit housekeeping(const needs& with) : with_(with) {}

  /// Folds and sweeps, if that is due.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const { return next_; }
  /// Publishes what the storage has confirmed, and continues a checkpoint.
  void stored(instant now);

 private:
  bool expects_peers() const;

  const needs with_;
  instant next_{0};
};

}  // namespace hearsay::gossip
