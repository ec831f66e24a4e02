// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/lww_field.hpp>
#include <hearsay/crdt/mv_register.hpp>
#include <hearsay/crdt/or_counter.hpp>
#include <hearsay/crdt/or_map.hpp>
#include <hearsay/crdt/record.hpp>

#include "change.hpp"

namespace redis {

/// A field or a member. Its value is the last text, plus the increments that the writer of the text has not
/// seen.
struct cell {
  hearsay::lww_field<std::string> text;
  hearsay::or_counter count;
};

/// A deadline. It is none of hearsay, which would remove content that another server has extended meanwhile.
struct ending {
  std::int64_t at = never;
  hearsay::timestamp
      of_text{};  ///< the string that its writer saw. A concurrent SET without a deadline stays

  friend auto operator<=>(const ending&, const ending&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(at, of_text);
  }
};

/// A key. It begins like a cell.
struct entry {
  using cells = hearsay::or_map<std::string, hearsay::record<cell>>;

  hearsay::lww_field<std::string> text;
  hearsay::or_counter count;
  hearsay::mv_register<ending> ends;
  cells hash, set, scores;
};

/// The shared keys of Redis as a data type: a map of records that can tell which slots a delta will change.
class keyspace
    : public hearsay::causal<keyspace, hearsay::or_map_contents<std::string, hearsay::record<entry>>> {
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

  void for_each_slot(const hearsay::causal_context& dots, const slot_visitor& visit) const;

  link link_;
};

}  // namespace redis

template <>
struct hearsay::name_of<redis::keyspace> {
  static std::string get() { return "redis_keyspace"; }
};
