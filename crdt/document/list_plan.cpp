// SPDX-License-Identifier: BSL-1.0
#include "list_plan.hpp"

#include <algorithm>
#include <deque>
#include <string>
#include <utility>

#include "matching.hpp"
#include "values.hpp"

namespace hearsay::detail {

std::vector<slot_number> elements_of(const path_store& store, slot_number list) {
  std::vector<slot_number> all;
  all.reserve(store[list].elements);
  for (auto each = store[list].front; all.size() < store[list].elements; each = store.next_element(each))
    all.push_back(each);
  return all;
}

neighbour neighbour_at(const path_store& store, slot_number element) {
  neighbour found{store.place(element), store[element].step().id(), store[element].step().id()};
  store[element].items.for_each([&, last = store.last_move(element)](dot which, const json_item& each) {
    if (&each == last) found.placed = which;
  });
  return found;
}

list_plan::list_plan(const std::vector<slot_number>& now, const std::vector<std::size_t>& read)
    : now_(now), fates_(now.size(), fate::stays) {
  for (const std::size_t each : read) {
    if (each != unmatched) fates_[each] = fate::goes;
  }
}

std::vector<std::size_t> list_plan::find_twins(const path_store& store,
                                               const std::vector<std::size_t>& source,
                                               std::span<const nlohmann::json> wanted) const {
  std::vector<std::size_t> twins(wanted.size(), unmatched), unread, added;
  nlohmann::json::array_t theirs, mine;
  for (std::size_t j = 0; j < wanted.size(); ++j) {
    if (source[j] == unmatched && nests_within(wanted[j], most_steps)) added.push_back(j);
  }
  for (std::size_t i = 0; i < now_.size() && !added.empty(); ++i) {
    if (fates_[i] == fate::stays) unread.push_back(i), theirs.push_back(json_of(store, now_[i]));
  }
  if (unread.empty()) return twins;
  for (const std::size_t j : added) mine.push_back(wanted[j]);
  const std::vector<std::size_t> found = match(theirs, mine, false);
  for (std::size_t k = 0; k < added.size(); ++k)
    twins[added[k]] = found[k] == unmatched ? unmatched : unread[found[k]];
  return twins;
}

void list_plan::finish(draft& to, const draft::target& list) {
  struct element {
    dot id;
    neighbour seen;
    std::uint64_t moves = 0;  // that this change has made
  };
  // The list so far has the elements that are done, and then the other ones that stay.
  std::vector<element> done;
  std::deque<element> ahead;
  std::deque<std::string> places;
  for (std::size_t i = 0; i < now_.size(); ++i) {
    if (fates_[i] == fate::goes) to.erase(now_[i]);
    if (fates_[i] == fate::stays && !placed_.empty())
      ahead.push_back({to.state()[now_[i]].step().id(), neighbour_at(to.state(), now_[i])});
  }
  const auto element_at = [&](std::size_t i) -> element& {
    return i < done.size() ? done[i] : ahead[i - done.size()];
  };
  const auto at = [&](std::size_t i) { return element_at(i).seen; };
  const auto is_recent = [first = to.next_dot()](dot inserted) {
    return inserted.by == first.by && inserted >= first;
  };
  std::ranges::stable_sort(placed_, {}, &placed::gap);  // others may have moved the elements that stay
  std::size_t passed = 0;
  for (const placed& each : placed_) {
    for (; passed < each.gap; ++passed) {
      if (fates_[passed] == fate::stays) done.push_back(ahead.front()), ahead.pop_front();
    }
    placement found = find_place({done.size() + ahead.size(), at, is_recent}, done.size(), to.next_dot());
    for (shift& crowded : found.shifts) {
      element& other = element_at(crowded.position);
      other.seen.placed = to.next_dot();
      other.seen.place = places.emplace_back(std::move(crowded.place));
      to.move(to.child(list, path_step::of(other.id)), other.moves, places.back());
    }
    const dot event = to.next_dot();
    const std::string& place = places.emplace_back(std::move(found.place));
    const bool is_new = each.old == no_slot;
    is_new ? to.add_element(list, place, *each.value, done.size())
           : to.move(to.child(list, each.old), 1, place);
    done.push_back(
        {is_new ? event : to.state()[each.old].step().id(), {place, event, event}, is_new ? 0U : 1U});
  }
}

}  // namespace hearsay::detail
