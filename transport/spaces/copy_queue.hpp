// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <set>
#include <string>

#include "transport/spaces/link.hpp"

namespace hearsay::spaces {

/// The spaces that wait for their turn to be compared with those of one partner. Their engines share one
/// connection, but each adapts only its own requests to the link. If hundreds began at once, all answers
/// would come after their engines had given up. The system and any proxy hide that backlog, but it delays a
/// probe.
///
/// > Spaces get their turns in groups, and each group follows the pulse for a probe.
class copy_queue {
 public:
  /// After each prompt pulse, the size of a group doubles, from this number up to `most_running`.
  static constexpr std::size_t least = 4;
  /// A pulse is prompt if it takes at most the first time longer than the fastest one. Up to the second time,
  /// one space gets its turn. After a later pulse, that is so once a minute. If no copy runs by then, that
  /// pulse counts as the fastest one.
  static constexpr duration prompt = std::chrono::milliseconds(750), late = std::chrono::seconds(3);

  /// Busy servers take long to load spaces, but answer probes promptly meanwhile. So while `most_running`
  /// copies have not finished, a further one begins only once in `stuck_time`.
  static constexpr std::size_t most_running = 32;
  static constexpr duration stuck_time = std::chrono::seconds(10);

  bool empty() const { return queue_.empty(); }
  bool contains(const std::string& space) const { return places_.contains(space); }
  /// Does nothing if the space is waiting already.
  void add(const std::string& space);
  void remove(const std::string& space);
  /// True if the first space has its turn.
  bool is_due() const { return turns_ != 0 && !empty(); }
  /// Removes that space.
  std::string take();

  /// When the server has to probe the partner.
  instant probe_at() const { return empty() || turns_ != 0 || awaited_ != 0 ? instant::max() : probe_at_; }
  /// Notes that probe, which is the last of so many `unanswered` ones.
  void on_probe(std::uint64_t unanswered, instant now) { awaited_ = unanswered, probed_at_ = now; }
  /// `copying` has the spaces that still lack data of this partner.
  void on_pulse(const std::set<std::string>& copying, instant now);

 private:
  std::list<std::string> queue_;  // at most one name for each entry of the `space_table`
  std::map<std::string, std::list<std::string>::iterator> places_;
  std::set<std::string> running_;  // those that have had their turns, until a pulse finds them finished
  std::size_t turns_ = 0, group_ = least;
  std::uint64_t awaited_ = 0;  // pulses
  instant probe_at_{0}, probed_at_{0}, turn_at_{0};
  duration fastest_ = duration::max();
};

}  // namespace hearsay::spaces
