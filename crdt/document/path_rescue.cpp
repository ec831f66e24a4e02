// SPDX-License-Identifier: BSL-1.0
//
// Brings back what an erase takes from a concurrent `set`. docs/internals/documents.md has the rules.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <hearsay/document/detail/path_store.hpp>

#include "copies.hpp"

namespace hearsay::detail {
namespace {

using kinds = path_store::kinds;

// With more writers, a copy tells only of the dead dots of those that have content in it.
constexpr std::size_t few_writers = 16;

// With `names`, the leaves and the elements below the node `top` get new writers.
void copy_leaves(const path_store& from, const causal_context& dots, path_store& to,
                 const renaming* names = nullptr, slot_number top = 0) {
  dots.for_each_interval([&](replica_id by, interval within) {
    from.for_each(by, within, [&](interval run, path_store::leaf each) {
      each.names = names;
      return to.insert(names != nullptr ? (*names)(by) : by, run, each, top), true;
    });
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
    const slot_number other = delta_.find(state_, x);
    const path_store::markers theirs =
        other != no_slot ? delta_.markers_of(other, kind) : path_store::markers();
    const auto stays = [this](dot each) { return !removes(each); };
    const auto is_new = [this](dot each) { return !seen_.contains(each); };
    // With such a base, the container is intact, or it was replaced and not erased.
    const bool has_base =
        std::ranges::any_of(mine.bases, [&](dot each) { return !is_seal(each) && stays(each); }) ||
        std::ranges::any_of(theirs.bases, [&](dot each) { return !is_seal(each) && is_new(each); });
    // A replica that lacked this base has made a copy anyway. It removes the original elements, and with them
    // the edits that it has not seen.
    const bool is_copied = kind == json_kind::list && std::ranges::any_of(theirs.bases, [&](dot each) {
                             return is_seal(each) && is_new(each);
                           });
    if ((has_base && !is_copied) || is_erased_with_element(x)) return;
    if (std::ranges::any_of(mine.claims, stays) || std::ranges::any_of(theirs.claims, is_new)) {
      if (!std::ranges::all_of(mine.bases, stays)) copy(x, kind, mine);
    } else if (count_derived(seen_, derivation::rescue, false) != 0) {
      // The claim has only seemed to be concurrent with the erase, or somebody has erased it, too.
      drop(copies_at(state_, x, kind));
    }
  }

  void drop(const causal_context& copies) {
    if (copies.minus(delta_seen_).empty()) return;
    made_.context.merge(copies);
    add_dead_seals(state_, seen_, made_.context);
    keep_copied_sums(state_, copies, made_.store);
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

  void mark(slot_number x, json_kind kind, dot which) {
    const json_item marker(json_item::marker, static_cast<std::uint64_t>(kind));
    made_.store.put(made_.store.reach(state_, x), which.by, {which.counter, which.counter}, &marker);
    made_.context.insert(which);
  }

  // Replaces the lost bases with seals. Returns how often the content has to be renamed to get past all
  // copies that somebody has removed.
  std::uint64_t seal(slot_number x, json_kind kind, const path_store::markers& marked, std::uint64_t salt) {
    std::map<replica_id, std::uint64_t> lost;
    std::uint64_t steps = 1;
    for (dot base : marked.bases) {
      if (!removes(base)) continue;
      made_.context.insert(base);  // so that a replica which has more of the content answers, too
      if (!is_seal(base))
        base = {derived_writer(derivation::rescue, false, stable_hash(base, salt)), before_seals(state_, x)};
      const std::uint64_t last_seal = before_seals(base) + last_generation;
      lost[base.by] = std::max(lost[base.by], base.counter);
      const dot latest{base.by, std::clamp(std::max(seen_.max(base.by), delta_seen_.max(base.by)),
                                           base.counter, last_seal + 1)};
      const bool is_used = latest.counter <= last_seal && (seen_.contains(latest) || removes(latest));
      steps = std::max(steps, latest.counter - base.counter + (is_used ? 1 : 0));
    }
    for (const auto& [by, counter] : lost) {
      made_.context.insert(by, {before_seals({by, counter}) + 1, counter + steps});
      if (is_seal({by, counter + steps})) mark(x, kind, {by, counter + steps});
    }
    return steps;
  }

  void copy(slot_number x, json_kind kind, const path_store::markers& marked) {
    causal_context markers;
    for (const dot each : marked.bases) markers.insert(each);
    for (const dot each : marked.claims) {
      markers.insert(each);
      if (!removes(each)) mark(x, kind, each);  // whoever gets the copy can tell if its claims are gone
    }
    const causal_context content = state_.dots_of(x, kinds::only(kind)).minus(markers);
    const causal_context dots = dots_to_copy(x, kind, content), others = content.minus(dots);
    const renaming names{renaming::scope::rescue,
                         stable_hash(state_.hash_of(x), salt_ + static_cast<std::uint64_t>(kind))};
    path_store::repair last;
    copy_leaves(state_, dots, last.store, &names, x);
    add_renamed(seen_.minus(others), seen_.replicas() <= few_writers ? seen_ : content, names, last.context);
    erase(state_, x, kind, dots);
    for (std::uint64_t steps = seal(x, kind, marked, names.salt); steps > 1; --steps) {
      const path_store::repair skipped = std::exchange(last, {});
      const slot_number top = skipped.store.find(state_, x);
      copy_leaves(skipped.store, skipped.context, last.store, &names, top);
      add_renamed(skipped.context, skipped.context, names, last.context);
      erase(skipped.store, top, kind, skipped.context.minus(others));
    }
    made_.context.merge(last.context.minus(others));  // which can be earlier copies
    // A leaf that this replica has seen under its new name is an earlier copy. Only a sum can have grown
    // since.
    if (kind != json_kind::counter) return copy_leaves(last.store, last.context.minus(seen_), made_.store);
    if (const slot_number top = last.store.find(state_, x); top != no_slot)
      made_.store.put(made_.store.reach(state_, x), last.store[top].more->sums);
  }

  // Erases what has been copied. The sums of a counter stay, since their writers can continue them.
  void erase(const path_store& from, slot_number x, json_kind kind, const causal_context& dots) {
    if (kind != json_kind::counter) return made_.context.merge(dots);
    if (x == no_slot || !from[x].more || !from[x].more->sums.live()) return;
    dot_sums erased;
    dot_sums(from[x].more->sums).cancel(made_.context, erased);
    made_.store.put(made_.store.reach(from, x), erased);
  }

  const path_store& state_;
  const causal_context& seen_;
  const path_store& delta_;
  const causal_context& delta_seen_;
  std::uint64_t salt_;
  path_store::repair made_;
};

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

}  // namespace hearsay::detail
