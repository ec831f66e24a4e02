// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <hearsay/gossip/options.hpp>
#include <hearsay/membership/members.hpp>

namespace hearsay::gossip {

/// How many members count in a majority, by their names.
struct voter_count {
  std::size_t voters = 0;
  std::vector<std::string> awaited{};  ///< those of them that have left for now
  std::size_t abstaining = 0;          ///< further members, which nodes before version 0.5 count
  std::vector<std::string> paused{};   ///< further members, which other nodes count after a restart
};

/// Counts the voters in a list of members.
///
/// > A process has fewer voters only if it has seen them leave, or if they have left for good.
class electorate {
 public:
  /// For a process that has restarted with its storage. Members that leave after `started` have left while it
  /// was running, whatever their clocks say.
  void on_restart(timestamp started) { restarted_ = started; }
  /// Notes that a member has been running beside this process.
  void heard(const membership::members& list, replica_id who, instant now);
  /// Notes that the horizon has passed a live member, because the node that raised it did not know this
  /// member. It counts until this time, by which it has announced itself again.
  void on_vanished(const std::string& name, instant until) { vanished_.insert_or_assign(name, until); }
  void tick(instant now);

  /// Members that have left for now before `expired` count nowhere. O(n log n).
  voter_count count(const membership::members& list, timestamp expired) const;

 private:
  timestamp restarted_;
  instant first_heard_ = instant::max();
  std::set<replica_id> heard_;  // at most twice as many as there are members
  std::map<std::string, instant> vanished_;
};

}  // namespace hearsay::gossip
