// SPDX-License-Identifier: BSL-1.0
#include "defaults.hpp"

#include <algorithm>
#include <vector>

#include "copies.hpp"
#include "path_view.hpp"

namespace hearsay::detail {
namespace {

using kinds = path_store::kinds;

causal_context defaults_among(const causal_context& dots) {
  causal_context found;
  dots.for_each_interval([&](replica_id by, interval run) {
    if (is_default({by, run.lo})) found.insert(by, run);
  });
  return found;
}

// Whether a writer that is no default has made a container of this kind here. Two maps merge by key.
bool has_rival_base(const path_store& store, slot_number x, json_kind kind) {
  return kind != json_kind::map && !std::ranges::all_of(store.markers_of(x, kind).bases, is_default);
}

bool hides_other_write(const path_store& store, slot_number x, json_kind kind) {
  bool hides = false;
  store[x].items.for_each([&](dot which, const json_item& each) {
    const bool is_lower = each.what() == json_item::marker ? each.number() < static_cast<std::uint64_t>(kind)
                                                           : each.written() != timestamp();
    hides = hides || (is_lower && !is_default(which));
  });
  return hides;
}

causal_context characters_by(const path_store& store, slot_number x, replica_id by) {
  causal_context found;
  if (!store[x].more) return found;
  store[x].more->text.for_each(
      by, {1, UINT64_MAX}, [&](interval run, const dot_text::leaf&) { return found.insert(by, run), true; });
  return found;
}

void veil_default(const path_store& store, const causal_context& seen, slot_number x, dot marker,
                  json_kind kind, path_store::repair& to) {
  const auto veil = [&](slot_number at, dot event) {
    add_note(store, seen, at, note::veil, veil_of(event), to);
  };
  if (!std::ranges::all_of(store.markers_of(x, kind).claims, is_first_content)) return;
  if (!has_rival_base(store, x, kind)) {
    if (!seen.contains(veil_of(marker)) && hides_other_write(store, x, kind) &&
        is_untouched(store, x, kinds::only(kind)))
      veil(x, marker);
  } else if (kind == json_kind::counter) {  // what users add is in sums of their own
    causal_context kept;                    // so that the field stays if the other counter is erased
    kept.insert(marker);
    to.context.merge(defaults_among(store.dots_of(x, kinds::only(kind))).minus(kept));
  } else if (kind == json_kind::text) {
    const causal_context characters = characters_by(store, x, marker.by);
    if (characters.empty()) return void(to.context.insert(marker));
    if (is_intact(store[x].more->text, characters)) veil(x, marker);
  } else {
    bool is_empty = true;
    for (auto each = store[x].first; each != no_slot; each = store[each].next) {
      if (!store[each].is_element || store[each].step().id().by != marker.by) continue;
      is_empty = false;
      if (store[each].shown && store.last_move(each) == nullptr && is_untouched(store, each, {}))
        veil(each, store[each].step().id());
    }
    if (is_empty) to.context.insert(marker);
  }
}

}  // namespace

bool is_untouched(const path_store& store, slot_number x, kinds which) {
  const causal_context dots = store.dots_of(x, which);
  return dots == defaults_among(dots);
}

std::int64_t default_amount(const path_store& store, slot_number x) {
  if (!store[x].more) return 0;
  tally_totals found;
  store[x].more->sums.for_each([&](dot which, const tally& each) {
    if (is_default(which)) found.add(each);
  });
  return static_cast<std::int64_t>(found.value);
}

bool is_hollow(const path_store& store, slot_number x, dot marker) noexcept {
  bool hollow = false;
  for_each_note(store, x, note::need, [&](dot need, std::uint64_t field) {
    if (need.by != marker.by) return;
    bool met = false;
    for_each_note(store, x, note::witness, [&](dot, std::uint64_t each) { met |= each == field; });
    hollow |= !met;
  });
  return hollow;
}

kinds veiled_kinds(const path_store& store, slot_number x) noexcept {
  unsigned veiled = 0, others = 0;
  if (!store[x].has_notes) return {0};
  store[x].items.for_each([&](dot which, const json_item& each) {
    if (each.what() == json_item::marker)
      (is_veiled(store, x, which) ? veiled : others) |=
          kinds::only(static_cast<json_kind>(each.number())).bits;
  });
  return {veiled & ~others};
}

causal_context veiled_characters(const path_store& store, slot_number x) {
  causal_context found;
  if (!store[x].has_notes || !has_rival_base(store, x, json_kind::text)) return found;
  for_each_marker(store, x, json_kind::text, [&](dot which) {
    if (is_veiled(store, x, which)) found.merge(characters_by(store, x, which.by));
  });
  return found;
}

std::map<std::size_t, std::size_t> veiled_ranges(const path_store& store, slot_number x) {
  std::map<std::size_t, std::size_t> found;
  veiled_characters(store, x).for_each_interval([&](replica_id by, interval run) {
    const dot_text& all = store[x].more->text;
    all.for_each_piece(by, run, [&](const text_piece&, interval part) {
      if (const auto place = all.find({by, part.lo}); place && place->second)
        found[place->first] = static_cast<std::size_t>(part.hi - part.lo + 1);
      return true;
    });
  });
  return found;
}

shown_text::shown_text(const path_store& store, slot_number x) {
  if (!store[x].more) return;
  const auto veiled = veiled_ranges(store, x);
  if (veiled.empty()) {
    stored_ = &store[x].more->text;
    return;
  }
  copy_ = store[x].more->text;
  for (auto each = veiled.rbegin(); each != veiled.rend(); ++each) {
    causal_context context, seen;
    dot_text delta;
    copy_.replace(context, notes_id.by, each->first, each->second, {}, seen, delta);
  }
}

bool is_intact(const dot_text& text, const causal_context& characters) {
  bool intact = true;
  characters.for_each_interval([&](replica_id by, interval run) {
    const auto first = text.find({by, run.lo}), last = text.find({by, run.hi});
    intact = intact && first && last && first->second && last->second &&
             last->first - first->first == run.hi - run.lo;
  });
  return intact;
}

void veil_defaults(const path_store& store, const causal_context& seen, slot_number x,
                   path_store::repair& to) {
  store[x].items.for_each([&](dot which, const json_item& each) {
    if (each.what() == json_item::marker && is_default(which))
      veil_default(store, seen, x, which, static_cast<json_kind>(each.number()), to);
  });
}

void for_each_lifted_veil(const path_store& store, slot_number x, json_kind kind, function_ref<void(dot)> f) {
  if (store[x].is_element && is_default(store[x].step().id())) f(veil_of(store[x].step().id()));
  for_each_marker(store, x, kind, [&](dot which) {
    // Beside a veiled text, the edit is one of the other text.
    if (is_default(which) && !(is_veiled(store, x, which) && has_rival_base(store, x, kind)))
      f(veil_of(which));
  });
}

}  // namespace hearsay::detail
