// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <list>
#include <map>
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
  /// After each prompt pulse, the size of a group doubles from the first to the second number.
  static constexpr std::size_t least = 4, most = 128;
  /// After a pulse between these two times, one space gets its turn. After a later one, that is so once a
  /// minute.
  static constexpr duration prompt = std::chrono::seconds(1), late = std::chrono::seconds(3);

  bool empty() const { return queue_.empty(); }
  /// Does nothing if the space is waiting already.
  void add(const std::string& space);
  void remove(const std::string& space);
  /// True if the first space has its turn.
  bool is_due() const { return turns_ != 0 && !empty(); }
  /// Removes that space.
  std::string take();

  /// When the server has to probe the partner.
  instant probe_at() const {
    return empty() || turns_ != 0 || probed_at_ != instant::max() ? instant::max() : probe_at_;
  }
  void on_probe(instant now) { probed_at_ = now; }
  /// Notes that the partner has answered all probes.
  void on_pulse(instant now);

 private:
  std::list<std::string> queue_;  // at most one name for each entry of the `space_table`
  std::map<std::string, std::list<std::string>::iterator> places_;
  std::size_t turns_ = 0, group_ = least;
  instant probe_at_{0}, probed_at_ = instant::max(), turn_at_{0};
};

}  // namespace hearsay::spaces
