// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>
#include <set>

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
/// > A process that opens no such map makes no additional comparison.
class old_maps {
 public:
  struct needs {
    const gossip::options& options;
    const version_vector& versions;
    gossip::opener& opener;
    peer_table& peers;
    gossip::comparison& comparison;
    const gossip::joining& joining;
    auditor& audit;
  };

  /// An audit shows nothing if a new batch crosses it. A client gives up after so many, since each needs a
  /// hash.
  static constexpr unsigned most_audits = 4;

  explicit old_maps(const needs& with) : with_(with) {}

  /// Takes over the maps that have just been opened, and asks for a check that is due. Returns true if the
  /// rounds have to hurry.
  bool tick();
  /// When `tick` must be called next, apart from the rounds.
  instant next() const { return with_.opener.has_old_maps() ? instant{0} : instant::max(); }
  /// Notes that a peer has the version vector of this node. Returns true if a round has to send it an audit.
  bool on_equal(const peer& remote, instant now);
  /// Notes that a peer has still had this version vector when it got an audit.
  void on_audited(const peer& remote);

 private:
  bool is_due() const { return !maps_.empty() && with_.joining.done(); }

  const needs with_;
  std::set<object_key> maps_;             // that wait for their comparison
  unsigned audits_ = 0;                   // since the last of them was opened
  std::optional<std::uint64_t> audited_;  // the hash of the version vector at the last of these
};

}  // namespace hearsay::gossip
