// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// Decides which deltas are set aside for their objects, and knows when to try each object again.
///
/// > A delta that was accepted stays until it is merged, a snapshot contains it, or its object is erased,
/// > because the node may have confirmed it. At the limit, new deltas are refused.
///
/// All objects share `options::set_aside_bytes`. A limit for each object would bound nothing when there are
/// many.
class postponed_deltas {
 public:
  struct needs {
    const gossip::options& options;
    counters& stats;
    event_list& events;
    const gossip::identity& identity;
    object_table& objects;
  };

  explicit postponed_deltas(const needs& with) : with_(with) {}

  /// Sets a delta aside. Returns false if it is `limited` and there is no room.
  bool postpone(const object_key& key, set_aside_delta delta, refusal why, instant now, bool limited = false);
  /// The same for a peer's copy of an unopened object.
  bool keep_copy(object_table::row* to, delta_parts parts, instant now);
  /// The same for a snapshot, which replaces the deltas that it contains.
  bool keep_snapshot(object_table::row* to, delta_parts parts, const snapshot_source& from, instant now);
  /// Sets a delta aside whatever the limit is. `text` is for the event.
  void set_aside(object_table::row* to, set_aside_delta delta, const std::string& text, instant now);
  /// See `set_aside_deltas::set_holder`.
  void set_holder(const object_key& key, replica_id peer, std::uint64_t number);
  /// How much memory the deltas of unopened objects can fill. The rest is for the objects that the program
  /// uses.
  std::size_t unopened_limit() const {
    return with_.options.set_aside_bytes - with_.options.set_aside_bytes / 8;
  }
  /// The latest `set_aside_delta::number`.
  std::uint64_t last_number() const { return last_set_aside_; }
  /// Rises whenever a delta is set aside.
  std::uint64_t additions() const { return additions_; }

  /// Schedules another attempt to merge the deltas of an object.
  void retry_at(const object_key& key, instant when);
  /// Notes an attempt with so many deltas. It goes through all of them, so the early ones of a busy writer
  /// cannot each have an attempt of their own.
  void pause(const object_key& key, std::size_t deltas, instant now);
  /// No delta from the future causes another attempt before this time.
  instant paused_until(const object_key& key) const;
  /// Lets all deltas from the future have their next attempt at once.
  void retry_early_ones(instant now);
  /// The earliest of these times.
  instant next_retry() const { return retry_at_; }
  /// Removes and returns all of them.
  std::map<object_key, instant> take_retries() {
    retry_at_ = instant::max();
    return std::exchange(retries_, {});
  }
  /// Removes that of one object, which is erased.
  void cancel_retry(const object_key& key) { retries_.erase(key); }
  /// The first batch of each origin of which a delta waits because the program uses its object.
  std::map<replica_id, std::uint64_t> waiting_for_program() const;
  /// True if such a delta waits for this object.
  bool waits_for_program(const object_key& key) const;
  /// True while some object merges a large delta in steps.
  bool is_merging() const;
  /// True if a delta waits for its time: one for the objects of hearsay itself, or one for the others.
  bool waits_for_time(bool reserved) const;

 private:
  bool keep_early_copy(object_table::row* to, delta_parts parts, const refusal& why, instant now,
                       bool limited);

  const needs with_;
  std::map<object_key, instant> retries_;  // when to try the deltas of an object again
  instant retry_at_ = instant::max();      // the earliest of them
  std::map<object_key, instant> pauses_;
  std::uint64_t last_set_aside_ = 0;
  std::uint64_t additions_ = 0;
};

}  // namespace hearsay::gossip
