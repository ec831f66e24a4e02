// SPDX-License-Identifier: BSL-1.0
//
// Finds the characters that an undo has written in the place of erased ones.
#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include <hearsay/crdt/detail/stores/text_tree.hpp>

namespace hearsay::detail {
namespace {

// Pieces. Without a limit, each anchor whose copy is erased again would search the whole text.
constexpr int most_between_copies = 16;

}  // namespace

std::vector<std::pair<replica_id, interval>> text_tree::with_copies(replica_id by, interval counters) const {
  std::vector<std::pair<replica_id, interval>> all{{by, counters}};
  std::set<slot_number> used;  // a wrong program can write marks in a circle
  for (std::size_t i = 0; i != all.size(); ++i) {
    const auto writer = all[i].first;
    const auto dots = all[i].second;
    const auto is_before = [&](slot_number s, weightless) {
      return pieces_[s].first <= dot{writer, dots.lo};
    };
    auto x = by_dot_.last(is_before).first;
    // Others may have typed between tombstones that were restored together. The mark is at the first one.
    // If that copy is erased, another person's copy can begin a little earlier, but hardly far away.
    std::optional<int> pieces_left;
    const auto is_found = [&] {
      if (pieces_left && --*pieces_left == 0) return true;
      for (auto mark = pieces_[x].children[0]; mark != no_slot; mark = pieces_[mark].sibling) {
        const auto copy = copy_of(mark);
        const auto same = copy.lo + (dots.lo - pieces_[x].first.counter);
        const auto there = same <= copy.hi ? find({pieces_[mark].first.by, same}) : no_slot;
        if (there != no_slot && pieces_[there].is_text()) return true;
        if (there != no_slot && !pieces_left) pieces_left = most_between_copies;
      }
      return false;
    };
    while (x != 0 && !pieces_[x].is_text() && pieces_[x].first.by == writer && !is_found()) {
      const auto previous = by_dot_.previous(x);
      const dot before{writer, pieces_[previous].last()};
      if (pieces_[previous].is_text() || pieces_[x].link(pieces_[x].first.counter) != text_link{before, true})
        break;
      x = previous;
    }
    for (; x != no_slot && pieces_[x].first <= dot{writer, dots.hi}; x = by_dot_.next(x)) {
      const auto& piece = pieces_[x];
      if (piece.is_text() || piece.first.by != writer) continue;
      for (auto mark = piece.children[0]; mark != no_slot; mark = pieces_[mark].sibling) {
        const auto copy = copy_of(mark);
        const auto first = piece.first.counter;
        const interval lost{std::max(dots.lo, first), std::min(dots.hi, first + (copy.hi - copy.lo))};
        if (copy.hi < copy.lo || lost.hi < lost.lo || !used.insert(mark).second) continue;
        all.push_back({pieces_[mark].first.by, {copy.lo + (lost.lo - first), copy.lo + (lost.hi - first)}});
      }
    }
  }
  return all;
}

// The counters of the characters that belong to the third mark, or an empty interval if it is none. They are
// before the other two; see dot_text::restore.
interval text_tree::copy_of(slot_number mark) const {
  constexpr interval none{1, 0};
  const auto [by, counter] = pieces_[mark].first;
  if (pieces_[mark].is_text() || pieces_[mark].right || counter < 4) return none;
  const dot last{by, counter - 3};
  const auto second = find({by, counter - 1}), first = find({by, counter - 2});
  if (first == no_slot || pieces_[first].is_text() || pieces_[first].first.counter != counter - 2)
    return none;
  if (second == no_slot || pieces_[second].is_text() ||
      pieces_[second].link(counter - 1) != text_link{last, true})
    return none;
  const auto copy = pieces_[first].sibling;
  if (copy == no_slot || pieces_[copy].first.by != by) return none;
  for (auto x = copy; pieces_[x].last() < last.counter;) {
    const dot before{by, pieces_[x].last()};
    x = by_dot_.next(x);
    const auto& piece = pieces_[x];
    if (piece.first != dot{by, before.counter + 1} ||
        piece.link(piece.first.counter) != text_link{before, true})
      return none;
  }
  return {pieces_[copy].first.counter, last.counter};
}

}  // namespace hearsay::detail
