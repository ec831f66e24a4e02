// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/or_set.hpp>
#include <hearsay/node.hpp>

namespace redis {

/// What a server may have known when it went missing. It may still run behind a partition.
struct absence {
  static constexpr std::string_view crdt_name = "redis_absence";

  std::string name, endpoint;
  std::string life;                                 ///< see `servers::server`
  std::int64_t delivered = 0;                       ///< its writes before this time had arrived
  std::map<std::uint64_t, std::uint64_t> events{};  ///< the last event of each writer id at that time
};

/// The servers of the cluster. The node knows processes, so a server that has restarted is several members.
/// It drops a missing member after a day, so the servers share an `absence` for each, which outlasts that.
/// Any thread may call.
class servers {
 public:
  struct server {
    hearsay::membership::member latest;          ///< its running process, or else its last one
    std::vector<hearsay::replica_id> processes;  ///< beginning with that one

    /// Differs after each return of the server.
    std::string life() const;
  };
  using list = std::map<std::string, server>;

  explicit servers(hearsay::node& node);

  /// By name, with this one, and without those that were forgotten.
  list all() const;
  /// The absences of the servers that a result of `all` lacks. A name can have several.
  std::vector<absence> lost(const list& listed) const;
  /// Joins this with the earlier absences of the name.
  void note(absence latest);
  /// Removes the absences of the servers that were forgotten, and of these.
  void end_absences(const std::set<std::string>& names);
  /// Lets all servers forget a dead one, until it returns. Throws `std::invalid_argument` for any other name.
  void forget(const std::string& name);

 private:
  hearsay::node& node_;
  hearsay::shared<hearsay::or_set<std::string>> forgotten_;
  // A server that returns keeps its entry, because others could get the removal before its writes.
  hearsay::shared<hearsay::or_set<absence>> absences_;
};

}  // namespace redis
