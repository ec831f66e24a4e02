// SPDX-License-Identifier: BSL-1.0
//
// What a replica writes after a merge. docs/internals/documents.md has the model.
#include <variant>

#include <hearsay/document/detail/path_store.hpp>

#include "copies.hpp"
#include "defaults.hpp"
#include "number_lists.hpp"

namespace hearsay::detail {
namespace {

// The characters of a long string that has lost would become a part of a text. Nodes before version 0.4 would
// also show them in place of a later scalar.
void drop_lost_strings(const path_store& store, slot_number x, causal_context& removed) {
  const json_item* const winner = store.has_long_strings(x) ? store.scalar(x) : nullptr;
  if (winner == nullptr && !store.is_marked(x, json_kind::text)) return;
  store[x].items.for_each([&](dot which, const json_item& each) {
    if (&each == winner || each.announced() == 0) return;
    causal_context dots;
    dots.insert(which.by, {which.counter + 1, which.counter + each.announced()});
    if (is_intact(store[x].more->text, dots)) removed.merge(dots), removed.insert(which);
  });
}

// Version 0.4 does not remove the veils of a default that it edits.
void lift_veils(const path_store& store, const path_store::leaf& edit, causal_context& removed) {
  json_kind kind = std::holds_alternative<dot_text::leaf>(edit.inner) && !store.has_long_strings(edit.at)
                       ? json_kind::text
                   : std::holds_alternative<const tally*>(edit.inner) ? json_kind::counter
                                                                      : json_kind::absent;
  for (auto x = edit.at; x != no_slot && !holds_notes(store[x]); x = store[x].parent) {
    if (store[x].has_notes) {
      for_each_lifted_veil(store, x, kind, [&](dot veil) {
        if (has_note(store, x, note::veil, veil)) removed.insert(veil);
      });
    }
    kind = store[x].is_element ? json_kind::list : json_kind::map;
  }
}

}  // namespace

path_store::repair path_store::resolve(const causal_context& seen, const causal_context& arrived) const {
  repair made;
  const auto is_gone = [&](dot event) { return is_removed(*this, seen, event); };
  number_rescue numbers(*this, seen, is_gone, made);
  arrived.for_each_interval([&](replica_id by, interval within) {
    for_each(by, within, [&](interval run, const leaf& each) {
      const node& here = (*this)[each.at];
      if (!is_default({by, run.lo})) lift_veils(*this, each, made.context);
      if (!std::holds_alternative<const json_item*>(each.inner)) return true;
      if (here.is_element && here.birth.empty()) numbers.rescue(each.at);
      if (here.items.size() < 2) return true;
      if (here.more) drop_lost_strings(*this, each.at, made.context);
      veil_defaults(*this, seen, each.at, made);
      return true;
    });
  });
  return made;
}

}  // namespace hearsay::detail
