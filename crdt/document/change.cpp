// SPDX-License-Identifier: BSL-1.0
#include "change.hpp"

#include <fmt/format.h>

#include <stdexcept>

#include "values.hpp"

namespace hearsay::detail {

document_change::document_change(const document& state, replica& by, timestamp written, document& delta)
    : state_(causal_access::store(state)),
      by_(by),
      written_(written),
      delta_(causal_access::store(delta)),
      seen_(causal_access::context(delta)) {
  if (const std::uint64_t last = state.context().max(by.author()); last != 0)
    used_.insert({by.author(), last});
}

document_change::target document_change::reach(slot_number old) {
  if (old == state_.root()) return {delta_.reach_root(), old};
  target made{delta_.reach(state_, old), old};
  for (auto x = old; x != 0; x = state_[x].parent) ++made.steps, made.bytes += state_[x].name.size();
  return made;
}

document_change::target document_change::child(const target& parent, path_step step) {
  if (parent.steps == most_steps)
    throw std::length_error(fmt::format("document: a value can lie at most {} levels deep", most_steps));
  if (step.name.size() > most_path_bytes - parent.bytes) {
    throw std::length_error(fmt::format("document: the keys of a path have {} bytes, but can have only {}",
                                        parent.bytes + step.name.size(), most_path_bytes));
  }
  if (!step.is_element && !count_characters(step.name))
    throw std::invalid_argument("document: a key is not valid UTF-8");
  return {delta_.reach(parent.at, step), state_.find(parent.old, step), parent.steps + 1,
          parent.bytes + step.name.size()};
}

void document_change::add(const target& to, const path_store::content& what) {
  const dot fresh = next_dot();
  used_.insert(fresh);
  seen_.insert(fresh);
  delta_.put(to.at, fresh.by, {fresh.counter, fresh.counter}, what);
}

void document_change::mark(const target& to, json_kind kind) {
  const json_item marker(json_item::marker, static_cast<std::uint64_t>(kind));
  add(to, &marker);
}

void document_change::keep(slot_number container) {
  const json_kind kind = state_.kind_of(container);
  if (!state_.is_marked(container, kind)) mark(reach(container), kind);
}

void document_change::count(const target& to, const dot_sums& sums, std::int64_t amount) {
  const auto bits = static_cast<std::uint64_t>(amount);
  const auto [at, next] = sums.counted(used_, by_, amount < 0 ? 0 - bits : bits, amount < 0, {});
  used_.insert(at);
  seen_.insert(at);
  dot_sums news;
  news.insert(at, next);
  delta_.put(to.at, news);
}

void document_change::add_element(const target& list, const std::string& place, const nlohmann::json& value) {
  const dot id = next_dot();
  const target element = child(list, path_step::of(id));
  add(element, path_store::birth{place});
  fill(element, value);
}

void document_change::fill(const target& to, const nlohmann::json& value) {
  const json_kind kind = kind_for(value);
  if (kind == json_kind::scalar) {
    const json_item item = item_for(value, written_);
    return add(to, &item);
  }
  // Also a container with content gets a marker. If only empty ones had it, `keep` would write one for each
  // last key that is erased, and bring back a container that another replica has erased meanwhile.
  mark(to, kind);
  if (kind == json_kind::map) {
    for (auto each = value.begin(); each != value.end(); ++each) fill(child(to, {false, each.key()}), *each);
    return;
  }
  if (kind == json_kind::list   ? value.empty()
      : kind == json_kind::text ? characters_in(value).empty()
                                : amount_in(value) == 0)
    return;
  if (is_default_) {
    throw std::invalid_argument(fmt::format(
        "document: a default cannot have a {} with content, since each replica would add it again",
        to_string(kind)));
  }
  if (kind == json_kind::list) {
    std::string place;
    for (const auto& each : value) {
      place = place_after(place, next_dot());
      add_element(to, place, each);
    }
  } else if (kind == json_kind::text) {
    dot_text typed;
    dot_text().replace(used_, by_.author(), 0, 0, characters_in(value), seen_, typed);
    delta_.put(to.at, typed);
  } else {
    // The writer continues its old sum, so that a counter which is set again and again does not grow.
    dot_sums sums, erased;
    causal_context ignored;
    if (to.old != no_slot && state_[to.old].more) sums = state_[to.old].more->sums;
    sums.cancel(ignored, erased);
    count(to, sums, amount_in(value));
  }
}

// May shift other elements than `moving`.
std::string document_change::place_before(slot_number list, std::size_t position, slot_number moving) {
  const auto at = [&](std::size_t i) {
    const slot_number x = state_.element(list, i);
    neighbour found{state_.place(x), state_[x].step().id(), state_[x].step().id()};
    state_[x].items.for_each([&, last = state_.last_move(x)](dot which, const json_item& each) {
      if (&each == last) found.placed = which;
    });
    return found;
  };
  const auto element_of = [&](const path_store::leaf& leaf) {
    const auto& node = state_[leaf.at];
    return node.is_element && node.parent == list ? node.step().id() : dot();
  };
  const auto recent = [&](dot inserted) { return is_recent(state_, inserted, element_of); };
  placement found = find_place({state_[list].elements, at, recent}, position, next_dot());
  for (const shift& each : found.shifts) {
    // A shift does not count as a move, so a concurrent move wins against it.
    if (const slot_number x = state_.element(list, each.position); x != moving) write_place(x, 0, each.place);
  }
  return std::move(found.place);
}

// The birth stays as it is, so an erase of the element wins against this.
void document_change::write_place(slot_number element, std::uint64_t more_moves, const std::string& place) {
  state_[element].items.for_each([&](dot which, const json_item& each) {
    if (each.what() == json_item::move) seen_.insert(which);
  });
  const json_item* const last = state_.last_move(element);
  const json_item moved(json_item::move, (last != nullptr ? last->number() : 0) + more_moves, place);
  add(reach(element), &moved);
}

void document_change::set(const route& path, const nlohmann::json& value) {
  const auto reached = path.follow(state_);
  if (reached.steps == path.tokens.size()) {
    if (reached.at != no_slot) state_.describe_removal(reached.at, false, seen_, delta_);
    return fill(reach(reached.at), value);
  }
  const json_kind kind = shown_kind(state_, reached.at);
  const bool appends = path.tokens.back().is_end();
  if (kind == json_kind::list && appends && reached.steps + 1 == path.tokens.size())
    return insert(path, value);
  if (kind == json_kind::list) path.refuse(state_, reached);
  if (kind != json_kind::map) {
    throw std::invalid_argument(
        fmt::format("document: cannot write to {}, since {} is a {}; replace that as a whole", path.quoted(),
                    path.quoted(reached.steps), to_string(kind)));
  }
  target at = reach(reached.at);
  for (std::size_t i = reached.steps; i < path.tokens.size(); ++i) {
    if (path.tokens[i].is_id()) path.refuse(state_, reached);
    if (appends && i > reached.steps && i + 1 == path.tokens.size() && !is_default_) {
      mark(at, json_kind::list);
      return add_element(at, place_after({}, next_dot()), value);
    }
    if (state_.kind_of(at.old) == json_kind::absent) mark(at, json_kind::map);
    at = child(at, {false, view_of(path.tokens[i].text)});
  }
  fill(at, value);
}

void document_change::set_default(const route& path, const nlohmann::json& value) {
  is_default_ = true;
  written_ = {};
  const auto reached = path.follow(state_);
  if (reached.steps == path.tokens.size() && state_.live()) return;
  if (shown_kind(state_, reached.at) == json_kind::list) path.refuse(state_, reached);
  set(path, value);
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
  add_element(reach(list), place, value);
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
  if (x != 0) keep(state_[x].parent);
  state_.describe_removal(x, state_[x].is_element, seen_, delta_);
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
  if (from != to) write_place(x, 1, place_before(list, from < to ? to + 1 : to, x));
}

void document_change::increment(const route& path, std::int64_t amount) {
  if (path.follow(state_).steps != path.tokens.size()) return set(path, as_counter(amount));
  const slot_number x = path.require(state_, json_kind::counter);
  const dot_sums none;
  if (amount != 0) count(reach(x), state_[x].more ? state_[x].more->sums : none, amount);
}

}  // namespace hearsay::detail
