// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

#include <hearsay/node.hpp>

#include "absences.hpp"
#include "keyspace.hpp"
#include "servers.hpp"
#include "settings.hpp"

namespace redis {

/// Finds the time up to which the writes of all servers have arrived here.
///
/// A server announces in a tag of its member what its clock shows, and how many events its processes have
/// written until then. So one clock that is ahead proves nothing, and neither does a member that seems alive
/// to a server which has just been frozen. Times are milliseconds since the Unix epoch.
class deliveries {
 public:
  struct progress {
    /// The state has all that any server has written before this time of its own clock, except for these.
    std::int64_t complete_until;
    std::vector<absence> missing;
  };

  deliveries(const settings& given, hearsay::node& node, const servers& others, absences& missing,
             hearsay::shared<keyspace> state);

  /// Announces that the state has this server's writes until `now`, if the last announcement is not after
  /// `needed`, or was made by a clock that was ahead. Does so every two seconds at most.
  void announce(std::int64_t now, std::int64_t needed);
  /// The same in any case.
  void announce(std::int64_t now);
  /// Also updates the `absences`.
  progress look();
  /// Calls `look` once a second at most.
  void watch();

 private:
  std::int64_t delivered_by(const hearsay::membership::member& server) const;

  const settings& given_;
  hearsay::node& node_;
  const servers& servers_;
  absences& absences_;
  hearsay::shared<keyspace> state_;
  std::int64_t announced_ = 0;
  std::chrono::steady_clock::time_point next_announcement_, next_look_;
};

}  // namespace redis
