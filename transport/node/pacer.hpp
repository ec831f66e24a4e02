// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <utility>

#include <hearsay/gossip/options.hpp>

namespace hearsay::transport {

/// Holds busy writers back, so that few batches wait for a peer. All other updates of the node would queue
/// behind those batches.
///
/// Only a peer that has just been answered holds a writer back, and for `patience` at most. A peer that is
/// slow or gone asks rarely or never, so it does not slow the writers.
class pacer {
 public:
  /// The node has sent its own batches up to this sequence, or the same ones as before.
  void sent(std::uint64_t sequence, gossip::instant now) {
    const std::lock_guard lock(mutex_);
    if (std::exchange(sent_, sequence) == sequence) return;
    window_until_ = now + patience;
    has_sent_.notify_all();
  }

  /// An answer has had no room for all batches that the peer lacks, of whatever origin.
  void left_backlog(gossip::instant now) {
    const std::lock_guard lock(mutex_);
    rest_until_ = std::max(rest_until_, now + patience);
  }

  /// The node has merged large batches of other nodes for this long. Where several nodes write much, each one
  /// has more to merge than to write, so its writers leave it as much time again. With a longer rest, one
  /// node would write and the others only merge.
  void merged(gossip::duration took, gossip::instant now) {
    const std::lock_guard lock(mutex_);
    rest_until_ = std::min(std::max(rest_until_, now) + took, now + longest_rest);
  }

  /// Waits until a writer may go on, after it has filled the batch with this sequence.
  void wait(std::uint64_t made, gossip::instant now) {
    std::unique_lock lock(mutex_);
    const auto start = std::chrono::steady_clock::now();
    has_sent_.wait_for(lock, window_until_ - now, [&] { return made < sent_ + window; });
    has_sent_.wait_until(lock, start + (rest_until_ - now), [] { return false; });
  }

 private:
  static constexpr gossip::duration patience = std::chrono::milliseconds(10);
  static constexpr gossip::duration longest_rest = std::chrono::milliseconds(100);
  // With fewer batches, a writer and its peer would work by turns.
  static constexpr std::uint64_t window = 3;

  std::mutex mutex_;
  std::condition_variable has_sent_;
  std::uint64_t sent_ = 0;
  gossip::instant window_until_{0}, rest_until_{0};
};

}  // namespace hearsay::transport
