// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <string>

#include <hearsay/crdt/detail/renamed.hpp>
#include <hearsay/membership/member.hpp>

namespace hearsay::membership {

/// A point in time on the caller's monotonic clock. The same type as `gossip::instant`.
using instant = std::chrono::nanoseconds;
/// A span of time.
using duration = std::chrono::nanoseconds;

/// The settings of a member. Programs set `name` and `tags`. The presets
/// `gossip::options::lan()` and `wan()` cover the rest.
struct options {
  /// The name of this node, which stays the same after a restart. If it is empty, the endpoint is used.
  std::string name;
  /// Metadata that the other members can read, up to `max_tags_bytes`. No name begins with `hearsay.`.
  tag_map tags{};

  /// @name Tuning of the failure detector
  /// @{

  /// The pause between probes of the next member on the ring.
  duration probe_interval = std::chrono::milliseconds(1200);
  /// After this many probes of the next member, one other member is probed, too.
  HEARSAY_RENAMED(unsigned, random_probe_every, 5, strangers);
  /// When a member has not answered for this time, other members are asked to probe it.
  duration direct_timeout = std::chrono::milliseconds(150);
  /// When a member has not answered for this time, it is suspected.
  duration probe_timeout = std::chrono::milliseconds(500);
  /// The number of random members that are asked to probe a silent one. Two more are asked: the member that
  /// reached it before, and the member that answered this node last.
  unsigned indirect = 3;

  /// The shortest time from a suspicion to death, with all confirmations. With more than 10 members, it is
  /// multiplied by log10 of their number.
  duration suspicion_min = std::chrono::milliseconds(200);
  /// The longest time, without any confirmation, as a multiple of the shortest.
  unsigned suspicion_spread = 6;
  /// The number of confirmations by other members that lead to the shortest time.
  unsigned confirmations = 3;
  /// The number of neighbours on the ring that probe a suspect at once.
  unsigned confirmers = 5;
  /// The worst local health. With health h, a node takes h + 1 times as long for probes and suspicions.
  unsigned max_health = 8;
  /// A timer that is later than this means that the process of this node stood still.
  HEARSAY_RENAMED(duration, max_timer_delay, std::chrono::milliseconds(50), late);
  /// Enables Lifeguard: local health, suspicions that shorten with confirmations, and notice to suspects.
  /// Turn it off only for comparisons.
  bool lifeguard = true;

  /// The first pause between hellos to members that are believed to be dead. With more than 32 members, it is
  /// multiplied by a sixteenth of their number.
  duration retry_min = std::chrono::seconds(1);
  /// The longest pause between these hellos. The pause grows to a 64th of the time since the last death.
  HEARSAY_RENAMED(duration, retry_max, std::chrono::seconds(30), retry);
  /// A member that is dead or has left is forgotten this long after its last announcement. Live members
  /// announce themselves four times in this time. If many members leave, they are forgotten within seconds.
  HEARSAY_RENAMED(duration, forget_after, std::chrono::hours(24), forget);
  /// The pause between searches for members that can be forgotten.
  HEARSAY_RENAMED(duration, fold_interval, std::chrono::minutes(1), fold);
  /// @}

  /// Another name of `gossip::options::keep_removals`. Set one of the two, or both to the same time.
  duration keep_removals{0};

  /// @name Limits
  /// @{

  /// When two members have had the same name or address for this time, it is reported.
  duration report_after = std::chrono::seconds(2);

  /// The most members that are peers in rounds of gossip.
  std::size_t max_peers = 4096;
  /// The most probes at a time.
  std::size_t max_probes = 64;
  /// The most probes on behalf of other members at a time.
  std::size_t max_relayed = 256;

  /// The number of members that must have all batches of a leaving node before it leaves.
  HEARSAY_RENAMED(std::size_t, handover_members, 2, handover);
  /// A leaving node gives up when no member has received anything more for this time.
  duration leave_timeout = std::chrono::seconds(5);
  /// A leaving node gives up after this time in any case.
  duration leave_limit = std::chrono::minutes(10);
  /// @}
};

}  // namespace hearsay::membership
