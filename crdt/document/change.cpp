// SPDX-License-Identifier: BSL-1.0
#include "change.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <span>
#include <stdexcept>
#include <utility>

#include "defaults.hpp"
#include "list_plan.hpp"
#include "matching.hpp"
#include "values.hpp"

namespace hearsay::detail {
namespace {

// Whether a plain part of the value meets a text or a counter. A new element would have a scalar there.
bool edits_in_place(const path_store& store, slot_number x, const nlohmann::json& value) {
  const json_kind kind = store.kind_of(x);
  if (kind == json_kind::text) return value.is_string();
  if (kind == json_kind::counter) return value.is_number_integer();
  if (kind != json_kind::map || !value.is_object()) return false;
  for (auto each = value.begin(); each != value.end(); ++each) {
    if (edits_in_place(store, store.find(x, {false, each.key()}), *each)) return true;
  }
  return false;
}

}  // namespace

// May shift other elements than `moving`.
std::string document_change::place_before(slot_number list, std::size_t position, slot_number moving) {
  const auto at = [&](std::size_t i) { return neighbour_at(state_, state_.element(list, i)); };
  const auto element_of = [&](const path_store::leaf& leaf) {
    const auto& node = state_[leaf.at];
    return node.is_element && node.parent == list ? node.step().id() : dot();
  };
  const auto recent = [&](dot inserted) { return is_recent(state_, inserted, element_of); };
  placement found = find_place({state_[list].elements, at, recent}, position, draft_.next_dot());
  for (const shift& each : found.shifts) {
    // A shift does not count as a move, so a concurrent move wins against it.
    if (const slot_number x = state_.element(list, each.position); x != moving)
      draft_.move(draft_.at(x), 0, each.place);
  }
  return std::move(found.place);
}

void document_change::add_key(const route& path, route::spot reached, function_ref<void(target&)> mark,
                              function_ref<void(const target&)> create) {
  const json_kind kind = shown_kind(state_, reached.at);
  if (kind == json_kind::list) path.refuse(state_, reached);
  if (kind != json_kind::map) {
    throw std::invalid_argument(
        fmt::format("document: cannot write to {}, since {} is a {}; replace that as a whole", path.quoted(),
                    path.quoted(reached.steps), to_string(kind)));
  }
  boost::container::small_vector<target, 4> way;
  way.reserve(path.tokens.size() - reached.steps + 1);  // they refer to each other
  way.push_back(draft_.at(reached.at));
  for (std::size_t i = reached.steps; i < path.tokens.size(); ++i) {
    if (path.tokens[i].is_id()) path.refuse(state_, reached);
    if (state_.kind_of(way.back().old) != json_kind::map) mark(way.back());
    way.push_back(draft_.child(way.back(), {false, view_of(path.tokens[i].text)}));
  }
  create(way.back());
}

bool document_change::is_other_record(slot_number x, const nlohmann::json& value, bool guess) const {
  if (state_.kind_of(x) != json_kind::map || !value.is_object()) return false;
  if (const slot_number id = state_.find(x, {false, "id"}); id != no_slot && state_[id].shown)
    return have_other_ids({{"id", json_of(state_, id)}}, value);
  return guess && !edits_in_place(state_, x, value) && are_unlike(json_of(state_, x), value);
}

void document_change::write(const route& path, const nlohmann::json* before, const nlohmann::json& value,
                            assignment::mode how) {
  if (how == assignment::mode::assign && before != nullptr && is_same(*before, value)) return;
  const auto reached = path.follow(state_);
  const auto rest = std::span(path.tokens.data(), path.tokens.size()).subspan(reached.steps);
  // The erase of an element wins against the changes of a copy.
  if (how == assignment::mode::assign && before != nullptr && std::ranges::any_of(rest, &route::token::is_id))
    return;
  const auto write_to = [&](const target& to) { assignment(draft_, how).write_target(to, before, value); };
  const auto mark = [&](target& to) {
    if (to.parent != nullptr && to.old != no_slot && knows_of_erase(draft_))
      draft_.remove(std::exchange(to.old, no_slot), path_store::kinds::only(json_kind::map));
    draft_.mark(to, json_kind::map);
  };
  if (reached.steps == path.tokens.size()) {
    const slot_number x = reached.at;
    // The index of a record may have changed since the program has read it.
    if (before != nullptr && x != no_slot && state_[x].is_element && is_other_record(x, *before, false) &&
        !have_other_ids(*before, value)) {
      for (const slot_number each : elements_of(state_, state_[x].parent)) {
        if (state_.find(each, {false, "id"}) != no_slot && !is_other_record(each, *before, false))
          return write_to(draft_.at(each));
      }
      return;
    }
    // What others do to the record that was here must not land on another one.
    if (x == no_slot || !state_[x].is_element || path.tokens.back().is_id() ||
        !is_other_record(x, value, how != assignment::mode::assign))
      return write_to(draft_.at(x));
    if (!first_content(draft_).create_in_place_of(x, value)) insert(path, value);
    return draft_.erase(x);
  }
  // A new record carries its collection by itself.
  if (rest.size() == 1 && !value.is_object()) extend_map(draft_, draft_.at(reached.at));
  if (!path.tokens.back().is_end()) return add_key(path, reached, mark, write_to);
  if (reached.steps + 1 == path.tokens.size())
    return shown_kind(state_, reached.at) == json_kind::list ? insert(path, value)
                                                             : add_key(path, reached, mark, write_to);
  add_key(path.parent(), reached, mark, [&](const target& list) {
    draft_.mark(list, json_kind::list);
    draft_.add_element(list, place_after({}, draft_.next_dot()), value, 0);
  });
}

void document_change::set_default(const route& path, const nlohmann::json& value) {
  const auto reached = path.follow(state_);
  if (reached.steps == path.tokens.size() && state_.live()) return;
  first_content first(draft_);
  // A default removes nothing, so the hidden writes to a map show again with it.
  const auto create = [&](const target& to) {
    if (state_.kind_of(to.old) == json_kind::absent) first.create_default(to, value);
  };
  if (path.tokens.empty()) return create(draft_.at(reached.at));
  add_key(
      path, reached, [&](const target& to) { first.create_default(to, nlohmann::json::object()); }, create);
}

void document_change::insert(const route& path, const nlohmann::json& value) {
  if (path.tokens.empty())
    throw std::invalid_argument("document: the path of a new element ends with its index or -");
  const slot_number list = path.parent().require(state_, json_kind::list);
  const route::token& last = path.tokens.back();
  const std::size_t size = state_[list].elements;
  const std::size_t position = last.is_end()  ? size
                               : last.is_id() ? state_.position(path.require(state_))
                                              : last.index().value_or(size + 1);
  if (position > size) path.refuse(state_, {list, path.tokens.size() - 1});
  const std::string place = place_before(list, position, no_slot);
  draft_.add_element(draft_.at(list), place, value, position);
}

void document_change::erase(const route& path) {
  const auto [x, steps] = path.follow(state_);
  if (x == no_slot) return;
  if (steps != path.tokens.size()) {
    const json_item* const whole = state_.kind_of(x) == json_kind::scalar ? state_.scalar(x) : nullptr;
    if (whole == nullptr || whole->what() != json_item::atom) return;
    throw std::invalid_argument(
        fmt::format("document: cannot erase {}, since {} is an atom; replace that as a whole", path.quoted(),
                    path.quoted(steps)));
  }
  if (x != 0) {
    const target parent = draft_.at(state_[x].parent);
    state_[x].is_element ? draft_.keep(parent) : keep_map(draft_, parent, 1);
  }
  draft_.erase(x);
}

void document_change::erase_but_show(const route& path) {
  const slot_number x = path.require(state_);
  erase(path);
  if (x != 0 && state_.kind_of(x) == json_kind::map && !state_[x].is_element)
    draft_.write_note(draft_.at(x), note::exempt);
}

void document_change::move(const route& element, std::size_t to) {
  const slot_number x = element.require(state_);
  if (x == no_slot || !state_[x].is_element)
    throw std::invalid_argument(
        fmt::format("document: cannot move {}, which is no element of a list", element.quoted()));
  const slot_number list = state_[x].parent;
  if (to >= state_[list].elements) {
    throw std::out_of_range(fmt::format("document: cannot move {} to index {} of {} elements",
                                        element.quoted(), to, state_[list].elements));
  }
  const std::size_t from = state_.position(x);
  if (from != to) draft_.move(draft_.at(x), 1, place_before(list, from < to ? to + 1 : to, x));
}

void document_change::reorder(const route& list, const std::vector<std::size_t>& order) {
  const slot_number x = list.require(state_, json_kind::list);
  const std::vector<slot_number> now = elements_of(state_, x);
  std::vector<std::size_t> sorted = order, all(now.size());
  std::ranges::sort(sorted);
  std::iota(all.begin(), all.end(), std::size_t{0});
  if (sorted != all) {
    throw std::invalid_argument(fmt::format(
        "document: cannot reorder {}: the {} numbers have to be the indexes of its {} elements, each once",
        list.quoted(), order.size(), now.size()));
  }
  list_plan plan(now, all);
  const std::vector<bool> in_order = longest_ascent(order);
  for (std::size_t i = 0; i < order.size(); ++i) in_order[i] ? plan.pass(order[i]) : plan.move(order[i]);
  plan.finish(draft_, draft_.at(x));
}

void document_change::prepare_splice(slot_number text, bool erases) {
  draft_.touch(text);
  if (erases) draft_.keep(draft_.at(text));
}

void document_change::splice(slot_number text, std::size_t position, std::size_t count,
                             std::string_view characters) {
  dot_text copy = *shown_text(state_, text);
  prepare_splice(text, count != 0);
  draft_.splice(draft_.at(text), copy, position, count, characters);
}

void document_change::increment(const route& path, std::int64_t amount) {
  if (path.follow(state_).steps != path.tokens.size())
    return write(path, nullptr, as_counter(amount), assignment::mode::set);
  draft_.count(draft_.at(path.require(state_, json_kind::counter)), amount, false);
}

}  // namespace hearsay::detail
