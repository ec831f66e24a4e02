// SPDX-License-Identifier: BSL-1.0
//
// Brings back what an erase takes from a concurrent `set`. docs/internals/documents.md has the model.
#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include <hearsay/document/detail/path_store.hpp>

#include "copies.hpp"
#include "defaults.hpp"
#include "number_lists.hpp"
#include "path_view.hpp"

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

// The content of derived writers usually arrives in another piece of a state than its record.
bool has_own_writer(const causal_context& dots) {
  bool found = false;
  dots.for_each_replica([&](replica_id by) { found |= derivation_of(by) == derivation::none; });
  return found;
}

// The names that so many copies give to some dots.
causal_context later_names(causal_context dots, const renaming& names, std::uint64_t renamings) {
  causal_context all;
  for (; renamings > 0; --renamings) {
    const causal_context last = std::exchange(dots, {});
    add_renamed(last, last, names, dots);
    all.merge(dots);
  }
  return all;
}

// The same for the sums of a counter. A writer can continue a sum after its copy, and the two then have
// different parts of it.
causal_context later_sums(const path_store::node& counter, const renaming& names, std::uint64_t renamings) {
  std::map<dot, tally> sums;
  if (counter.more)
    counter.more->sums.for_each([&](dot which, const tally& each) { sums.emplace(which, each); });
  causal_context all;
  for (const auto& [first, sum] : sums) {
    if (renamings > 1 && sum.erased()) all.insert(first);
    dot later = first;
    for (std::uint64_t left = renamings; left > 0 && !sum.erased(); --left) {
      const auto found = sums.find(later = names(later));
      if (found != sums.end() && (found->second.up > sum.erased_up || found->second.down > sum.erased_down))
        all.insert(later);
    }
  }
  return all;
}

using containers = std::set<std::pair<slot_number, json_kind>>;

// The containers to which a delta brings first content that the state has erased before. The replica
// copies it out of the arriving delta. Later edits reach that copy when their writer learns of the erase.
containers dead_on_arrival(const path_store& state, const causal_context& seen, const path_store& delta,
                           const causal_context& delta_seen) {
  containers found;
  delta_seen.for_each_interval([&](replica_id by, interval within) {
    if (!is_first_content({by, within.lo}) || seen.max(by) < within.lo) return;
    delta.for_each(by, within, [&](interval run, const path_store::leaf& each) {
      if (kept_kind(each) != json_kind::absent && is_removed(state, seen, {by, run.lo}))
        found.emplace(each.at, kept_kind(each));
      return true;
    });
  });
  return found;
}

// A repair can overtake the erase that has made its document strict, and a disk that is behind saves it
// first. Its copies would then show as a record without the other fields.
void repeat_strict_note(const path_store& from, path_store::repair& to) {
  dot last;
  for_each_note(from, from.root(), note::strict, [&](dot which, std::uint64_t) { last = which; });
  if (last != dot()) add_note(from, {}, 0, note::strict, last, to);
}

class rescuer {
 public:
  rescuer(const path_store& state, const causal_context& seen, const path_store& delta,
          const causal_context& delta_seen, std::uint64_t salt)
      : state_(state), seen_(seen), delta_(delta), delta_seen_(delta_seen), salt_(salt) {}

  path_store::repair answer() {
    containers unmarked;
    const auto is_gone = [this](dot event) { return removes(event) || is_removed(state_, seen_, event); };
    number_rescue numbers(state_, seen_, is_gone, made_);
    delta_seen_.for_each_interval([&](replica_id by, interval within) {
      state_.for_each(by, within, [&](interval run, const path_store::leaf& each) {
        if (kept_kind(each) != json_kind::absent && removes({by, run.lo}))
          unmarked.emplace(each.at, kept_kind(each));
        if (std::holds_alternative<path_store::birth>(each.inner)) numbers.rescue(each.at);
        if (!is_live_sum(each)) return true;
        const bool follows_erase = removes({by, run.lo}) || announces_erase(each.at, by);
        if (follows_erase && assume_erased(each.at)) unmarked.emplace(each.at, json_kind::counter);
        if (follows_erase || erases_copy(each.at, {by, run.lo})) note_damage(each.at);
        return true;
      });
    });
    for (const auto& [x, kind] : unmarked) judge(x, kind);
    for (const auto& [x, kind] : copied_containers(delta_, delta_seen_)) judge_copy(x, kind);
    if (!state_.is_strict() && !state_.empty()) {
      for_each_note(delta_, delta_.root(), delta_.is_strict() ? note::strict : note::erased,
                    [this](dot which, std::uint64_t) {
                      exempt_remnants(which);
                      if (!delta_.is_strict())
                        add_note(state_, seen_, 0, note::strict, answer_to(which, 1),
                                 made_);  // see `make_strict`
                    });
    }
    return std::move(made_);
  }

  // A later copy proves that somebody has erased the content which this replica still has. Returns its dots.
  causal_context overtaken() const {
    causal_context found;
    for (const auto& [other, kind] : copied_containers(delta_, delta_seen_)) {
      const slot_number x = state_.find(delta_, other);
      if (x == no_slot) continue;
      const path_store::markers mine = state_.markers_of(x, kind);
      const auto is_overtaken = [&, salt = names_for(x, kind).salt](dot base) {
        const dot seal = as_seal(x, base, salt);
        return !delta_seen_.contains(base) && delta_seen_.max(seal.by) > seal.counter;
      };
      if (mine.bases.empty() || !std::ranges::all_of(mine.bases, is_overtaken)) continue;
      causal_context claims;
      for (const dot each : mine.claims) claims.insert(each);
      for (const dot each : mine.bases) found.insert(each);
      if (kind == json_kind::list) found.merge(state_.dots_of(x, kinds::only(kind)).minus(claims));
    }
    return found;
  }

  // For a rescuer whose state is a delta, and the other way round: the writer may never learn of the erase.
  path_store::repair answer_for_writer(const containers& dead) {
    const auto is_new = [this](dot claim) { return is_first_content(claim) && !delta_seen_.contains(claim); };
    for (const auto& [x, kind] : dead) {
      if (std::ranges::any_of(state_.markers_of(x, kind).claims, is_new)) judge(x, kind);
    }
    return std::move(made_);
  }

  container_copy copy_for_undo(slot_number x, json_kind kind) {
    const std::uint64_t renamings = copy(x, kind, state_.markers_of(x, kind), false);
    return {std::move(made_), names_for(x, kind), renamings};
  }

 private:
  bool removes(dot event) const { return is_removed(delta_, delta_seen_, event) || assumed_.contains(event); }

  // Whether a `lost_base` note has overtaken the erase of a sum. A seal shows that an original has had its
  // erase.
  bool announces_erase(slot_number counter, replica_id writer) const {
    bool is_new = false;
    for_each_note(delta_, delta_.find(state_, counter), note::lost_base,
                  [&](dot which, std::uint64_t) { is_new |= !seen_.contains(which); });
    return is_new && (is_copy(writer) ||
                      std::ranges::none_of(state_.markers_of(counter, json_kind::counter).bases, is_seal));
  }

  // A delta with that note has overtaken the erase of the counter, which would come too late for a copy. So
  // has a sweep that takes a live sum, because it removes only erased ones. Among several bases, nothing
  // tells which of them that erase has seen. A sweep comes first if a process starts after an offline erase.
  bool assume_erased(slot_number counter) {
    const path_store::markers marked = state_.markers_of(counter, json_kind::counter);
    if (marked.claims.empty() || marked.bases.size() != 1) return false;
    return assumed_.insert(marked.bases.front()), true;
  }

  // The replica that makes the document strict may not know the remnants that are stored here.
  void exempt_remnants(dot strict) {
    for_each_remnant(state_, state_.root(), [&](slot_number x) {
      if (footing_of(state_, x) != footing::remnant || has_note(state_, x, note::exempt) ||
          is_erased_with_element(x))
        return;
      if (delta_.find(state_, x) == no_slot && may_be_stored_remnant(state_, seen_, x) &&
          has_own_writer(state_.dots_of(x, {})))
        add_note(state_, seen_, x, note::exempt, answer_to(strict, state_.hash_of(x)), made_);
    });
  }

  // Whether the delta erases a copy of this sum, which this replica has not seen.
  bool erases_copy(slot_number x, dot sum) const {
    const slot_number other = delta_.find(state_, x);
    if (other == no_slot || !delta_[other].more) return false;
    std::set<dot> unseen;
    delta_[other].more->sums.for_each([&](dot which, const tally& each) {
      if (is_copy(which.by) && each.erased() && !seen_.contains(which)) unseen.insert(which);
    });
    if (unseen.empty()) return false;
    const renaming names = names_for(x, json_kind::counter);
    for (std::uint64_t left = last_generation; left > 0; --left) {
      if (unseen.contains(sum = names(sum))) return true;
    }
    return false;
  }

  // A second erase can overtake the first one, and so can the removal of the erased sums.
  void note_damage(slot_number x) {
    const path_store::markers marked = state_.markers_of(x, json_kind::counter);
    if (!marked.claims.empty() && !marked.bases.empty() && !removes(marked.bases.front()))
      add_note(state_, seen_, x, note::damaged, answer_to(marked.claims.back()), made_);
  }

  // The erase of an element wins against all that happens within it.
  bool is_erased_with_element(slot_number x) const {
    for (; x != 0; x = state_[x].parent) {
      if (state_[x].is_element && (!state_[x].shown || removes(state_[x].step().id()))) return true;
    }
    return false;
  }

  void judge(slot_number x, json_kind kind) {
    path_store::markers mine = state_.markers_of(x, kind);
    const slot_number other = delta_.find(state_, x);
    const path_store::markers theirs =
        other != no_slot ? delta_.markers_of(other, kind) : path_store::markers();
    const auto stays = [this](dot each) { return !removes(each); };
    const auto is_new = [this](dot each) { return !seen_.contains(each); };
    // A seal that has come with the copy of an element around it is an ordinary base.
    const auto is_own_seal = [&](dot each) {
      return is_seal(each) && before_seals(each) == before_seals(state_, x);
    };
    // With such a base, the container is intact, or it was replaced and not erased.
    const bool has_base =
        std::ranges::any_of(mine.bases, [&](dot each) { return !is_own_seal(each) && stays(each); }) ||
        std::ranges::any_of(theirs.bases, [&](dot each) { return !is_own_seal(each) && is_new(each); });
    // A replica that lacked this base has made a copy anyway. It removes the original elements, and with them
    // the edits that it has not seen.
    const bool is_copied = kind == json_kind::list && std::ranges::any_of(theirs.bases, [&](dot each) {
                             return is_own_seal(each) && is_new(each);
                           });
    // For a writer that knows of no stand-in, it is still half of a claim, which its `set` replaces.
    const bool has_new_claim = std::ranges::any_of(theirs.claims, is_new);
    const bool is_set =
        has_new_claim && std::ranges::none_of(theirs.bases, is_new) &&
        std::ranges::all_of(mine.bases, [&](dot each) {
          return stays(each) || (is_stand_in(state_, x, each) && !is_stand_in(delta_, other, each));
        });
    if ((has_base && !is_copied) || is_set || is_erased_with_element(x)) return;
    // After such a `set`, only the end of its claim can show an erase.
    if (mine.bases.empty() && has_note(state_, x, note::stand_in)) {
      const auto ended = std::ranges::find_if_not(mine.claims, stays);
      if (ended != mine.claims.end()) mine.bases.push_back(*ended);
    }
    if (std::ranges::any_of(mine.claims, stays) || has_new_claim) {
      if (!std::ranges::all_of(mine.bases, stays) && !has_note(state_, x, note::damaged)) {
        copy(x, kind, mine, kind != json_kind::counter);
        repeat_claims(state_, x, x, kind), repeat_claims(delta_, other, x, kind);
        // If their erase came after this copy, it would seem to end the last claim; see `awaits_claim`.
        for (const dot each : mine.claims) {
          if (removes(each)) made_.context.insert(each);
        }
      }
    } else if (count_derived(seen_, derivation::rescue, false) != 0) {
      // The claim has only seemed to be concurrent with the erase, or somebody has erased it, too.
      drop(x, other, kind);
    }
  }

  // Removes a copy that arrives after the erase of its claim. That takes proof, a marker in the delta which
  // is gone here, because the pieces of a large state arrive one by one, and a claim may be in a later piece.
  void judge_copy(slot_number other, json_kind kind) {
    const slot_number x = state_.find(delta_, other);
    const auto is_gone = [this](dot each) { return removes(each) || is_removed(state_, seen_, each); };
    const auto holds = [&](const path_store::markers& all) {
      return !std::ranges::all_of(all.claims, is_gone) ||
             std::ranges::any_of(all.bases, [&](dot each) { return !is_seal(each) && !is_gone(each); });
    };
    const path_store::markers theirs = delta_.markers_of(other, kind);
    if (holds(theirs) || (x != no_slot && holds(state_.markers_of(x, kind)))) return;
    if (!theirs.claims.empty() || std::ranges::any_of(theirs.bases, is_gone)) drop(x, other, kind);
  }

  // Whether a copy has its seal, and nothing is known of its claim. That may be in an undo, or in a later
  // piece of a state. A copy that arrives together with the removal of some claims was made for another one.
  bool awaits_claim(slot_number x, slot_number other, json_kind kind) const {
    const auto stays = [this](dot each) { return !removes(each) && !is_removed(state_, seen_, each); };
    for (const auto& [store, at] : {std::pair(&delta_, other), std::pair(&state_, x)}) {
      if (at == no_slot) continue;
      const path_store::markers all = store->markers_of(at, kind);
      if (!all.claims.empty()) return false;
      if (std::ranges::any_of(all.bases, stays)) return true;
    }
    return false;
  }

  // Removes the copies that would stay after the merge. `other` is the same node in the delta.
  void drop(slot_number x, slot_number other, json_kind kind) {
    if (awaits_claim(x, other, kind)) return;
    const causal_context mine = copies_at(state_, x, kind), theirs = copies_at(delta_, other, kind);
    if (delta_seen_.covers(mine) && seen_.covers(theirs) && mine.intersection(theirs).empty() &&
        (kind != json_kind::counter || theirs.empty()))  // a sum can grow under its dot
      return;
    made_.context.merge(mine), made_.context.merge(theirs);
    add_dead_seals(state_, seen_, made_.context), add_dead_seals(delta_, delta_seen_, made_.context);
    keep_copied_sums(state_, mine, made_.store), keep_copied_sums(delta_, theirs, made_.store);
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

  // Whoever gets a copy can then tell if its claims are gone. Not so the claim of an undo or of first
  // content: somebody could erase it without having seen the marker of its record.
  void repeat_claims(const path_store& from, slot_number at, slot_number x, json_kind kind) {
    if (at == no_slot) return;
    for (const dot each : from.markers_of(at, kind).claims) {
      bool of_undo = false;
      for_each_note(from, from[at].parent, note::condition,
                    [&](dot which, std::uint64_t) { of_undo |= which.by == each.by; });
      if (!of_undo && !is_first_content(each) && !removes(each)) mark(x, kind, each);
    }
  }

  void mark(slot_number x, json_kind kind, dot which) {
    const json_item marker(json_item::marker, static_cast<std::uint64_t>(kind));
    made_.store.put(made_.store.reach(state_, x), which.by, {which.counter, which.counter}, &marker);
    made_.context.insert(which);
  }

  // An ordinary base counts as the generation 0 of its seals.
  dot as_seal(slot_number x, dot base, std::uint64_t salt) const {
    if (is_seal(base)) return base;
    return {derived_writer(derivation::rescue, false, stable_hash(base, salt)), before_seals(state_, x)};
  }

  // Replaces the lost bases with seals. Returns how often the content has to be renamed to get past all
  // copies that somebody has removed. Otherwise a replica that was offline would make a copy whose dots are
  // dead already.
  std::uint64_t seal(slot_number x, json_kind kind, const path_store::markers& marked, std::uint64_t salt) {
    std::map<replica_id, std::uint64_t> lost;
    std::uint64_t steps = 1;
    for (dot base : marked.bases) {
      if (!removes(base)) continue;
      made_.context.insert(base);  // so that a replica which has more of the content answers, too
      base = as_seal(x, base, salt);
      const std::uint64_t last_seal = before_seals(base) + last_generation;
      lost[base.by] = std::max(lost[base.by], base.counter);
      const dot latest{base.by, std::clamp(std::max(seen_.max(base.by), delta_seen_.max(base.by)),
                                           base.counter, last_seal + 1)};
      const bool is_used =
          latest.counter <= last_seal && (is_removed(state_, seen_, latest) || removes(latest));
      steps = std::max(steps, latest.counter - base.counter + (is_used ? 1 : 0));
    }
    for (const auto& [by, counter] : lost) {
      made_.context.insert(by, {before_seals({by, counter}) + 1, counter + steps});
      if (is_seal({by, counter + steps})) mark(x, kind, {by, counter + steps});
    }
    return steps;
  }

  renaming names_for(slot_number x, json_kind kind) const {
    return {renaming::scope::rescue,
            stable_hash(state_.hash_of(x), salt_ + static_cast<std::uint64_t>(kind))};
  }

  // The writers of the content, and those whose leaves a copy within it has replaced. Another replica may
  // still have these, and would bring them back beside that copy.
  causal_context writers_around(causal_context content) const {
    std::vector<renaming> inner;
    content.for_each_interval([&](replica_id by, interval run) {
      if (!is_seal({by, run.lo})) return;
      state_.for_each(by, run, [&](interval, const path_store::leaf& each) {
        return inner.push_back(names_for(each.at, kept_kind(each))), true;
      });
    });
    for (const renaming& names : inner) {
      seen_.for_each_replica([&](replica_id by) {
        if (seen_.max(names(by)) != 0) content.insert({by, 1});
      });
    }
    return content;
  }

  // All writers, except those of other first content. Its copy may be the one that another claim needs.
  causal_context writers_beside(const causal_context& content, const causal_context& markers) const {
    causal_context all = writers_around(content);
    seen_.for_each_replica([&](replica_id by) {
      if (!is_first_content({by, 1}) || markers.max(by) != 0) all.insert({by, 1});
    });
    return all;
  }

  // A document can have thousands of writers, and one erase can cause as many copies.
  causal_context seen_of(const causal_context& writers) const {
    causal_context all;
    writers.for_each_replica([&](replica_id by) {
      if (seen_.max(by) != 0) all.insert(by, {1, seen_.max(by)});
    });
    return all.intersection(seen_);
  }

  // Returns the result of `seal`.
  std::uint64_t copy(slot_number x, json_kind kind, const path_store::markers& marked, bool with_dead_dots) {
    causal_context markers = veiled_characters(state_, x);
    for_each_marker(state_, x, kind, [&](dot each) { markers.insert(each); });
    const causal_context content = state_.dots_of(x, kinds::only(kind)).minus(markers);
    const renaming names = names_for(x, kind);
    const std::uint64_t renamings = seal(x, kind, marked, names.salt);
    // Later copies, and their erases, can overtake this erase. Renaming them would double the content, or use
    // up the dots of its next copy.
    const causal_context ahead = kind == json_kind::counter ? later_sums(state_[x], names, renamings)
                                                            : later_names(content, names, renamings);
    const causal_context dots = dots_to_copy(x, kind, content).minus(ahead);
    const causal_context others = content.minus(dots);
    path_store::repair last;
    copy_leaves(state_, dots, last.store, &names, x);
    if (with_dead_dots) {
      const causal_context known = seen_.replicas() <= few_writers && renamings == 1
                                       ? seen_of(writers_beside(content, markers))
                                       : seen_of(writers_around(content));
      add_renamed(known.minus(others).minus(ahead), known, names, last.context);
    } else {
      add_renamed(dots, dots, names, last.context);
    }
    erase(state_, x, kind, dots);
    for (std::uint64_t steps = renamings; steps > 1; --steps) {
      const path_store::repair skipped = std::exchange(last, {});
      const slot_number top = skipped.store.find(state_, x);
      copy_leaves(skipped.store, skipped.context, last.store, &names, top);
      add_renamed(skipped.context, skipped.context, names, last.context);
      erase(skipped.store, top, kind, skipped.context.minus(others));
    }
    made_.context.merge(last.context.minus(others));  // which can be earlier copies
    // A leaf that this replica has seen under its new name is an earlier copy. Only a sum can have grown
    // since.
    if (kind != json_kind::counter) {
      copy_leaves(last.store, last.context.minus(seen_), made_.store);
    } else if (const slot_number top = last.store.find(state_, x); top != no_slot) {
      made_.store.put(made_.store.reach(state_, x), last.store[top].more->sums);
    }
    return renamings;
  }

  // Erases what has been copied. The sums of a counter stay, since their writers can continue them.
  void erase(const path_store& from, slot_number x, json_kind kind, const causal_context& dots) {
    if (kind != json_kind::counter) return made_.context.merge(dots);
    if (x == no_slot || !from[x].more || !from[x].more->sums.live()) return;
    dot_sums copied, erased;
    from[x].more->sums.for_each([&](dot which, const tally& each) {
      if (dots.contains(which)) copied.insert(which, each);
    });
    copied.cancel(made_.context, erased);
    if (!erased.empty()) made_.store.put(made_.store.reach(from, x), erased);
  }

  const path_store& state_;
  const causal_context& seen_;
  const path_store& delta_;
  const causal_context& delta_seen_;
  std::uint64_t salt_;
  causal_context assumed_;  // bases whose removal is still on its way
  path_store::repair made_;
};

}  // namespace

container_copy copy_erased(const path_store& erased, const causal_context& taken, slot_number x,
                           json_kind kind, const causal_context& seen) {
  const path_store none;
  return rescuer(erased, seen, none, taken, 0).copy_for_undo(x, kind);
}

bool path_store::may_need_rescue(const path_store& part, const causal_context& part_seen) const {
  bool found =
      ((part.is_strict() || has_note(part, part.root(), note::erased)) && !is_strict() && !empty()) ||
      count_derived(part_seen, derivation::rescue, false) != 0 ||
      (is_strict() &&
       count_derived(part_seen, derivation::first_content, true) != 0);  // see `first_claimant`
  part_seen.for_each_interval([&](replica_id by, interval within) {
    found = found || !for_each(by, within, [](interval, const leaf& each) {
              return kept_kind(each) == json_kind::absent && !is_live_sum(each);
            });
  });
  return found;
}

path_store::repair path_store::rescue(const causal_context& seen, const path_store& delta,
                                      const causal_context& delta_seen, std::uint64_t salt) const {
  causal_context erased = rescuer(*this, seen, delta, delta_seen, salt).overtaken();
  if (!erased.empty()) erased.merge(delta_seen);
  repair made = rescuer(*this, seen, delta, erased.empty() ? delta_seen : erased, salt).answer();
  const repair more = rescuer(delta, delta_seen, *this, seen, salt)
                          .answer_for_writer(dead_on_arrival(*this, seen, delta, delta_seen));
  copy_leaves(more.store, more.context.minus(made.context), made.store);
  made.context.merge(more.context);
  if (!made.store.empty()) repeat_strict_note(is_strict() ? *this : delta, made);
  return made;
}

}  // namespace hearsay::detail
