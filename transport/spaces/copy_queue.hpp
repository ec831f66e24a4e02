// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <set>
#include <string>

#include "transport/spaces/link.hpp"

namespace hearsay::spaces {

/// The spaces that wait for their turn to be compared with those of the partners. Their engines share one
/// connection, but each adapts only its own requests to the link. If hundreds began at once, all answers
/// would come after their engines had given up. The system and any proxy hide that backlog, but it delays a
/// probe.
///
/// > Spaces get their turns in groups, and each group follows a probe that the partners have answered soon.
class copy_queue {
 public:
  /// The size of a group doubles from the first to the second number. A late pulse resets it.
  static constexpr std::size_t least = 4, most = 128;
  /// A pulse is late if it takes this much longer than the fastest one.
  static constexpr duration slack = std::chrono::milliseconds(500);

  bool empty() const { return queue_.empty(); }
  /// Does nothing if the space is waiting already.
  void add(const std::string& space);
  /// True if the first space has its turn.
  bool is_due() const { return turns_ != 0 && !empty(); }
  /// Removes that space.
  std::string take();

  /// When the server has to probe all its partners.
  instant probe_at() const { return empty() || turns_ != 0 || awaits_pulses() ? instant::max() : probe_at_; }
  void on_probes(instant now) { probed_at_ = now; }
  bool awaits_pulses() const { return probed_at_ != instant::max(); }
  /// Notes that all partners have answered, except those that never will.
  void on_pulses(instant now);

 private:
  std::deque<std::string> queue_;  // at most one name for each entry of the `space_table`
  std::set<std::string> queued_;   // the same names
  std::size_t turns_ = 0, group_ = least;
  instant probe_at_{0}, probed_at_ = instant::max();
  duration fastest_ = duration::max();
};

}  // namespace hearsay::spaces
