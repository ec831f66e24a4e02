// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include <hearsay/crdt/deadline.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/object.hpp>
#include <hearsay/gossip/object_key.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// Removes the entries of objects whose deadline has passed. Every node does this by its own clock, so it
/// sends nothing.
class endings {
 public:
  /// Reports exceptions of listeners there.
  explicit endings(event_list& events) : events_(events) {}

  /// Notes the first deadline in an object. Call it when the object has changed. O(log n) for n objects with
  /// deadlines.
  void note(const std::shared_ptr<object>& state);
  /// Removes what has ended at `wall`, in milliseconds since the Unix epoch.
  void expire(std::uint64_t wall, instant now);
  /// When `expire` must be called next. `instant::max()` if nothing has a deadline.
  instant next() const { return next_; }

 private:
  void set(const object_key& key, deadline first, const std::shared_ptr<object>& state);

  event_list& events_;
  std::map<object_key, std::pair<deadline, std::weak_ptr<object>>> objects_;
  std::set<std::pair<deadline, object_key>> in_order_;
  instant next_ = instant::max();
};

}  // namespace hearsay::gossip
