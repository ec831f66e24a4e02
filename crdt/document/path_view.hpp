// SPDX-License-Identifier: BSL-1.0
//
// Which maps of a document show. This depends only on the leaves, and not on their order of arrival.
#pragma once

#include <cstdint>

#include <hearsay/document/detail/path_store.hpp>

namespace hearsay::detail {

/// Calls `f(dot)` for the markers of one kind at a node, in ascending order.
void for_each_marker(const path_store& store, slot_number x, json_kind kind, const auto& f) {
  store[x].items.for_each([&](dot which, const json_item& each) {
    if (each.what() == json_item::marker && static_cast<json_kind>(each.number()) == kind) f(which);
  });
}

/// Writers that keep records whole set the highest bit of the logical counter in their timestamps.
inline timestamp flagged(timestamp time) noexcept { return {time.value == 0 ? 0 : time.value | 0x8000}; }
/// Whether version 0.4 or an earlier one has written the scalar of a node.
inline bool has_older_scalar(const path_store& store, slot_number x) noexcept {
  const json_item* const own = store.scalar(x);
  return own != nullptr && own->written() != flagged(own->written());
}

/// Whether a note says that this marker of a map does not count.
bool is_void(const path_store& store, slot_number x, dot marker) noexcept;

/// Why a node is a map.
enum class footing : std::uint8_t {
  none,     ///< it is none, or only a part of a record
  remnant,  ///< it has keys, and the document is not strict, or it is exempt
  carried,  ///< it is a collection to which somebody has added a record, or version 0.4 has refilled it
  claimed,  ///< a `set` has outlived an erase, and all that it has written is there
  marked,
};

footing footing_of(const path_store& store, slot_number x) noexcept;

/// Calls `f(node)` for each node below `x` that has keys, but is at most a remnant. Parents come first.
void for_each_remnant(const path_store& store, slot_number x, function_ref<void(slot_number)> f);
/// False if a map has no older scalar, and is a piece of a record: it has newer scalars, a copy without its
/// claim, or a claim that a repair has brought ahead of the other writes of its replica.
bool may_be_stored_remnant(const path_store& store, const causal_context& seen, slot_number x);
/// Whether there is a remnant at or below a node, or the change of an element whose birth was never `seen`.
bool is_partial(const path_store& store, const causal_context& seen, slot_number x);

}  // namespace hearsay::detail
