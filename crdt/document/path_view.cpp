// SPDX-License-Identifier: BSL-1.0
#include "path_view.hpp"

#include <algorithm>
#include <bit>
#include <utility>
#include <vector>

#include "copies.hpp"
#include "defaults.hpp"
#include "notes.hpp"

namespace hearsay::detail {
namespace {

// Each change of a hidden map searches its keys.
constexpr std::size_t most_searched_keys = 256;

// Like `markers_of`, which may need memory: a claim has two markers with consecutive dots.
bool has_only_claims(const path_store& store, slot_number x, json_kind kind) noexcept {
  dot unpaired;
  bool any = false, has_base = false;
  for_each_marker(store, x, kind, [&](dot which) {
    const bool pairs = unpaired.counter != 0 && which == dot{unpaired.by, unpaired.counter + 1};
    has_base |= unpaired.counter != 0 && !pairs;
    unpaired = pairs ? dot() : which;
    any = true;
  });
  return any && !has_base && unpaired.counter == 0;
}

// Version 0.4 writes no marker when it fills a remnant again, as its undo does. That may be a whole record,
// unless it has only one key.
bool is_carried(const path_store& store, slot_number x) noexcept {
  const path_store::node& here = store[x];
  if (here.carriers == 0) return false;
  const bool is_collection = here.torn == 0 && !has_note(store, x, note::record);
  if (here.keys > 1 && is_collection) return true;
  if (here.keys > most_searched_keys) return false;
  for (auto each = here.first; each != no_slot; each = store[each].next) {
    if (store[each].carries && (has_older_scalar(store, each) ? here.keys > 1 : is_collection)) return true;
  }
  return false;
}

// A default loses against every other write, and so against the erase of its collection.
bool carries_collection(const path_store& store, slot_number x) noexcept {
  bool written = false;
  for_each_marker(store, x, json_kind::map, [&](dot which) { written |= !is_default(which); });
  return written || is_carried(store, x) || has_note(store, x, note::claim);
}

}  // namespace

bool is_void(const path_store& store, slot_number x, dot marker) noexcept {
  bool dismissed = false;
  for_each_note(store, x, note::dismissal,
                [&](dot, std::uint64_t tag) { dismissed |= tag == tag_of(marker); });
  return dismissed || is_hollow(store, x, marker);
}

footing footing_of(const path_store& store, slot_number x) noexcept {
  const path_store::node& here = store[x];
  std::optional<std::uint64_t> claimed;
  bool marked = false;
  for_each_marker(store, x, json_kind::map, [&](dot which) {
    if (has_condition(store, x, which)) {
      claimed = 0;
    } else if (!is_void(store, x, which)) {
      marked = true;
    }
  });
  if (marked || (x == 0 && here.keys != 0)) return footing::marked;
  if (!claimed) claimed = claimed_keys(store, x);
  if (claimed) {
    const auto left = least_note(store, x, note::allowance);
    if (left == 0U || (here.torn == 0 && here.keys >= std::min(*claimed, left.value_or(*claimed))))
      return footing::claimed;
  }
  if (is_carried(store, x)) return footing::carried;
  const bool shows = here.keys != 0 && ((!claimed && !store.is_strict()) || has_note(store, x, note::exempt));
  return shows ? footing::remnant : footing::none;
}

void for_each_remnant(const path_store& store, slot_number x, function_ref<void(slot_number)> f) {
  if (x == no_slot) return;
  if (store[x].keys != 0 && footing_of(store, x) <= footing::remnant) f(x);
  for (auto each = store[x].first; each != no_slot; each = store[each].next) for_each_remnant(store, each, f);
}

bool may_be_stored_remnant(const path_store& store, const causal_context& seen, slot_number x) {
  bool older = false, newer = false;
  for (std::vector<slot_number> left{x}; !left.empty();) {
    const slot_number at = left.back();
    left.pop_back();
    if (const json_item* const own = store.scalar(at); own != nullptr && own->written() != timestamp())
      (has_older_scalar(store, at) ? older : newer) = true;
    store[at].items.for_each([&](dot which, const json_item&) {
      causal_context earlier;
      if (derivation_of(which.by) == derivation::none) earlier.insert(which.by, {1, which.counter});
      newer |= !seen.covers(earlier) || (is_seal(which) && store[at].items.size() == 1);
    });
    for (auto each = store[at].first; each != no_slot; each = store[each].next) left.push_back(each);
  }
  return older || !newer;
}

bool is_partial(const path_store& store, const causal_context& seen, slot_number x) {
  const path_store::node& here = store[x];
  if (here.is_element && here.birth.empty()) return !holds_notes(here) && !seen.contains(here.step().id());
  bool found = here.keys != 0 && footing_of(store, x) <= footing::remnant;
  for (auto each = here.first; each != no_slot && !found; each = store[each].next)
    found = is_partial(store, seen, each);
  return found;
}

json_kind path_store::kind_of(slot_number x) const noexcept {
  if (x == no_slot) return json_kind::absent;
  const node& here = (*this)[x];
  unsigned found = 0;
  const auto add = [&](json_kind kind) { found |= kinds::only(kind).bits; };
  here.items.for_each([&](dot, const json_item& each) {
    if (each.is_scalar()) add(json_kind::scalar);
    if (each.what() == json_item::marker) add(static_cast<json_kind>(each.number()));
  });
  if (here.has_notes || (here.keys != 0 && !kinds{found}.has(json_kind::map))) {
    found &= kinds::but(json_kind::map).bits;
    if (footing_of(*this, x) != footing::none) add(json_kind::map);
  }
  if (here.elements != 0) add(json_kind::list);
  // Tombstones and erased sums do not count. Otherwise a letter that is typed and taken back would revive a
  // text.
  if (here.more && here.more->text.size() != 0 && !has_long_strings(x)) add(json_kind::text);
  if (here.more && here.more->sums.live()) add(json_kind::counter);
  if (here.has_notes && !std::has_single_bit(found)) {
    if (const unsigned others = found & ~veiled_kinds(*this, x).bits; others != 0) found = others;
  }
  return found == 0 ? json_kind::absent : static_cast<json_kind>(std::bit_width(found) - 1);
}

// Corrects the flags of a node, and their counts in its parent. Returns true if one has changed.
bool path_store::review(slot_number x) noexcept {
  node& here = at(x);
  if (here.is_element) {
    const bool shown = !here.birth.empty() && !(here.has_notes && is_veiled(*this, x, here.step().id()));
    if (std::exchange(here.shown, shown) == shown) return false;
    shown ? link(x) : unlink(x);
    return true;
  }
  const json_kind kind = kind_of(x);
  bool changed = false;
  const auto count = [&](std::uint32_t node::*counter, bool was, bool is) {
    if (was != is && x != 0) is ? ++(at(here.parent).*counter) : --(at(here.parent).*counter);
    changed |= was != is;
    return is;
  };
  const bool is_map = kind == json_kind::map;
  here.shown = count(&node::keys, here.shown, kind != json_kind::absent);
  here.carries = count(&node::carriers, here.carries,
                       (is_map && carries_collection(*this, x)) || has_older_scalar(*this, x));
  // A node can carry its parent in two ways, which the flag does not tell apart.
  changed |= here.carries;
  here.is_torn =
      count(&node::torn, here.is_torn, !is_map && here.items.size() > 1 && has_only_claims(*this, x, kind));
  return changed;
}

void path_store::review_below(slot_number x) noexcept {
  for (auto each = at(x).first; each != no_slot; each = at(each).next) review_below(each), review(each);
}

}  // namespace hearsay::detail
