// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/ledger/opener.hpp"
#include "transport/gossip/rounds/auditor.hpp"
#include "transport/gossip/rounds/joining.hpp"

namespace hearsay::gossip {

/// Two nodes with the same batches and receipts can differ on an entry of an `lww_map` whose tombstone is
/// gone. Audits find that, but all processes on a disk may be too brief for one. So this class lets a node
/// compare its states with those of a peer as soon as it has opened a map with writes of that age. A node of
/// a cluster makes a check, which also works beside writes and unopened objects. The client of a space makes
/// an audit if it can.
///
/// > The age of the process at least doubles between two looks at the objects, however many the program
/// opens.
class old_maps {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const version_vector& versions;
    const object_table& objects;
    const gossip::opener& opener;
    peer_table& peers;
    gossip::comparison& comparison;
    const gossip::joining& joining;
    auditor& audit;
  };

  /// An audit shows nothing if a new batch crosses it, and another comparison can displace a check. The node
  /// gives up after so many tries, since each needs the hashes of its states.
  static constexpr unsigned most_tries = 4;

  old_maps(const needs& with, instant now) : with_(with), started_(now), next_(now) {}

  /// Looks at the objects if a further one is open, and begins a check that is due. Returns true if the
  /// rounds have to hurry.
  bool tick(instant now);
  /// When `tick` must be called next, apart from the rounds.
  instant next() const;
  /// Notes that a peer has the version vector of this node. Returns true if a round has to send it an audit.
  bool on_equal(const peer& remote, instant now);
  /// Notes that a peer has still had this version vector when it got an audit.
  void on_audited(const peer& remote);

 private:
  bool look(instant now);
  bool may_begin() const { return tries_left_ != 0 && with_.joining.done() && !with_.comparison.active(); }
  void check(const peer& remote, instant now);

  const needs with_;
  instant started_;
  instant next_;                          // look
  std::uint64_t opened_ = 0;              // objects, at the last look
  std::uint64_t checks_ = 0;              // finished ones, at the last tick
  unsigned tries_left_ = 0;               // 0 unless a comparison is due
  std::optional<std::uint64_t> audited_;  // the hash of the version vector at the last try
};

}  // namespace hearsay::gossip
