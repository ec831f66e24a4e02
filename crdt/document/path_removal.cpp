// SPDX-License-Identifier: BSL-1.0
//
// Decides which dots an erase takes from a path_store, and which sums it leaves.
#include <utility>

#include <hearsay/document/detail/path_store.hpp>

#include "notes.hpp"

namespace hearsay::detail {

void path_store::describe_removal(slot_number x, bool element, causal_context& seen,
                                  path_store& delta) const {
  remove(x, {}, element, element, seen, delta);
}

void path_store::describe_removal(slot_number x, kinds which, causal_context& seen, path_store& delta) const {
  remove(x, which, false, false, seen, delta);
}

causal_context path_store::dots_of(slot_number x, kinds which) const {
  causal_context found;
  path_store none;
  remove(x, which, false, true, found, none);
  return found;
}

void path_store::remove(slot_number x, kinds which, bool with_place, bool with_sums, causal_context& seen,
                        path_store& delta) const {
  const node& here = (*this)[x];
  const auto take = [&](replica_id by, interval run) { seen.insert(by, run); };
  here.items.for_each([&](dot event, const json_item& each) {
    const bool is_marker = each.what() == json_item::marker;
    if (each.what() == json_item::move
            ? with_place
            : which.has(is_marker ? static_cast<json_kind>(each.number()) : json_kind::scalar))
      seen.insert(event);
  });
  if (with_place && !here.birth.empty()) seen.insert(here.step().id());
  if (here.more && which.has(has_long_strings(x) ? json_kind::scalar : json_kind::text))
    here.more->text.for_each_dot(take);
  const bool counts = here.more && which.has(json_kind::counter);
  if (counts && with_sums) here.more->sums.for_each_dot(take);
  if (counts && !with_sums && here.more->sums.live()) {
    dot_sums erased;
    dot_sums(here.more->sums).cancel(seen, erased);
    delta.put(delta.reach(*this, x), erased);
  }
  // The notes of the root concern the whole document. Veils and stand-ins stay while any kind does.
  if (here.has_notes && x != 0 && which.has(json_kind::map)) {
    (*this)[find(x, notes_step())].items.for_each([&](dot event, const json_item& each) {
      const bool lasts = each == note_item(note::veil) || is_note(each, note::stand_in);
      if (which.bits == kinds().bits || !lasts) seen.insert(event);
    });
  }
  if (!which.has(json_kind::list) && !which.has(json_kind::map)) return;
  for (auto child = here.first; child != no_slot; child = (*this)[child].next) {
    const bool is_element = (*this)[child].is_element;
    if (which.has(is_element ? json_kind::list : json_kind::map) && !holds_notes((*this)[child]))
      remove(child, {}, true, with_sums || is_element, seen, delta);
  }
}

void path_store::cancel(causal_context& seen, path_store& delta) {
  if (!body_) return;
  describe_removal(0, false, seen, delta);
  if (at(0).has_notes) describe_removal(find(0, notes_step()), true, seen, delta);
  path_store left = delta;
  // Sums that were erased before are not in the delta.
  for (auto x = root(); x != no_slot; x = body_->nodes.next_alive(x + 1)) {
    if (!at(x).more) continue;
    at(x).more->sums.for_each([&](dot which, const tally& each) {
      if (!seen.contains(which)) left.insert(which.by, {which.counter, which.counter}, {this, x, &each});
    });
  }
  *this = std::move(left);
}

}  // namespace hearsay::detail
