// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>

#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/recorder.hpp"

namespace hearsay::gossip {

/// Decides when a copy of the storage is a complete export. What a peer has sent as a whole reaches the
/// storage only with the next checkpoint.
class export_wait {
 public:
  struct needs {
    const gossip::origins& origins;
    const gossip::gaps& gaps;
    const std::optional<gossip::recorder>& recorder;
    std::function<bool(instant)> has_expired_early;              ///< see `survey`
    std::function<std::set<std::string>(instant)> silent_nodes;  ///< see `export_survey`
  };

  /// Peers get this time to repair incomplete objects.
  static constexpr duration repair_time = std::chrono::seconds(5);

  /// A copy of whole objects shows no progress before its end, and may be stuck at a peer that cannot save.
  /// It gets this time, unless it is the first one of the node.
  static constexpr duration copy_time = std::chrono::minutes(1);
  /// After this time, an incomplete export is better than none.
  static constexpr duration longest_fetch = std::chrono::minutes(8);

  static constexpr std::size_t most_named = 20;  ///< nodes in the warning

  /// How the node gets data that its peers have had at the beginning.
  struct fetch {
    std::uint64_t count = 0;  ///< changes whenever a part of that data arrives
    bool is_first = false;    ///< true if the node has never caught up
  };
  /// Returns nothing once the node expects no such data.
  using progress = std::function<std::optional<fetch>(instant)>;

  /// Begins the wait. The ledger must have a storage, and must outlive this object.
  export_wait(needs with, progress fetching, instant now)
      : with_(std::move(with)),
        fetching_(std::move(fetching)),
        begun_(now),
        repair_until_(now + repair_time) {}

  /// True if the storage has everything that the objects showed at the beginning. Call it again and again.
  bool ready(instant now);
  /// Once it is ready: which object is incomplete in the export, and why. Empty if all are complete.
  const std::string& flaw() const { return flaw_; }
  /// Once it is ready: which nodes may have writes that the export lacks. Empty if none.
  const std::string& warning() const { return warning_; }

 private:
  const needs with_;
  progress fetching_;
  instant begun_, repair_until_;
  std::optional<std::uint64_t> fetched_;  // the count at the last call of `ready`
  std::optional<std::uint64_t> copies_;   // see `recorder::copies`
  std::optional<std::uint64_t> write_;    // the last one that the export needs
  std::string flaw_, warning_;
};

/// The node of a storage has shown no entry with a later stamp than this one.
inline timestamp latest_shown(const records::content& found) { return std::max(found.last, found.accepted); }
/// The deltas of all objects in a storage. A receipt counts only after all deltas of its object.
std::vector<object_delta> deltas_of(records::content found);
/// Leaves those that an import merges: none of erased objects, and none of hearsay's own objects. The last
/// erasure of each name stays, for its era.
std::vector<object_delta> to_import(std::vector<object_delta> all);
/// Groups deltas by their objects, so that a node merges each object as a whole. A group has about
/// `most_bytes` at most. Only a group that has a whole object keeps its receipts.
std::vector<std::vector<object_delta>> by_object(std::vector<object_delta> all, std::size_t most_bytes);

}  // namespace hearsay::gossip
