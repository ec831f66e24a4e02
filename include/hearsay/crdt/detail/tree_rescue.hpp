// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <iterator>
#include <set>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/causal_access.hpp>
#include <hearsay/crdt/detail/derived_writers.hpp>
#include <hearsay/crdt/detail/places.hpp>
#include <hearsay/crdt/detail/stores/tree_order.hpp>

namespace hearsay::detail {

/// The edge of an item that all its moves leave in place, so that a replica can tell when `empty_trash` has
/// destroyed the item.
dot oldest_edge(const auto& edges) {
  dot oldest;
  timestamp written;
  edges.for_each([&](dot which, const tree_edge& each) {
    if (oldest.counter == 0 || each.written < written) oldest = which, written = each.written;
  });
  return oldest;
}

/// See `is_anchor`.
bool has_anchor(const auto& edges) noexcept {
  bool found = false;
  edges.for_each([&](dot which, const tree_edge& each) { found = found || is_anchor(each, which); });
  return found;
}

/// Adds the seal with this dot to an answer, unless the state has seen it.
template <class Tree>
void add_seal(const Tree& state, dot item, dot seal, Tree& to) {
  if (state.context().contains(seal) || to.context().contains(seal)) return;
  Tree one, ignored;
  causal_access::context(one).insert(seal);
  causal_access::store(one).edit(item, causal_access::context(one), causal_access::store(ignored),
                                 [&](auto& at, auto& news) {
                                   at.first.insert(seal, seal_edge(seal));
                                   news.first.insert(seal, seal_edge(seal));
                                 });
  causal_access::join(to, one);
}

/// Finds the answer of a tree to a delta that destroys items; see `repairing`.
///
/// An item that still has an edge gets a copy of its content and of the destroyed items below it. That edge
/// may only seem to be concurrent, because its removal has not arrived yet. So the copies go with it.
template <class Tree>
class tree_rescue {
 public:
  tree_rescue(const Tree& state, const Tree& delta) : state_(state), delta_(delta) {}

  /// The items of which the delta removes a leaf that `matches`.
  std::set<dot> touched(const auto& matches) const {
    std::set<dot> items;
    delta_.context().for_each_interval([&](replica_id by, interval within) {
      store(state_).for_each(by, within, [&](interval run, const auto& leaf) {
        if (matches(leaf) && removes({by, run.lo})) items.insert(leaf.at->key);
        return true;
      });
    });
    return items;
  }

  /// The items of the state for whose content the delta has the result of a rescue.
  std::set<dot> with_inner_copies() const {
    std::set<dot> items;
    delta_.context().for_each_interval([&](replica_id by, interval within) {
      if (by != derived_writer(derivation::rescue, false, by.value)) return;
      store(delta_).for_each(by, within, [&](interval, const auto& leaf) {
        if (store(state_).find(leaf.at->key) != no_slot) items.insert(leaf.at->key);
        return true;
      });
    });
    return items;
  }

  /// Returns the items that the delta destroys.
  std::set<dot> answer(Tree& to) {
    const std::set<dot> items = touched([](const auto& leaf) { return leaf.inner.index() == 0; });
    for (const dot item : items) {
      const fate its = fate_of(item);
      if (!its.destroyed || !its.keeps_edge || !has_anchor(cell(item).first) || !loses_content(item))
        continue;
      for_each_below(item, [&](dot each) {
        const fate own = fate_of(each);
        return (each == item || (own.destroyed && !own.keeps_edge)) && (copy(each, each != item, to), true);
      });
    }
    const bool has_copies = count_derived(state_.context(), derivation::rescue, true) != 0;
    for (const dot item : items) {
      if (const fate its = fate_of(item); its.keeps_edge || !(its.destroyed || seal_of(item) != dot()))
        continue;
      if (has_copies) for_each_below(item, [&](dot each) { return drop_copies(each, to); });
      done_.insert(item);
    }
    return done_;
  }

 private:
  struct fate {
    bool destroyed = false;
    bool keeps_edge = false;
  };

  static const auto& store(const Tree& of) { return causal_access::store(of); }
  const auto& cell(dot item) const { return store(state_)[store(state_).find(item)].cell; }
  static bool is_copy(replica_id by) { return derivation_of(by) == derivation::rescue; }

  bool removes(dot event) const {
    return delta_.context().contains(event) &&
           store(delta_).for_each(event.by, {event.counter, event.counter},
                                  [](interval, const auto&) { return false; });
  }

  // The seal of an item, or the dot 0.
  dot seal_of(dot item) const {
    dot found;
    cell(item).first.for_each([&](dot which, const tree_edge& each) {
      if (is_seal(each, which)) found = which;
    });
    return found;
  }

  fate fate_of(dot item) const {
    fate found{removes(oldest_edge(cell(item).first))};
    cell(item).first.for_each([&](dot which, const tree_edge& each) {
      found.keeps_edge = found.keeps_edge || (!removes(which) && !is_shift(each.place, which));
    });
    bool brings_edge = false;
    if (const slot_number theirs = store(delta_).find(item); theirs != no_slot) {
      store(delta_)[theirs].cell.first.for_each([&](dot which, const tree_edge&) {
        brings_edge = brings_edge || !(is_copy(which.by) || state_.context().contains(which));
      });
    }
    // The move of an older node replaces all edges, too, but it leaves the content.
    if (brings_edge) return {found.destroyed && loses_first_content(item), true};
    return found;
  }

  bool loses_first_content(dot item) const {
    bool any = false, all = true;
    causal_access::store(cell(item).second).for_each_dot([&](replica_id by, interval run) {
      if (by == item.by) any = true, all = all && removes({by, run.lo});
    });
    return any && all;
  }

  // False for such a move whose edge a later one has already replaced here.
  bool loses_content(dot item) const {
    const auto& content = causal_access::store(cell(item).second);
    bool loses = content.empty() || store(delta_).find(item) == no_slot;
    content.for_each_dot([&](replica_id by, interval run) { loses = loses || removes({by, run.lo}); });
    return loses;
  }

  // Leaves out what is below an item for which `take` returns false.
  void for_each_below(dot top, const auto& take) {
    for (std::vector<dot> left{top}; !left.empty();) {
      const dot item = left.back();
      left.pop_back();
      if (done_.contains(item) || !take(item)) continue;
      done_.insert(item);
      std::ranges::copy(state_.children(item), std::back_inserter(left));
    }
  }

  void copy(dot item, bool with_edges, Tree& to) const {
    causal_context dots;
    const dot seal = seal_of(item);
    const auto add = [&](replica_id by, interval run) {
      if (by != seal.by) dots.insert(by, run);
    };
    with_edges ? cell(item).for_each_dot(add) : causal_access::store(cell(item).second).for_each_dot(add);
    const renaming names{renaming::scope::nested_rescue, stable_hash(item)};
    copy_renamed(store(state_), dots, names, causal_access::store(to));
    add_renamed(state_.context(), dots, names, causal_access::context(to));
    dots.insert(oldest_edge(cell(item).first));  // so that a replica which has more of the item answers, too
    causal_access::context(to).merge(dots);
    add_seal(state_, item, next_seal(item, seal), to);
  }

  // Returns false if somebody has put the item where it is.
  bool drop_copies(dot item, Tree& to) const {
    bool stays = false;
    cell(item).first.for_each(
        [&](dot which, const tree_edge&) { stays = stays || !(is_copy(which.by) || removes(which)); });
    if (stays) return false;
    cell(item).for_each_dot([&](replica_id by, interval run) {
      if (is_copy(by) && !removes({by, run.lo})) causal_access::context(to).insert(by, run);
    });
    return true;
  }

  const Tree& state_;
  const Tree& delta_;
  std::set<dot> done_;
};

}  // namespace hearsay::detail
