// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include <hearsay/membership/members.hpp>

#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// Greets the members that have left at the same time as the last process of this node.
///
/// Each of them has saved that the others have left, and nobody contacts a member that has left. Without a
/// seed that still runs, they would come back as separate clusters.
class reunion {
 public:
  static constexpr std::size_t most_greeted = 16;

  /// Chooses them in the list from the storage, before this process has announced itself.
  reunion(const membership::members& saved, const std::string& own_name, instant now);

  /// Sends hellos to those that are not back, if that is due.
  void tick(const membership::members& known, outbox& out, const std::string& own_endpoint, instant now);
  /// When `tick` must be called next.
  instant next() const { return away_.empty() ? instant::max() : next_; }

 private:
  std::map<replica_id, membership::profile> away_;
  duration pause_;
  instant next_;
};

}  // namespace hearsay::gossip
