// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <span>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>

#include "transport/gossip/ledger/own_batches.hpp"

namespace hearsay::gossip {

/// Decides whether a new peer gets the objects in place of the log. It keeps no state.
///
/// > Once a peer has got batches, it keeps getting batches, since it has to relay them.
class newcomers {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const batch_log& log;
    const version_vector& versions;
    const object_table& objects;
    const own_batches& own;
  };

  /// A smaller log arrives in one answer, which is faster than a comparison.
  static constexpr std::size_t small_log = 4096;
  /// The node encodes about this many bytes of its objects. It estimates the size of the rest from their
  /// memory.
  static constexpr std::size_t most_measured = 256 * 1024;

  explicit newcomers(const needs& with) : with_(with) {}

  /// True if a peer that has these sequences should compare its objects.
  bool needs_objects(peer& remote, std::span<const version_vector::entry> theirs) const;

 private:
  bool is_worth_copying(std::size_t log_bytes) const;

  const needs with_;
};

}  // namespace hearsay::gossip
