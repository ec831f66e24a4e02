// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/object.hpp>
#include <hearsay/gossip/object_key.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// Removes the entries of objects whose deadline has passed. Every node does this by its own clock, so it
/// sends nothing. See `expired_entries` for wrong clocks.
class ttl_timer {
 public:
  /// Counts changes, and reports exceptions of listeners, there.
  ttl_timer(counters& stats, event_list& events) : stats_(stats), events_(events) {}

  /// Notes the first deadline in an object. Call it when the object has changed. O(log n) for n objects with
  /// deadlines.
  void note(const std::shared_ptr<object>& state, const object_state& locked);
  /// The same for an object that the caller has not locked. If it is busy, `expire` looks at it.
  void note(const std::shared_ptr<object>& state);
  /// Removes what has ended at `wall`, in milliseconds since the Unix epoch.
  void expire(std::uint64_t wall, instant now);
  /// When `expire` must be called next. `instant::max()` if nothing has a deadline.
  instant next() const { return next_; }

  /// The first deadline in an object. O(log n).
  deadline first_of(const object_key& key) const {
    const auto found = objects_.find(key);
    return found == objects_.end() ? deadline() : found->second.first;
  }
  /// No entry with a later deadline has ended on this node.
  std::uint64_t expired_until() const {
    return std::max(expired_until_, unopened_.empty() ? 0 : *unopened_.rbegin());
  }
  /// Takes the notes that an earlier process has saved for an object. They count until `on_opened`.
  void on_loaded(const std::vector<expiry_note>& notes) {
    for (const expiry_note& each : notes) unopened_.insert(each.until);
  }
  void on_opened(const std::vector<expiry_note>& notes) {
    for (const expiry_note& each : notes) unopened_.erase(unopened_.find(each.until));
  }
  /// True if entries may have ended at a later time than `wall`, so that the clock has gone back.
  bool after(std::uint64_t wall) const { return expired_until_ > wall + wall_clock::tolerance; }
  /// Notes that no object has entries that have ended after `wall`.
  void none_after(std::uint64_t wall) { expired_until_ = wall + wall_clock::tolerance; }

 private:
  void set(const object_key& key, deadline first, const std::shared_ptr<object>& state);

  counters& stats_;
  event_list& events_;
  std::map<object_key, std::pair<deadline, std::weak_ptr<object>>> objects_;
  std::set<std::pair<deadline, object_key>> in_order_;
  instant next_ = instant::max();
  std::uint64_t expired_until_ = 0;        // see `object_state::expired_until`
  std::multiset<std::uint64_t> unopened_;  // the same for objects without a state
};

}  // namespace hearsay::gossip
