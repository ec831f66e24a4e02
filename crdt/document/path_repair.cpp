// SPDX-License-Identifier: BSL-1.0
//
// What a replica writes in answer to a merge. docs/internals/documents.md has the rules.
#include <algorithm>
#include <set>
#include <utility>

#include <hearsay/document/detail/path_store.hpp>

namespace hearsay::detail {
namespace {

using kinds = path_store::kinds;

const json_item* item_in(const path_store::leaf& leaf) {
  const auto* const item = std::get_if<const json_item*>(&leaf.inner);
  return item != nullptr ? *item : nullptr;
}

// The kind of a marker whose content a `set` can keep, or else `absent`.
json_kind kept_kind(const path_store::leaf& leaf) {
  const json_item* const item = item_in(leaf);
  const auto kind = item != nullptr && item->what() == json_item::marker
                        ? static_cast<json_kind>(item->number())
                        : json_kind::absent;
  return kind == json_kind::map ? json_kind::absent : kind;
}

// Adds the dots whose writers are of this derivation. Returns true if there are no others.
bool add_derived(const causal_context& dots, derivation of, causal_context& to) {
  bool all = true;
  dots.for_each_interval(
      [&](replica_id by, interval run) { derivation_of(by) == of ? to.insert(by, run) : void(all = false); });
  return all;
}

class rescuer {
 public:
  rescuer(const path_store& state, const causal_context& seen, const path_store& delta,
          const causal_context& delta_seen)
      : state_(state), seen_(seen), delta_(delta), delta_seen_(delta_seen) {}

  path_store::repair answer() {
    std::set<std::pair<slot_number, json_kind>> unmarked;
    delta_seen_.for_each_interval([&](replica_id by, interval within) {
      state_.for_each(by, within, [&](interval run, const path_store::leaf& each) {
        if (kept_kind(each) != json_kind::absent && removes({by, run.lo}))
          unmarked.emplace(each.at, kept_kind(each));
        return true;
      });
    });
    for (const auto& [x, kind] : unmarked) judge(x, kind);
    return std::move(made_);
  }

 private:
  bool removes(dot event) const {
    return delta_seen_.contains(event) &&
           delta_.for_each(event.by, {event.counter, event.counter},
                           [](interval, const path_store::leaf&) { return false; });
  }

  // The erase of an element wins against all that happens within it.
  bool is_erased_with_element(slot_number x) const {
    for (; x != 0; x = state_[x].parent) {
      if (state_[x].is_element && (!state_[x].shown || removes(state_[x].step().id()))) return true;
    }
    return false;
  }

  void judge(slot_number x, json_kind kind) {
    const path_store::markers mine = state_.markers_of(x, kind);
    const auto stays = [this](dot each) { return !removes(each); };
    if (std::ranges::any_of(mine.bases, stays) || is_erased_with_element(x)) return;
    const slot_number other = delta_.find(state_, x);
    const path_store::markers theirs =
        other != no_slot ? delta_.markers_of(other, kind) : path_store::markers();
    const auto is_new = [this](dot each) { return !seen_.contains(each); };
    if (std::ranges::any_of(theirs.bases, is_new)) return;  // the container was replaced, and not erased
    if (std::ranges::any_of(mine.claims, stays) || std::ranges::any_of(theirs.claims, is_new)) {
      if (!mine.bases.empty()) copy(x, kind, mine);
    } else if (count_derived(seen_, derivation::rescue, true) != 0) {
      // The claim has only seemed to be concurrent with the erase, or somebody has erased it, too.
      causal_context copies;
      add_derived(state_.dots_of(x, kinds::only(kind)), derivation::rescue, copies);
      made_.context.merge(copies.minus(delta_seen_));
    }
  }

  void copy(slot_number x, json_kind kind, const path_store::markers& marked) {
    causal_context claims, markers, gone;
    for (const dot each : marked.claims) claims.insert(each), markers.insert(each);
    for (const dot each : marked.bases) markers.insert(each);
    const causal_context dots = state_.dots_of(x, kinds::only(kind)).minus(markers);
    if (dots.empty() || !dots.intersection(made_.context).empty()) return;  // or a list around it has a copy
    const renaming names{renaming::scope::rescue, stable_hash(marked.bases.front())};
    dots.for_each_interval([&](replica_id by, interval within) {
      state_.for_each(by, within, [&](interval run, path_store::leaf each) {
        each.names = &names;
        return made_.store.insert(names(by), run, each, x), true;
      });
    });
    add_renamed(seen_, dots, names, made_.context);
    state_.describe_removal(x, kinds::only(kind), gone, made_.store);
    made_.context.merge(gone.minus(claims));
  }

  const path_store& state_;
  const causal_context& seen_;
  const path_store& delta_;
  const causal_context& delta_seen_;
  path_store::repair made_;
};

// Nodes before version 0.4 would show all long strings as one text, also in place of a later short one.
void drop_lost_strings(const path_store& store, slot_number x, causal_context& removed) {
  const json_item* const winner = store.scalar(x);
  store[x].items.for_each([&](dot which, const json_item& each) {
    if (&each != winner && each.announced() != 0)
      removed.insert(which.by, {which.counter, which.counter + each.announced()});
  });
}

// Whether a writer that is no default has made a container of this kind here.
bool has_rival_base(const path_store& store, slot_number x, json_kind kind) {
  return std::ranges::any_of(store.markers_of(x, kind).bases,
                             [](dot each) { return derivation_of(each.by) != derivation::default_value; });
}

// Whether nobody has typed between the characters of a default, or has erased any.
bool is_intact(const dot_text& text, const causal_context& characters) {
  bool intact = true;
  characters.for_each_interval([&](replica_id by, interval run) {
    const auto first = text.find({by, run.lo}), last = text.find({by, run.hi});
    intact = intact && first && last && last->second && last->first - first->first == run.hi - run.lo;
  });
  return intact;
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

bool path_store::may_need_rescue(const causal_context& removed) const {
  bool found = false;
  removed.for_each_interval([&](replica_id by, interval within) {
    found = found || !for_each(by, within, [](interval, const leaf& each) {
              return kept_kind(each) == json_kind::absent;
            });
  });
  return found;
}

path_store::repair path_store::rescue(const causal_context& seen, const path_store& delta,
                                      const causal_context& delta_seen) const {
  return rescuer(*this, seen, delta, delta_seen).answer();
}

void path_store::resolve(const leaf& arrived, causal_context& removed) const {
  const slot_number x = arrived.at;
  if (item_in(arrived) == nullptr || (*this)[x].items.size() < 2) return;
  if (has_long_strings(x)) drop_lost_strings(*this, x, removed);
  (*this)[x].items.for_each([&](dot which, const json_item& each) {
    if (each.what() == json_item::marker && derivation_of(which.by) == derivation::default_value)
      drop_default(*this, x, static_cast<json_kind>(each.number()), removed);
  });
}

}  // namespace hearsay::detail
