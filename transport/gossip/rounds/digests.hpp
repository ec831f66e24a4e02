// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>

#include "transport/gossip/ledger/origins.hpp"

namespace hearsay::gossip {

/// Writes and reads digests. They name only the origins that have changed lately, by rank, in one or two
/// bytes each. It keeps no state.
///
/// > A digest counts as understood only if the result has the hash in the digest.
class digests {
 public:
  struct needs {
    gossip::origins& origins;
    const version_vector& versions;
  };

  explicit digests(const needs& with) : with_(with) {}

  /// The digest of this node's version vector.
  digest digest_for(const peer& to, std::uint8_t wishes, instant now);
  /// The entries in which the sender's version vector may differ from this node's. Nothing if the digest does
  /// not show that.
  std::optional<std::vector<version_vector::entry>> understand(const digest& digest, instant now);

 private:
  const needs with_;
};

}  // namespace hearsay::gossip
