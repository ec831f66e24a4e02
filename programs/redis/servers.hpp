// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <map>
#include <string>
#include <vector>

#include <hearsay/crdt/or_set.hpp>
#include <hearsay/node.hpp>

namespace redis {

/// The servers of the cluster. The node knows processes, so a server that has restarted is several members.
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
  bool is_forgotten(const std::string& life) const { return forgotten_.contains(life); }
  /// Lets all servers forget a dead one, until it returns. Throws `std::invalid_argument` for any other name.
  void forget(const std::string& name);

 private:
  hearsay::node& node_;
  hearsay::shared<hearsay::or_set<std::string>> forgotten_;
};

}  // namespace redis
