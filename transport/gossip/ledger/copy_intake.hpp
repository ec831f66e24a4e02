// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>

#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>

#include "transport/gossip/ledger/delta_intake.hpp"
#include "transport/gossip/ledger/log_reader.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/recorder.hpp"
#include "transport/gossip/ledger/unbatched_changes.hpp"

namespace hearsay::gossip {

/// Takes what reaches the objects outside of the order of batches: the copies of a comparison, and repairs
/// from the log.
///
/// > The storage has no batch for such a change, so the next checkpoint has to save it.
class copy_intake {
 public:
  struct needs {
    gossip::origins& origins;
    const object_table& objects;
    gossip::gaps& gaps;
    std::optional<gossip::recorder>& recorder;
    unbatched_changes& unbatched;
    own_writes& written;
    const log_reader& logged;
    delta_intake& deltas;
  };

  explicit copy_intake(const needs& with) : with_(with) {}

  /// Hands a peer's copy to its object; see `delta_intake::take`. With `overrules`, it is from
  /// `source::server`.
  delta_intake::taken take_parts(const object_key& key, delta_parts& parts, instant now,
                                 const snapshot_source* snapshot, bool overrules);
  /// Gives an object the batches that it lacks, as far as the log has them.
  void repair_from_log(const object_key& key, instant now);
  /// Asks for a checkpoint, although no copy has changed an object.
  void save_soon() {
    if (with_.recorder) with_.recorder->copied();
  }
  /// Raises the version vector to `origins::merged`. All objects must contain these batches, or lack them
  /// according to their `gaps`.
  void join(instant now);
  /// Ends `origins::look_ahead` without raising the vector.
  void abandon();
  /// True while the objects have data of a copy in progress, which the version vector does not show.
  bool is_half_done() const { return has_taken_ && !with_.origins.ahead().empty(); }
  /// Call it when a peer has the same version vector, or this node leaves. If an abandoned copy has left data
  /// whose batches this node lacks, adds an origin that is in no log, so that all nodes compare their
  /// objects.
  void announce_leftovers(replica_id self, instant now);
  /// How many such origins this process has added.
  std::uint64_t announcements() const { return announcements_; }
  /// The batches for which the data of abandoned copies stand. A checkpoint saves them with these data,
  /// since the process may end before it has announced them.
  std::vector<version_vector::entry> leftovers() const {
    return {abandoned_.entries().begin(), abandoned_.entries().end()};
  }
  /// Continues with those of an earlier process.
  void restore_leftovers(const std::vector<version_vector::entry>& saved);

 private:
  const needs with_;
  bool has_taken_ = false;  // something since the last `join` or `abandon`
  std::uint64_t announcements_ = 0;
  version_vector abandoned_;                  // the batches for which such data stand
  std::vector<version_vector::entry> folds_;  // of this node at that time
};

}  // namespace hearsay::gossip
