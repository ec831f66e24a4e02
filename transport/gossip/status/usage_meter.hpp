// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/status.hpp>

namespace hearsay::gossip {

/// Finds the objects that are large, busy, or have shrunk.
///
/// Measuring an object means encoding it. No object is larger than the deltas that it has taken, so only
/// those that may be among the largest are measured, in small steps.
class usage_meter {
 public:
  static constexpr std::size_t step_bytes = std::size_t{64} * 1024;
  /// A measurement encodes about this much. The next one continues the objects that it has not finished.
  static constexpr std::size_t most_bytes = std::size_t{1} << 20;
  static constexpr std::size_t object_bytes = 64;       ///< what `size` adds for each object, beside its name
  static constexpr std::size_t most_candidates = 1024;  ///< of a measurement

  explicit usage_meter(object_table& objects) : objects_(objects) {}

  /// Counts the entries of the objects that have changed, if that is due.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const { return objects_.has_uncounted() ? next_count_ : instant::max(); }

  /// Begins a measurement. O(objects).
  void begin(instant now);
  /// Does a step of it. Returns false if it is over.
  bool measure(instant now);
  /// See `engine::size`.
  std::uint64_t size(instant now);
  /// See `engine::growth`.
  std::uint64_t growth(std::size_t name_bytes) const {
    return objects_.delta_bytes() + objects_.additions() * (object_bytes + name_bytes);
  }
  /// Sets the facts about objects. Members have all updates from before `shared_until`. O(objects).
  void report(engine_status& to, instant shared_until, instant now) const;

 private:
  struct progress {
    cursor at{};
    std::uint64_t bytes = 0;
  };
  struct loss {
    object_key object;
    std::uint64_t before, after;
    instant noticed;
  };

  bool measure_part(object_table::row& of, instant now);
  void note_size(std::uint64_t bytes);
  void note_count(const object_key& key, usage_record& of, std::uint64_t entries, instant now);

  object_table& objects_;
  instant next_count_{0};
  std::vector<loss> losses_;  // the latest first

  std::list<object_key> candidates_;
  std::map<object_key, progress> unfinished_;
  std::multiset<std::uint64_t> largest_;  // the sizes that are known
  std::size_t left_ = 0;                  // of `most_bytes`
};

}  // namespace hearsay::gossip
