// SPDX-License-Identifier: BSL-1.0
#include "notes.hpp"

#include <algorithm>

namespace hearsay::detail {

void for_each_note(const path_store& store, slot_number x, note sort,
                   function_ref<void(dot, std::uint64_t)> f) {
  if (x == no_slot || !store[x].has_notes) return;
  store[store.find(x, notes_step())].items.for_each([&](dot which, const json_item& each) {
    if (is_note(each, sort)) f(which, each.number() / note_sorts);
  });
}

std::optional<std::uint64_t> least_note(const path_store& store, slot_number x, note sort) noexcept {
  std::optional<std::uint64_t> least;
  for_each_note(store, x, sort,
                [&](dot, std::uint64_t number) { least = std::min(least.value_or(number), number); });
  return least;
}

bool has_note(const path_store& store, slot_number x, note sort, dot which) noexcept {
  bool found = false;
  for_each_note(store, x, sort, [&](dot each, std::uint64_t) { found |= each == which; });
  return found;
}

bool is_stand_in(const path_store& store, slot_number x, dot marker) noexcept {
  bool found = false;
  for_each_note(store, x, note::stand_in, [&](dot, std::uint64_t tag) { found |= tag == tag_of(marker); });
  return found;
}

bool has_room_for_notes(const path_store& store, slot_number x) noexcept {
  std::size_t steps = 1, size = sizeof notes_id;
  for (; x != 0; x = store[x].parent) ++steps, size += store[x].name.size();
  return steps <= most_steps && size <= most_path_bytes;
}

void add_note(const path_store& store, const causal_context& seen, slot_number x, note sort, dot which,
              path_store::repair& to) {
  if (seen.contains(which) || to.context.contains(which) || !has_room_for_notes(store, x)) return;
  const json_item item = note_item(sort);
  to.store.put(to.store.reach(to.store.reach(store, x), notes_step()), which.by,
               {which.counter, which.counter}, &item);
  to.context.insert(which);
}

}  // namespace hearsay::detail
