// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <unordered_set>
#include <vector>

/// Finds the elements of one array in another version of it.
namespace hearsay::detail {

/// Stands for an element that the other array lacks.
inline constexpr std::size_t unmatched = std::numeric_limits<std::size_t>::max();

/// A `stable_hash`. Unless it is `typed`, texts, counters and atoms count as their plain values.
std::uint64_t content_hash(const nlohmann::json& value, bool typed);
/// Whether two values are written alike, so that 1 is not 1.0.
bool is_same(const nlohmann::json& a, const nlohmann::json& b);
/// Whether both are maps with the key "id", and it differs.
bool have_other_ids(const nlohmann::json& a, const nlohmann::json& b);

/// Whether a record has a string or a container, and another one is not alike.
bool are_unlike(const nlohmann::json& a, const nlohmann::json& b);

/// For each element of `to`, its index in `from`. Unless `guess` is true, only equal ids and equal values
/// match. O(n) for n values.
std::vector<std::size_t> match(std::span<const nlohmann::json> from, std::span<const nlohmann::json> to,
                               bool guess = true);

/// The maps that a program has taken out of their list or map, perhaps to put them into another one.
class departures {
 public:
  departures() = default;
  /// Refers to both versions of the value, and compares them only if `has` is called.
  departures(const nlohmann::json* before, const nlohmann::json& after) : before_(before), after_(&after) {}

  /// Whether an equal map has departed. A similar one may be another record, whose counters say nothing.
  bool has(const nlohmann::json& map);

 private:
  void compare(const nlohmann::json& before, const nlohmann::json* after, std::size_t levels);

  const nlohmann::json* before_ = nullptr;  // null once it is compared
  const nlohmann::json* after_ = nullptr;
  std::unordered_set<std::uint64_t> hashes_;
};

/// Marks the longest ascending series of the indexes that are not `unmatched`. O(n log n).
std::vector<bool> longest_ascent(const std::vector<std::size_t>& indexes);

}  // namespace hearsay::detail
