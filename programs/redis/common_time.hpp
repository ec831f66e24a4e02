// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <thread>

#include <hearsay/node.hpp>

namespace redis {

/// Knows the time that most servers have, even if the clock of this one is wrong.
///
/// A thread reads the clocks of the other servers every few seconds. The readings continue with the steady
/// clock, so they outlast a partition and a brief jump of this server's clock.
class common_time {
 public:
  /// Takes the first readings before it returns. `followed` is a clock that shows the same as the node's.
  void start(const hearsay::node& node, hearsay::wall_clock& followed);
  void stop() { reader_ = {}; }
  /// By how many milliseconds the system clock is behind the median of all clocks. This is negative if it is
  /// ahead, and 0 if the difference is within `clock_tolerance`.
  std::int64_t lag();

 private:
  void read_clocks(const hearsay::node& node, hearsay::wall_clock& followed);

  // All numbers are differences from the steady clock, in milliseconds.
  std::int64_t followed_ = 0;                   // at the last reading
  std::mutex mutex_;                            // guards the next two
  std::map<std::string, std::int64_t> others_;  // by name; only `read_clocks` changes it
  std::int64_t median_ = 0;                     // the last one
  std::jthread reader_;
};

}  // namespace redis
