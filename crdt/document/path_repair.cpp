// SPDX-License-Identifier: BSL-1.0
//
// What a replica removes after a merge. docs/internals/documents.md has the rules.
#include <algorithm>
#include <variant>

#include <hearsay/document/detail/path_store.hpp>

#include "copies.hpp"

namespace hearsay::detail {
namespace {

using kinds = path_store::kinds;

// Adds the dots whose writers are of this derivation. Returns true if there are no others.
bool add_derived(const causal_context& dots, derivation of, causal_context& to) {
  bool all = true;
  dots.for_each_interval(
      [&](replica_id by, interval run) { derivation_of(by) == of ? to.insert(by, run) : void(all = false); });
  return all;
}

// Whether a writer that is no default has made a container of this kind here.
bool has_rival_base(const path_store& store, slot_number x, json_kind kind) {
  return std::ranges::any_of(store.markers_of(x, kind).bases,
                             [](dot each) { return derivation_of(each.by) != derivation::default_value; });
}

// Whether nobody has typed between these characters, or has erased any.
bool is_intact(const dot_text& text, const causal_context& characters) {
  bool intact = true;
  characters.for_each_interval([&](replica_id by, interval run) {
    const auto first = text.find({by, run.lo}), last = text.find({by, run.hi});
    intact = intact && first && last && first->second && last->second &&
             last->first - first->first == run.hi - run.lo;
  });
  return intact;
}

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

// Another writer has made the same kind of container, without knowing the default.
void drop_beside_rival(const path_store& store, slot_number x, json_kind kind, causal_context& removed) {
  causal_context dots;
  if (kind == json_kind::text && store[x].more) {
    store[x].more->text.for_each_dot([&](replica_id by, interval run) {
      if (derivation_of(by) == derivation::default_value) dots.insert(by, run);
    });
    if (!is_intact(store[x].more->text, dots)) return;
  }
  if (kind != json_kind::list)
    return void(add_derived(store.dots_of(x, kinds::only(kind)), derivation::default_value, removed));
  for (const dot each : store.markers_of(x, kind).bases) dots.insert(each);
  add_derived(dots, derivation::default_value, removed);
  for (auto each = store[x].first; each != no_slot; each = store[each].next) {
    if (!store[each].is_element || derivation_of(store[each].step().id().by) != derivation::default_value)
      continue;
    causal_context unedited;
    unedited.insert(store[each].step().id());
    if (store.last_move(each) == nullptr &&
        add_derived(store.dots_of(each, {}), derivation::default_value, unedited))
      removed.merge(unedited);
  }
}

void drop_default(const path_store& store, slot_number x, json_kind kind, causal_context& removed) {
  if (!store.markers_of(x, kind).claims.empty()) return;
  if (kind != json_kind::map && has_rival_base(store, x, kind))
    return drop_beside_rival(store, x, kind, removed);
  bool hides = false;
  store[x].items.for_each([&](dot which, const json_item& each) {
    const bool is_lower = each.what() == json_item::marker ? each.number() < static_cast<std::uint64_t>(kind)
                                                           : each.written() != timestamp();
    hides = hides || (is_lower && derivation_of(which.by) != derivation::default_value);
  });
  if (causal_context dots;
      hides && add_derived(store.dots_of(x, kinds::only(kind)), derivation::default_value, dots))
    removed.merge(dots);
}

}  // namespace

void path_store::resolve(dot event, const leaf& arrived, causal_context& removed) const {
  const slot_number x = arrived.at;
  drop_unclaimed(*this, event, arrived, removed);
  if (!std::holds_alternative<const json_item*>(arrived.inner) || (*this)[x].items.size() < 2) return;
  if ((*this)[x].more) drop_lost_strings(*this, x, removed);
  (*this)[x].items.for_each([&](dot which, const json_item& each) {
    if (each.what() == json_item::marker && derivation_of(which.by) == derivation::default_value)
      drop_default(*this, x, static_cast<json_kind>(each.number()), removed);
  });
}

}  // namespace hearsay::detail
