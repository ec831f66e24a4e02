// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include <hearsay/gossip/detail/object/untyped_object.hpp>

namespace hearsay::gossip {

/// Knows which objects have updates that are in no batch yet, and when the next flush is due.
///
/// > A flush is scheduled for as long as an object or an erasure waits here.
class flush_queue {
 public:
  explicit flush_queue(const gossip::options& options) : options_(options) {}

  /// What a flush has to put into batches.
  struct work {
    std::map<std::shared_ptr<object>, std::uint64_t> touched;  ///< with the number of the call of `touched`
    std::map<object_key, bytes> erased;  ///< the names, with their new eras; see `erasure`
  };

  /// Schedules the flush of an updated object, within `flush_delay`.
  void touched(std::shared_ptr<object> object, instant now);
  /// Schedules the flush of an erasure.
  void erased(const object_key& key, bytes encoded, instant now);
  /// True if the erasure that has begun the era of this key waits.
  bool has_erasure(const object_key& key) const { return waiting_.erased.contains(key); }
  /// Removes and returns all that waits.
  work take(instant now);
  /// Takes back an object that the flush could not lock.
  void put_back(const std::shared_ptr<object>& busy, std::uint64_t number, instant now);

  /// When `own_batches::flush` must be called next. `instant::max()` if no update is pending.
  instant next() const { return flush_at_; }
  /// Until this time, updates wait for more.
  instant collects_until() const { return next_flush_; }
  /// True while updates wait for a flush.
  bool pending() const { return flush_at_ != instant::max(); }
  /// Counts the calls of `touched`.
  std::uint64_t touches() const { return touches_; }
  /// True if the updates of so many calls are in batches. Under steady writes, some later ones always wait.
  bool has_flushed(std::uint64_t touches) const;

 private:
  void schedule_flush(instant now);

  const gossip::options& options_;
  work waiting_;
  std::uint64_t touches_ = 0;
  instant flush_at_ = instant::max();
  instant next_flush_ = instant::min();  // the earliest time for it
};

}  // namespace hearsay::gossip
