// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "draft.hpp"

/// Gives the elements of a list their places.
namespace hearsay::detail {

/// The elements of a list that show, in their order.
std::vector<slot_number> elements_of(const path_store& store, slot_number list);

/// An element as `find_place` sees it.
neighbour neighbour_at(const path_store& store, slot_number element);

/// Collects the elements that a program wants in a list, from the front to the back. Those that the program
/// has not read stay where they are. Indexes are those of the list as it is.
class list_plan {
 public:
  /// `now` are the elements, and `read` the indexes of those that the program knows. It can have `unmatched`.
  list_plan(const std::vector<slot_number>& now, const std::vector<std::size_t>& read);

  /// For each value whose `source` is `unmatched`, an element that the program has not read, and that has the
  /// same id or value.
  std::vector<std::size_t> find_twins(const path_store& store, const std::vector<std::size_t>& source,
                                      std::span<const nlohmann::json> wanted) const;

  /// The next element is one that stays in its place.
  void pass(std::size_t index) { fates_[index] = fate::stays, gap_ = index + 1; }
  /// The next element is one from another place.
  void move(std::size_t index) { fates_[index] = fate::moves, placed_.push_back({gap_, now_[index]}); }
  /// The next element is new.
  void insert(const nlohmann::json& value) { placed_.push_back({gap_, no_slot, &value}); }

  /// Writes the changes, and erases the other elements that the program has read. O(n).
  void finish(draft& to, const draft::target& list);

 private:
  enum class fate : std::uint8_t { stays, moves, goes };
  struct placed {
    std::size_t gap;  // the number of old elements before it
    slot_number old;
    const nlohmann::json* value = nullptr;  // of a new one
  };

  const std::vector<slot_number>& now_;
  std::vector<fate> fates_;
  std::vector<placed> placed_;
  std::size_t gap_ = 0;
};

}  // namespace hearsay::detail
