// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/crdt/dot.hpp>

/// The *places* by which lists, trees and documents order their elements. A place is a fraction between 0 and
/// 1 with digits of 64 bits. In memory it is a string, whose order is that of the fractions.
/// docs/internals/places.md has the model.
namespace hearsay::detail {

/// The most digits of a place.
inline constexpr std::size_t most_digits = 128;

std::vector<std::uint64_t> digits_of(std::string_view place);
std::string place_with(const std::vector<std::uint64_t>& digits);
/// Whether these are the digits of a place.
bool is_place(const std::vector<std::uint64_t>& digits) noexcept;

/// An element beside a new one, or the beginning or the end of the list.
struct neighbour {
  std::string_view place{};  ///< empty at the beginning and at the end
  dot inserted{};            ///< the event that has put it into the list
  dot placed{};              ///< the event that has written its place
};

/// The elements of one list.
struct siblings {
  std::size_t count;
  function_ref<neighbour(std::size_t position)> at;
  /// Whether this is one of the last few insertions of its writer; see `is_recent`.
  function_ref<bool(dot inserted)> is_recent;
};

/// Whether the writer of an event has inserted fewer than three elements since. `element_of(leaf)` returns
/// the id of the element to which a leaf of the store belongs.
bool is_recent(const auto& store, dot event, const auto& element_of) {
  std::size_t later = 0, leaves = 0;
  dot last = event;
  store.for_each(event.by, {event.counter, UINT64_MAX}, [&](interval, const auto& leaf) {
    if (const dot id = element_of(leaf); id.by == event.by && last < id) last = id, ++later;
    return later < 3 && ++leaves < 256;  // a wrong "yes" only makes later places longer
  });
  return later < 3;
}

/// A new place for an element that keeps its position.
struct shift {
  std::size_t position;
  std::string place;
};
/// Where an element goes. It is right only together with the shifts.
struct placement {
  std::string place;
  std::vector<shift> shifts{};  ///< usually none
};
/// Finds a place for the element `fresh` before the one at `position`, or at the end.
placement find_place(const siblings& all, std::size_t position, dot fresh);
/// The same at the end of a list that `fresh.by` is writing as a whole. `last` is empty for the first
/// element.
std::string place_after(std::string_view last, dot fresh);

/// Marks a place as the shift that `event` writes. A later write that copies the place is no shift.
std::string as_shift(std::string place, dot event);
/// Whether this is a result of `as_shift`.
bool is_shift(std::string_view place, dot event) noexcept;
/// What a move from this place adds to the rank of an element. A shift adds 1, and has to lose.
std::uint64_t move_rank(std::string_view place) noexcept;

/// Whether the writes of an element, which have a member `place`, are all shifts. The element was erased
/// then.
bool only_shifts(const auto& writes) noexcept {
  bool all = !writes.empty();
  writes.for_each([&](dot event, const auto& each) { all = all && is_shift(each.place, event); });
  return all;
}

/// Adds a shift to the writes of an element, in place of its earlier shifts. The other writes stay, so a
/// concurrent erase still removes the element. `seen` and `delta` are the context and the store of the delta.
template <class Writes, class Write>
void write_shift(Writes& writes, auto& context, replica_id by, Write made, auto& seen, Writes& delta) {
  const dot fresh{by, context.next(by)};
  made.place = as_shift(std::move(made.place), fresh);
  Writes next;
  writes.for_each([&](dot event, const Write& each) {
    is_shift(each.place, event) ? seen.insert(event) : void(next.insert(event, each));
  });
  next.insert(fresh, made);
  delta.insert(fresh, std::move(made));
  seen.insert(fresh);
  context.insert(fresh);
  writes = std::move(next);
}

}  // namespace hearsay::detail
