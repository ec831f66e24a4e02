// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/membership/members.hpp>
#include <hearsay/membership/options.hpp>

namespace hearsay::membership {

/// Which live members use a name or an endpoint. If two do, the older one keeps it. A part of the
/// `detector`.
class disputes {
 public:
  /// An older member with the name or the endpoint of this node.
  struct rival {
    replica_id who;      ///< the member
    bool same_endpoint;  ///< false if only the name is the same
  };

  /// Creates the record of the node `self`, without members.
  disputes(const membership::options& options, replica_id self) : options_(options), self_(self) {}

  /// Notes the name and the endpoint of a member of `all`. Returns the new rivals of this node.
  std::vector<rival> enroll(const members& all, replica_id who, instant now);
  /// Frees those of a member.
  void release(replica_id who, const std::string& name, const std::string& endpoint);
  /// Notes a hello of `who`. It begins a dispute if another member is at this endpoint.
  void greeted(replica_id who, const std::string& endpoint, instant now);

  /// Notes a frame of a member. If it is the older one in a dispute, it was not replaced by a restart.
  void heard(replica_id who);

  /// The members with a name.
  const std::set<replica_id>& named(const std::string& name) const { return users_of(names_, name); }
  /// The members at an endpoint.
  const std::set<replica_id>& at(const std::string& endpoint) const { return users_of(endpoints_, endpoint); }
  /// True if an older member has the same name or endpoint. O(log n).
  bool refused(const members& all, replica_id who) const;

  /// Removes the disputes that have lasted for `options::report_after`. Returns a message for each refused
  /// node. A dispute with a member that has been silent gets the time that it takes to find that member dead.
  std::vector<std::pair<replica_id, std::string>> take_due(const members& all, instant now);
  /// When that must be called next.
  instant next() const;

 private:
  using users = std::map<std::string, std::set<replica_id>>;
  struct dispute {
    std::string endpoint;
    instant due;
    replica_id older;
    bool certain = false;  // the older member has sent a frame since, or has had its time
  };

  static const std::set<replica_id>& users_of(const users& all, const std::string& key);

  const membership::options& options_;
  replica_id self_;
  users names_, endpoints_;
  std::map<replica_id, dispute> open_;  // by the younger member
  std::set<replica_id> rivals_;
};

}  // namespace hearsay::membership
