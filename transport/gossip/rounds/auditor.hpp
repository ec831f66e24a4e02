// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>

#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/ledger/retention.hpp"
#include "transport/gossip/ledger/table_hash.hpp"

namespace hearsay::gossip {

/// Finds out whether nodes with equal version vectors have equal states, too. They can differ if a comparison
/// ended early and its peer died: the node then has updates from batches that are in no version vector.
///
/// The hash of all states takes long if much has changed. So it is made in small steps, and everything else
/// goes on meanwhile. If an object changes before its hash is complete, the audit is left out.
///
/// A node that is always busy, or has not opened all objects, never has such a hash. After ten minutes
/// without one, it checks its open objects with a random peer; see `comparison::check`.
///
/// > Two hashes are compared only if they were made with the same version vector.
class auditor {
 public:
  struct needs {
    const gossip::options& options;
    peer_table::generator& random;
    counters& stats;
    const version_vector& versions;
    const object_table& objects;
    const gossip::retention& retention;
    peer_table& peers;
    gossip::comparison& comparison;
  };

  /// Begins the first audit after `options::audit_interval`.
  auditor(const needs& with, instant now) : with_(with), next_(now + with_.options.audit_interval) {
    postpone_check(now);
  }

  /// Continues the work, if there is any.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const { return working_ ? instant{0} : next_check_; }

  /// Makes an audit due now. Returns false if this node can have no hash at the moment.
  bool hurry(instant now);

  /// True if a digest should carry the hash of all states.
  bool due() const { return ready_; }
  /// Returns this hash, and ends the audit.
  std::optional<std::uint64_t> take(instant now);
  /// Compares the hash of a peer with the same version vector, at once or when that of this node is complete.
  void check(const peer& by, std::uint64_t states, instant now);
  /// Compares all objects with a peer whose version vector differs only in folded origins. Then the hashes
  /// may differ, too, for a day if the clock of a member was ahead. At most once a minute. The horizon alone
  /// does not show whether a node lacks batches of a folded origin.
  void compare(const peer& with, instant now);

 private:
  struct question {
    replica_id by;
    std::uint64_t vector;  // the hash of the version vector
    std::uint64_t states;
  };

  struct audit {
    std::optional<std::uint64_t> vector;  // the hash of the version vector
    instant made{0};
  };

  bool would_repeat(instant now) const;
  void postpone_check(instant now);

  const needs with_;
  instant next_;
  audit last_;  // of this node
  bool working_ = false;
  bool ready_ = false;
  std::optional<question> asked_;
  instant next_comparison_{0};
  instant next_check_ = instant::max();
};

}  // namespace hearsay::gossip
