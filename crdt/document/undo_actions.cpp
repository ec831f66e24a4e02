// SPDX-License-Identifier: BSL-1.0
#include "undo_actions.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include <hearsay/document/detail/transaction.hpp>

#include "crdt/text_positions.hpp"
#include "defaults.hpp"
#include "pictures.hpp"
#include "route.hpp"

namespace hearsay::detail::undoing {
namespace {

using nlohmann::json;
using sort = action::sort;

std::size_t bytes_of(const picture& of) {
  std::size_t sum = sizeof(of) + of.step.size() + of.runs.size() * sizeof(character_run);
  sum += of.value.is_string()       ? of.value.get_ref<const std::string&>().size()
         : of.value.is_structured() ? of.value.dump().size()
                                    : 0;
  for (const picture& each : of.children) sum += bytes_of(each);
  return sum;
}

void compare(const std::string& path, const picture& before, const picture& after, std::vector<action>& to);

void compare_maps(const std::string& path, const picture& before, const picture& after,
                  std::vector<action>& to) {
  std::map<std::string_view, std::pair<const picture*, const picture*>> both;
  const picture none;
  for (const picture& each : before.children) both[each.step] = {&each, &none};
  for (const picture& each : after.children)
    both.try_emplace(each.step, &none, &none).first->second.second = &each;
  for (const auto& [step, each] : both)
    compare(path + '/' + std::string(step), *each.first, *each.second, to);
}

// Actions are taken back in reverse, so that the elements return to their places from the first to the last.
void compare_lists(const std::string& path, const picture& before, const picture& after,
                   std::vector<action>& to) {
  std::map<std::string_view, const picture*> now;
  std::set<std::string_view> earlier;
  std::vector<std::string_view> old_order, new_order;  // of the elements that are in both
  for (const picture& each : after.children) now[each.step] = &each;
  for (const picture& each : before.children) {
    earlier.insert(each.step);
    if (now.contains(each.step)) old_order.push_back(each.step);
  }
  for (const picture& each : after.children) {
    if (earlier.contains(each.step)) new_order.push_back(each.step);
  }
  std::set<std::string_view> moved;
  if (old_order != new_order) {
    moved = {std::ranges::mismatch(old_order, new_order).in1,
             std::mismatch(old_order.rbegin(), old_order.rend(), new_order.rbegin()).first.base()};
  }
  for (std::size_t i = before.children.size(); i-- > 0;) {
    const picture& each = before.children[i];
    const auto found = now.find(each.step);
    if (found != now.end()) compare(path + '/' + each.step, each, *found->second, to);
    if (found != now.end() && !moved.contains(each.step)) continue;
    to.push_back({.is = found == now.end() ? sort::erased : sort::moved,
                  .path = path + '/' + each.step,
                  .before = found == now.end() ? each : picture(),
                  .follows = i == 0 ? "" : before.children[i - 1].step,
                  .index = i});
  }
  for (const picture& each : after.children) {
    if (!earlier.contains(each.step)) to.push_back({sort::inserted, path + '/' + each.step});
  }
}

void compare(const std::string& path, const picture& before, const picture& after, std::vector<action>& to) {
  if (before.kind == json_kind::absent && after.kind == json_kind::absent) return;
  if (after.kind == json_kind::absent) return to.push_back({sort::gone, path, before});
  if (before.kind != after.kind) {
    // A scalar has become a text or a counter. That content is not this person's own.
    if (before.kind == json_kind::scalar && after.kind < json_kind::list && before.value == after.value)
      return to.push_back({sort::replaced, path, before, after});
    // Others may add to a new map, list, text or counter. So its content is taken back piece by piece.
    const picture empty{after.kind,
                        {},
                        after.kind == json_kind::scalar    ? after.value
                        : after.kind == json_kind::text    ? json("")
                        : after.kind == json_kind::counter ? json(0)
                                                           : json()};
    // But a record goes as a whole, or a field that somebody has changed would stay.
    const bool is_record =
        after.kind == json_kind::map &&
        std::ranges::any_of(after.children, [](const picture& each) { return each.kind != json_kind::map; });
    std::vector<action>& pieces = is_record ? to.emplace_back(action{sort::created, path, before}).parts : to;
    pieces.push_back({before.kind == json_kind::absent ? sort::made : sort::replaced, path, before, empty});
    return compare(path, empty, after, pieces);
  }
  if (before.kind == json_kind::map) return compare_maps(path, before, after, to);
  if (before.kind == json_kind::list) return compare_lists(path, before, after, to);
  if (before.value == after.value && before.runs == after.runs) return;
  const bool counts = before.kind == json_kind::counter && before.value.is_number_integer() &&
                      after.value.is_number_integer();
  to.push_back({counts                           ? sort::counted
                : before.kind == json_kind::text ? sort::edited
                                                 : sort::replaced,
                path, before, after});
}

// The change can only insert at this path, or change, move, replace or erase the element there.
void find_in_list(const document& x, const std::string& list, const std::string& path,
                  function_ref<void()> change, std::vector<action>& to) {
  const auto path_at = [&](std::size_t index) { return x.stable(json_path(list) / index).str(); };
  const bool exists = x.contains(path);
  const std::size_t size = x.size(list), index = exists ? x.index(path) : size;
  const std::string element = exists ? path_at(index) : "";
  const std::string follows = exists && index != 0 ? last_step(path_at(index - 1)) : "";
  const picture before = exists ? picture_of(x, element, last_step(element)) : picture();
  // A list can end with its last element.
  const picture alone = size <= 1 ? picture_of(x, list) : picture();
  const causal_context earlier = causal_access::context(x);
  change();
  if (x.kind(list) != json_kind::list) return compare(list, alone, picture_of(x, list), to);

  const bool stays = exists && x.contains(element);
  const std::size_t now = x.size(list), added = now - std::min(now, size - (exists && !stays ? 1 : 0));
  // The new elements are at the index, unless the change has also moved them.
  std::vector<std::size_t> fresh;
  for (std::size_t i = 0; i < now && fresh.size() < added; ++i) {
    const std::size_t at = (index + i) % now;
    if (!earlier.contains(route(json_path(path_at(at))).tokens.back().id)) fresh.push_back(at);
  }
  if (stays) {
    compare(element, before, picture_of(x, element), to);
    const std::size_t place = x.index(element);
    const auto ahead =
        static_cast<std::size_t>(std::ranges::count_if(fresh, [&](std::size_t at) { return at < place; }));
    if (place != index + ahead)
      to.push_back({.is = sort::moved, .path = element, .follows = follows, .index = index});
  } else if (exists) {
    to.push_back({.is = sort::erased, .path = element, .before = before, .follows = follows, .index = index});
  }
  for (const std::size_t at : fresh) to.push_back({sort::inserted, path_at(at)});
}

void find_actions(const document& x, const json_path& given, function_ref<void()> change,
                  std::vector<action>& to) {
  // A write creates missing parents, and cannot change a part of an atom.
  std::string path = given.str();
  x.kind(given);  // throws for a wrong syntax
  std::size_t missing = 0;
  for (; !path.empty() && x.kind(parent_of(path)) < json_kind::list; ++missing) path = parent_of(path);
  if (path.empty()) {
    const picture before = picture_of(x, path);
    return change(), compare(path, before, picture_of(x, path), to);
  }
  const std::string parent = x.stable(parent_of(path)).str();
  if (x.kind(parent) == json_kind::map) {
    path = parent + '/' + last_step(path);
    const picture before = picture_of(x, path);
    change();
    const picture whole = picture_of(x, path), *after = &whole;
    // A parent that the write has made on its way is no record.
    for (; missing != 0 && before.kind == json_kind::absent && after->kind == json_kind::map &&
           after->children.size() == 1;
         --missing) {
      to.push_back({sort::made, path, before, {json_kind::map}});
      after = &after->children.front();
      path += '/' + after->step;
    }
    return compare(path, before, *after, to);
  }
  find_in_list(x, parent, path, change, to);
}

void rename_steps(picture& of, const new_ids& all) {
  if (const auto found = all.find(of.step); found != all.end()) of.step = found->second;
  for (picture& each : of.children) rename_steps(each, all);
}

void note_writes(const document& x, action& of) {
  for_each_item(x, of.path, [&](dot write, const json_item&) { of.writes.push_back(write); });
  for (action& each : of.parts) note_writes(x, each);
}

picture excerpt_of(const dot_text& text, std::size_t from, std::size_t count) {
  return {.kind = json_kind::text, .value = text.substr(from, count), .runs = runs_in(text, from, count)};
}

// The characters that an excerpt has now, if an edit from `at` to `end` can continue it. It cannot if
// somebody has changed them, or if the excerpt would be long, since each key copies it.
std::optional<std::pair<std::size_t, std::size_t>> place_of(const picture& excerpt, const dot_text& text,
                                                            std::size_t at, std::size_t end) {
  constexpr std::size_t longest = 2048;  // characters
  std::size_t count = 0;
  for (const character_run& each : excerpt.runs)
    count += static_cast<std::size_t>(each.last - each.first + 1);
  if (count == 0) return std::nullopt;
  const auto first = text.find({excerpt.runs.front().by, excerpt.runs.front().first});
  if (!first || count > text.size() - first->first ||
      std::max(first->first + count, end) - std::min(first->first, at) > longest ||
      runs_in(text, first->first, count) != excerpt.runs)
    return std::nullopt;
  return std::pair(first->first, first->first + count);
}

// Adds the characters that are now before and after the excerpt of an action to its old state.
void widen(picture& old, const picture& front, const picture& back) {
  old.value = front.value.get<std::string>() + old.value.get<std::string>() + back.value.get<std::string>();
  old.runs.insert(old.runs.begin(), front.runs.begin(), front.runs.end());
  old.runs.insert(old.runs.end(), back.runs.begin(), back.runs.end());
}

}  // namespace

void observe_splice(const document& x, const json_path& path, std::size_t position, std::size_t count,
                    function_ref<void()> change, action* last, std::vector<action>& to) {
  constexpr std::size_t margin = 256;  // characters, by which an undo finds the place in a copy of the text
  action made{.is = sort::edited, .path = x.stable(path).str()};
  const auto characters = [&] { return shown_text(causal_access::store(x), slot_at(x, made.path)); };
  std::size_t from = 0, behind = 0;  // the numbers of characters before and after the excerpt
  {
    const shown_text text = characters();
    const std::size_t size = text->size(), at = std::min(position, size),
                      end = at + std::min(count, size - at);
    const bool continues = last != nullptr && last->is == sort::edited && last->path == made.path;
    const auto earlier = continues ? place_of(last->after, *text, at, end) : std::nullopt;
    const auto [first, stop] = earlier.value_or(std::pair(size, std::size_t{0}));
    const bool is_within = earlier && first <= at && end <= stop;
    from = is_within ? first : std::min(first, at - std::min(at, margin));
    behind = size - (is_within ? stop : std::max(stop, std::min(end + margin, size)));
    made.before = excerpt_of(*text, from, size - behind - from);
    made.index = converted(*text, from, text_unit::characters, text_unit::utf8);
    made.is_excerpt = from != 0 || behind != 0;
    if (earlier && !is_within) {
      widen(last->before, excerpt_of(*text, from, first - from),
            excerpt_of(*text, stop, size - behind - stop));
      last->after = made.before, last->index = made.index, last->is_excerpt = made.is_excerpt;
    }
  }
  change();
  const shown_text text = characters();
  made.after = excerpt_of(*text, from, text->size() - behind - from);
  if (made.before.runs != made.after.runs) to.push_back(std::move(made));
}

std::size_t action::size_bytes() const {
  std::size_t sum = sizeof(*this) + path.size() + writes.size() * sizeof(dot) + bytes_of(after);
  for (const action& each : parts) sum += each.size_bytes();
  return sum + bytes_of(before) * (leaves ? 2 : 1);
}

void action::rename(const new_ids& all) {
  for (std::size_t at = 0; (at = path.find("/~@", at)) != std::string::npos;) {
    ++at;
    const std::size_t size = path.find('/', at) - at;
    if (const auto found = all.find(path.substr(at, size)); found != all.end())
      path.replace(at, size, found->second);
  }
  if (const auto found = all.find(follows); found != all.end()) follows = found->second;
  rename_steps(before, all);
  for (action& each : parts) each.rename(all);
}

void observe(document& x, replica& by, const json_path& path, function_ref<void()> change,
             std::vector<action>& to) {
  const std::size_t first = to.size();
  const auto removed = std::make_shared<document>();
  find_actions(
      x, path, [&] { transaction::run(x, by, change, removed.get()); }, to);
  for (action& each : std::span(to).subspan(first)) {
    note_writes(x, each);
    const bool removes = each.is == sort::gone || each.is == sort::replaced || each.is == sort::created;
    if (removes && each.before.kind > json_kind::scalar) each.leaves = removed;
  }
}

}  // namespace hearsay::detail::undoing
