// SPDX-License-Identifier: BSL-1.0
//
// What a replica writes in answer to a merge. docs/internals/documents.md has the rules.
#include <algorithm>
#include <set>
#include <utility>
#include <variant>

#include <hearsay/document/detail/path_store.hpp>

namespace hearsay::detail {
namespace {

using kinds = path_store::kinds;

// With more writers, a copy tells only of the dead dots of those that have content in it.
constexpr std::size_t few_writers = 16;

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

bool is_copy(replica_id by) { return by == derived_writer(derivation::rescue, false, by.value); }

// What rescues have brought back of a container.
void add_copies(const path_store& store, slot_number x, json_kind kind, causal_context& to) {
  store.dots_of(x, kinds::only(kind)).for_each_interval([&](replica_id by, interval run) {
    if (is_copy(by)) to.insert(by, run);
  });
}

class rescuer {
 public:
  rescuer(const path_store& state, const causal_context& seen, const path_store& delta,
          const causal_context& delta_seen, std::uint64_t salt)
      : state_(state), seen_(seen), delta_(delta), delta_seen_(delta_seen), salt_(salt) {}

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
    } else if (count_derived(seen_, derivation::rescue, false) != 0) {
      // The claim has only seemed to be concurrent with the erase, or somebody has erased it, too.
      causal_context copies;
      add_copies(state_, x, kind, copies);
      made_.context.merge(copies.minus(delta_seen_));
    }
  }

  // The elements that the delta leaves need no copy.
  causal_context dots_to_copy(slot_number x, json_kind kind, const causal_context& content) const {
    if (kind != json_kind::list) return content;
    causal_context dots;
    for (auto each = state_[x].first; each != no_slot; each = state_[each].next) {
      if (!state_[each].is_element || !state_[each].shown || !removes(state_[each].step().id())) continue;
      path_store none;
      state_.describe_removal(each, true, dots, none);
    }
    return dots;
  }

  void copy(slot_number x, json_kind kind, const path_store::markers& marked) {
    causal_context claims, bases, seen;
    for (const dot each : marked.claims) claims.insert(each);
    for (const dot each : marked.bases) bases.insert(each);
    const causal_context content = state_.dots_of(x, kinds::only(kind)).minus(claims).minus(bases);
    const causal_context dots = dots_to_copy(x, kind, content), others = content.minus(dots);
    const renaming names{renaming::scope::rescue,
                         stable_hash(state_.hash_of(x), salt_ + static_cast<std::uint64_t>(kind))};
    const auto insert = [&](const causal_context& which, const renaming* as) {
      which.for_each_interval([&](replica_id by, interval within) {
        state_.for_each(by, within, [&](interval run, path_store::leaf each) {
          each.names = as;
          return made_.store.insert(as != nullptr ? (*as)(by) : by, run, each, x), true;
        });
      });
    };
    insert(dots, &names);
    // Whoever gets the copy also gets the claims, and so can tell if they are gone.
    for (const dot each : marked.claims) {
      if (causal_context claim; !removes(each)) claim.insert(each), insert(claim, nullptr), seen.insert(each);
    }
    causal_context writers = seen_.replicas() <= few_writers ? seen_ : content;
    writers.merge(bases);
    add_renamed(seen_.minus(others), writers, names, seen);
    made_.context.merge(seen.minus(others));  // which can be earlier copies
    made_.context.merge(bases);               // so that a replica which has more of the content answers, too
    if (kind != json_kind::counter) return made_.context.merge(dots);
    causal_context erased;
    state_.describe_removal(x, kinds::only(kind), erased, made_.store);
    made_.context.merge(erased.minus(claims));
  }

  const path_store& state_;
  const causal_context& seen_;
  const path_store& delta_;
  const causal_context& delta_seen_;
  std::uint64_t salt_;
  path_store::repair made_;
};

// A copy can arrive after somebody has erased its claim.
void drop_unclaimed(const path_store& store, const path_store::leaf& arrived, causal_context& removed) {
  const bool is_birth = std::holds_alternative<path_store::birth>(arrived.inner);
  const slot_number x = is_birth ? store[arrived.at].parent : arrived.at;
  const json_kind kind = is_birth                                                ? json_kind::list
                         : std::holds_alternative<dot_text::leaf>(arrived.inner) ? json_kind::text
                                                                                 : json_kind::counter;
  if (store.is_marked(x, kind) || store.has_long_strings(x)) return;
  for (slot_number above = x; above != 0; above = store[above].parent) {
    if (store[above].is_element && is_copy(store[above].step().id().by)) return;  // a remnant within a copy
  }
  add_copies(store, x, kind, removed);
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
                                      const causal_context& delta_seen, std::uint64_t salt) const {
  return rescuer(*this, seen, delta, delta_seen, salt).answer();
}

void path_store::resolve(dot event, const leaf& arrived, causal_context& removed) const {
  const slot_number x = arrived.at;
  if (item_in(arrived) == nullptr && is_copy(event.by) && !removed.contains(event))
    drop_unclaimed(*this, arrived, removed);
  if (item_in(arrived) == nullptr || (*this)[x].items.size() < 2) return;
  if ((*this)[x].more) drop_lost_strings(*this, x, removed);
  (*this)[x].items.for_each([&](dot which, const json_item& each) {
    if (each.what() == json_item::marker && derivation_of(which.by) == derivation::default_value)
      drop_default(*this, x, static_cast<json_kind>(each.number()), removed);
  });
}

}  // namespace hearsay::detail
