// SPDX-License-Identifier: BSL-1.0
//
// How an assignment changes a list: in place, or by keeping, moving, inserting and erasing elements.
#include <algorithm>
#include <numeric>
#include <set>
#include <span>

#include "assignment.hpp"
#include "list_plan.hpp"
#include "matching.hpp"
#include "number_lists.hpp"
#include "values.hpp"

namespace hearsay::detail {
namespace {

using nlohmann::json;

std::span<const json> elements_in(const json& value) {
  return value.is_array() ? std::span(value.get_ref<const json::array_t&>()) : std::span<const json>();
}

// How many elements of a list without equal ones have another index in a second list.
std::size_t count_moved(const json& from, const json& to) {
  const std::vector<std::size_t> found = match(elements_in(from), elements_in(to), false);
  std::size_t moved = 0;
  for (std::size_t j = 0; j < found.size(); ++j) moved += found[j] != unmatched && found[j] != j ? 1 : 0;
  std::set<std::uint64_t> different;
  for (const json& each : moved != 0 ? elements_in(from) : std::span<const json>())
    different.insert(content_hash(each, false));
  return different.size() == from.size() ? moved : 0;
}

// Whether a list of numbers only gets another order, or moves on like a queue.
bool is_sorted_or_shifted(const json& from, const json& to) {
  if (to.size() < 3 || count_moved(from, to) < 2) return false;
  std::vector<std::size_t> found = match(elements_in(from), elements_in(to), false);
  return std::erase(found, unmatched) == 0 || std::ranges::is_sorted(found);
}

// Whether two equally long lists differ only in plain values, of which none has gone to another index.
bool changes_cells(const json& from, const json& to) {
  json::array_t gone, come;
  for (std::size_t i = 0; i < from.size(); ++i) {
    if (content_hash(from[i], false) == content_hash(to[i], false)) continue;
    if (from[i].is_structured() || to[i].is_structured()) return false;
    gone.push_back(from[i]), come.push_back(to[i]);
  }
  return std::ranges::all_of(match(gone, come, false), [](std::size_t each) { return each == unmatched; });
}

// Matches the equal elements at both ends by `equal(i, j)`, and only the others by their values, which
// `between(from, to)` returns.
std::vector<std::size_t> match_ends(std::size_t count, std::span<const json> to, const auto& equal,
                                    const auto& between) {
  std::size_t front = 0, back = 0;
  const std::size_t most = std::min(count, to.size());
  while (front < most && equal(front, front)) ++front;
  while (front + back < most && equal(count - 1 - back, to.size() - 1 - back)) ++back;
  std::vector<std::size_t> found(to.size(), unmatched);
  for (std::size_t j = 0; j < front; ++j) found[j] = j;
  for (std::size_t j = 1; j <= back; ++j) found[to.size() - j] = count - j;
  if (front + back == most) return found;
  const std::vector<std::size_t> middle =
      match(between(front, count - back), to.subspan(front, to.size() - back - front));
  for (std::size_t j = 0; j < middle.size(); ++j)
    found[front + j] = middle[j] == unmatched ? unmatched : front + middle[j];
  return found;
}

}  // namespace

void assignment::write_list(const target& to, const json* before, const json& value, bool again) {
  const std::vector<slot_number> now = elements_of(state_, to.old);
  for (auto each = state_[to.old].first; again && each != no_slot; each = state_[each].next) {
    // What others have written to an erased element. One whose birth has not arrived yet is hidden, too.
    if (state_[each].is_element && state_[each].birth.empty() &&
        draft_.state_context().contains(state_[each].step().id()))
      draft_.erase(each);
  }
  if (now.empty() && (before == nullptr || elements_in(*before).empty())) {
    if (!again && value.empty()) return;
    draft_.remove_markers(to.old);
    return first_.fill_empty(to, value);
  }
  if (again) claim(to, json_kind::list);
  if (!again && value.size() < std::max(now.size(), before != nullptr ? before->size() : 0)) draft_.keep(to);
  if (!write_in_place(to, now, before, value, again)) write_elements(to, now, before, value);
}

// A point, a colour, a list of flags or a row of a table keeps its elements. The numbers of a point get one
// timestamp, and each flag or cell counts.
bool assignment::write_in_place(const target& to, const std::vector<slot_number>& now, const json* before,
                                const json& value, bool again) {
  const auto all_between = [&](json_item::tag least, json_item::tag most) {
    return std::ranges::all_of(now, [&](slot_number x) {
      const json_item* const item = state_.kind_of(x) == json_kind::scalar ? state_.scalar(x) : nullptr;
      return item != nullptr && item->what() >= least && item->what() <= most;
    });
  };
  const bool was_list = before != nullptr && before->is_array();
  if (value.size() != now.size() || (was_list && before->size() != now.size())) return false;
  // Two new lists of one number each are joined, also if the other one has arrived meanwhile.
  const bool is_new = before != nullptr && !was_list;
  const bool numbers = is_list_of_numbers(value) && !(is_new && value.size() == 1) &&
                       all_between(json_item::integer, json_item::real);
  const auto is_row = [&] {
    if (numbers || !state_[to.old].is_element) return false;
    const json present = json_of(state_, to.old);
    return changes_cells(was_list ? *before : present, value) &&
           (!was_list || changes_cells(*before, present));
  };
  if ((std::ranges::all_of(value, &json::is_boolean) && all_between(json_item::no, json_item::yes)) ||
      is_row()) {
    for (std::size_t i = 0; i < now.size(); ++i)
      write(draft_.child(to, now[i], i), was_list ? &(*before)[i] : nullptr, value[i], false);
    return true;
  }
  if (!numbers) return false;
  const json present = json_of(state_, to.old);
  if (!again && is_same(present, value)) return true;
  const bool outdated = !again && was_list && !is_same(present, *before);
  if (is_sorted_or_shifted(was_list ? *before : present, value)) return false;
  if (outdated && count_moved(*before, present) != 0) return false;
  for (std::size_t i = 0; i < now.size(); ++i) {
    if (!outdated || !is_same((*before)[i], value[i])) replace(draft_.child(to, now[i], i), value[i]);
  }
  return true;
}

// The index in `now` of each value.
std::vector<std::size_t> assignment::find(const std::vector<slot_number>& now, const json& values) const {
  const std::span<const json> all = elements_in(values);
  const auto between = [&](std::size_t from, std::size_t to) {
    json::array_t read;
    for (; from < to; ++from) read.push_back(json_of(state_, now[from]));
    return read;
  };
  return match_ends(
      now.size(), all, [&](std::size_t i, std::size_t j) { return holds(now[i], all[j]); }, between);
}

void assignment::write_elements(const target& to, const std::vector<slot_number>& now, const json* before,
                                const json& value) {
  const std::span<const json> wanted = elements_in(value),
                              read = elements_in(before != nullptr ? *before : unseen());
  // For each element that the program wants, its index in what it has read. For each of those, its index now.
  std::vector<std::size_t> source, current(now.size());
  if (before == nullptr) {
    source = find(now, value);
    std::iota(current.begin(), current.end(), std::size_t{0});
  } else {
    source = match_ends(
        read.size(), wanted, [&](std::size_t i, std::size_t j) { return is_same(read[i], wanted[j]); },
        [&](std::size_t from, std::size_t end) { return read.subspan(from, end - from); });
    current = find(now, *before);
  }
  list_plan plan(now, current);
  const std::vector<std::size_t> twins =
      before != nullptr ? plan.find_twins(state_, source, wanted) : std::vector<std::size_t>();
  const std::vector<bool> in_order = longest_ascent(source);
  for (std::size_t j = 0; j < wanted.size(); ++j) {
    const bool was_read = source[j] != unmatched;
    const std::size_t at = was_read ? current[source[j]] : twins.empty() ? unmatched : twins[j];
    if (at == unmatched) {
      if (!was_read) plan.insert(wanted[j]);  // or else somebody has erased it
      continue;
    }
    in_order[j] || !was_read ? plan.pass(at) : plan.move(at);
    const target element = draft_.child(to, now[at], j);
    const json* const earlier = before == nullptr ? nullptr
                                : was_read        ? &read[source[j]]
                                                  : &origin_of(element, wanted[j]);
    // Both may have moved the same element here, so its counters and texts must not count twice.
    const bool outer = std::exchange(in_twin_, in_twin_ || !was_read);
    if (earlier != nullptr || !holds(now[at], wanted[j])) write(element, earlier, wanted[j], false);
    in_twin_ = outer;
  }
  plan.finish(draft_, to);
}

}  // namespace hearsay::detail
