// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal.hpp>

#include "change.hpp"
#include "entry.hpp"

namespace redis {

/// A number for each writer id.
using event_numbers = std::map<std::uint64_t, std::uint64_t>;

/// The readable part of a keyspace.
class keys {
 public:
  /// O(1).
  std::size_t size() const noexcept { return store_.shown(); }
  void for_each_key(const std::function<void(const std::string&)>& visit) const {
    store_.for_each_key(visit);
  }

 protected:
  hearsay::detail::dot_map<std::string, hearsay::detail::without_context<entry>> store_;
};

/// The shared keys of Redis as a data type: a map of records that can tell which slots a delta will change.
class keyspace : public hearsay::causal<keyspace, keys> {
 public:
  using reports_changes = keyspace;
  using slot_visitor = std::function<void(const std::string& key, const slot& at)>;

  /// Learns what the node does to a state. Copies of the state have no watcher.
  struct watcher {
    /// The node is about to merge a delta into this slot.
    virtual void before_merge(const keyspace& state, const std::string& key, const slot& at) = 0;
    /// The whole state was replaced by an assignment.
    virtual void replaced() noexcept = 0;

   protected:
    ~watcher() = default;
  };
  void watch(watcher* by) { link_.to = by; }
  keyspace absorb(const keyspace& delta);

  /// Returns the delta. An increment that does not fit into a counter sets the slot to its result.
  keyspace apply(hearsay::replica& me, const std::string& key, const change& what);
  /// A copy of one slot.
  keyspace only(const std::string& key, const slot& at) const;
  /// Applies a change to an earlier result of `only`, and merges its delta. So the change is concurrent with
  /// all that the slot has merged since.
  void apply_to(keyspace& earlier, hearsay::replica& me, const std::string& key, const change& what);

  /// @name What Redis has to show
  /// @{
  std::optional<kind> type_of(const std::string& key) const;
  std::int64_t deadline_of(const std::string& key) const;
  std::optional<std::string> text_of(const std::string& key, const slot& at) const;
  std::vector<slot> slots_of(const std::string& key, kind type) const;
  /// @}

  /// Looks at up to 1024 events from a dot on, which it advances, and returns their keys whose deadline is
  /// before a time. After the last event, the dot returns to its default.
  std::vector<std::string> ended(hearsay::dot& from, std::int64_t before) const;
  /// How many events of a writer have arrived, also if they were removed since.
  std::uint64_t events_of(hearsay::replica_id writer) const;
  /// The number of the last event of each writer id.
  event_numbers last_events() const;
  /// True if a key has content from before an earlier result of that function. O(content).
  bool has_content_from(const std::string& key, const event_numbers& last) const;

 private:
  struct link {
    link() = default;
    link(const link&) noexcept {}
    link& operator=(const link&) noexcept {
      if (to != nullptr) to->replaced();
      return *this;
    }
    watcher* to = nullptr;
  };

  const entry* find(const std::string& key) const;
  void for_each_slot(const hearsay::causal_context& dots, const slot_visitor& visit) const;

  link link_;
};

}  // namespace redis

template <>
struct hearsay::name_of<redis::keyspace> {
  static std::string get() { return "redis_keyspace"; }
};
