// SPDX-License-Identifier: BSL-1.0
//
// A *note* says something about a node that its markers cannot say. It is an integer in an element of that
// node which is never born, so all versions keep it, and none shows it. docs/internals/documents.md has the
// model.
#pragma once

#include <cstdint>
#include <optional>

#include <hearsay/document/detail/path_store.hpp>

namespace hearsay::detail {

/// The lowest four bits of a note. The others have its number. These values are part of the format.
enum class note : std::uint8_t {
  strict,     ///< at the root: remnants are hidden
  erased,     ///< at the root: somebody has erased a map
  exempt,     ///< this remnant shows anyway
  claim,      ///< a `set` has written this map; see `claimed_keys`
  allowance,  ///< somebody has erased keys since, and so many are left. With 0, any claim holds
  condition,  ///< the marker with the dot before counts only as a claim
  record,     ///< the maps within this one are its fields
  veil,       ///< a default has given way; see `veil_of`
  damaged,    ///< this counter has lost a sum, so a copy would be wrong
  need,       ///< the marker of this default counts only beside a `witness` with the same number
  witness,    ///< this map was not erased since a default has written content into it
  dismissal,  ///< the marker with this `tag_of` does not count: the map was erased, perhaps before it arrived
  lost_base,  ///< the erase of these sums follows one that has taken the base of their counter
  stand_in,   ///< the marker with this `tag_of` was half of a claim, and is the base only while no other one
              ///< is
};

inline constexpr std::uint64_t note_sorts = 16;
inline constexpr dot notes_id{{0xde71'8000'0000'0000}, 1};

inline path_step notes_step() noexcept { return path_step::of(notes_id); }
inline bool holds_notes(const path_store::node& of) noexcept {
  return of.is_element && of.step() == notes_step();
}
inline json_item note_item(note sort, std::uint64_t number = 0) {
  return {json_item::integer, number * note_sorts + static_cast<std::uint64_t>(sort)};
}
inline bool is_note(const json_item& item, note sort) noexcept {
  return item.what() == json_item::integer && item.number() % note_sorts == static_cast<std::uint64_t>(sort);
}

/// Calls `f(dot, number)` for the notes of one sort at a node.
void for_each_note(const path_store& store, slot_number x, note sort,
                   function_ref<void(dot, std::uint64_t)> f);
/// The lowest of their numbers.
std::optional<std::uint64_t> least_note(const path_store& store, slot_number x, note sort) noexcept;
inline bool has_note(const path_store& store, slot_number x, note sort) noexcept {
  return x != no_slot && store[x].has_notes && least_note(store, x, sort).has_value();
}
/// Whether the note with this dot is alive.
bool has_note(const path_store& store, slot_number x, note sort, dot which) noexcept;
/// The lowest bits of a claim are the tag of the marker that its `set` has left, or 0.
inline constexpr unsigned tag_bits = 28;
inline std::uint64_t tag_of(dot marker) noexcept { return stable_hash(marker, 0) >> (64 - tag_bits) | 1; }
inline std::uint64_t tag_in(std::uint64_t claim) noexcept { return claim % (1U << tag_bits); }
/// The other bits count the keys that it has written. Returns the lowest count.
inline std::optional<std::uint64_t> claimed_keys(const path_store& store, slot_number x) noexcept {
  const auto least = least_note(store, x, note::claim);
  return least ? std::optional(*least >> tag_bits) : least;
}
inline bool has_condition(const path_store& store, slot_number x, dot marker) noexcept {
  return has_note(store, x, note::condition, {marker.by, marker.counter + 1});
}
bool is_stand_in(const path_store& store, slot_number x, dot marker) noexcept;
/// False if the path of a node is so long that one more step would exceed its limits.
bool has_room_for_notes(const path_store& store, slot_number x) noexcept;

/// Adds a note with a derived dot to a repair, unless that dot is `seen`.
void add_note(const path_store& store, const causal_context& seen, slot_number x, note sort, dot which,
              path_store::repair& to);
/// A dot for the note that all replicas write in answer to one event.
inline dot answer_to(dot event, std::uint64_t salt = 0) noexcept {
  return {derived_writer(derivation::first_content, true, stable_hash(event, salt)), 1};
}

}  // namespace hearsay::detail
