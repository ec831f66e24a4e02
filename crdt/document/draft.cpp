// SPDX-License-Identifier: BSL-1.0
#include "draft.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <tuple>

#include "copies.hpp"
#include "defaults.hpp"
#include "path_view.hpp"
#include "route.hpp"
#include "values.hpp"

namespace hearsay::detail {
namespace {

json_path path_in(const path_store& store, slot_number x) {
  if (x == store.root()) return {};
  const json_path above = path_in(store, store[x].parent);
  return store[x].is_element ? above / store.position(x) : above / store[x].step().name;
}

}  // namespace

draft::draft(const document& state, replica& by, timestamp written, document& delta)
    : state_(causal_access::store(state)),
      context_(state.context()),
      by_(by),
      pen_{by.author(), flagged(written)},
      delta_(causal_access::store(delta)),
      seen_(causal_access::context(delta)) {
  if (const std::uint64_t last = context_.max(by.author()); last != 0) pen_.used.insert({by.author(), last});
}

draft::pen draft::pen::after(dot last) {
  pen made{last.by, {}};
  if (last.counter != 0) made.used.insert(last);
  return made;
}

bool draft::lacks_events() const {
  bool has_gap = false;
  context_.for_each_interval(
      [&](replica_id by, interval run) { has_gap |= run.lo != 1 && derivation_of(by) == derivation::none; });
  return has_gap;
}

std::uint64_t draft::dots_for(const nlohmann::json& value) const {
  const document empty;
  document delta;
  draft trial(empty, by_, {}, delta);
  trial.fill(trial.at(no_slot), value);
  return delta.context().dots();
}

// Adds the path to the errors of a value.
template <class Use>
auto draft::naming(const target& path, const Use& use) const {
  const auto text = [&](const std::exception& error) {
    return fmt::format("{}, at {}", error.what(), quoted(path_of(path)));
  };
  try {
    return use();
  } catch (const std::length_error& error) {
    throw std::length_error(text(error));
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(text(error));
  }
}

json_path draft::path_of(const target& of) const {
  if (of.parent == nullptr) return path_in(state_, of.old);
  return of.step.is_element ? path_of(*of.parent) / of.index : path_of(*of.parent) / of.step.name;
}

std::uint64_t draft::hash_of(const target& of) const {
  return of.parent == nullptr ? state_.hash_of(of.old) : of.step.hash(hash_of(*of.parent));
}

draft::target draft::at(slot_number old) const {
  target made{old};
  for (auto x = old; x != state_.root(); x = state_[x].parent)
    ++made.steps, made.bytes += state_[x].name.size();
  return made;
}

draft::target draft::child(const target& parent, path_step step, std::size_t index) const {
  naming(parent, [&] {
    if (parent.steps == most_steps)
      throw std::length_error(fmt::format("document: a value can lie at most {} levels deep", most_steps));
    if (step.name.size() > most_path_bytes - parent.bytes) {
      throw std::length_error(fmt::format("document: the keys of a path have {} bytes, but can have only {}",
                                          parent.bytes + step.name.size(), most_path_bytes));
    }
    if (!step.is_element && !count_characters(step.name))
      throw std::invalid_argument("document: a key is not valid UTF-8");
  });
  return {state_.find(parent.old, step),  &parent, step, index, parent.steps + 1,
          parent.bytes + step.name.size()};
}

draft::target draft::child(const target& parent, slot_number old, std::size_t index) const {
  return {old, &parent, state_[old].step(), index, parent.steps + 1, parent.bytes + state_[old].name.size()};
}

slot_number draft::reach(const target& to) {
  if (to.at != no_slot) return to.at;
  if (to.old != no_slot && derivation_of(pen_.author) != derivation::default_value) touch(to.old);
  if (to.parent != nullptr) return to.at = delta_.reach(reach(*to.parent), to.step);
  return to.at = to.old == state_.root() ? delta_.reach_root() : delta_.reach(state_, to.old);
}

void draft::add(const target& to, const path_store::content& what) {
  const dot fresh = next_dot();
  pen_.used.insert(fresh);
  seen_.insert(fresh);
  delta_.put(reach(to), fresh.by, {fresh.counter, fresh.counter}, what);
}

void draft::put(const target& to, dot which, const json_item& item) {
  seen_.insert(which);
  delta_.put(reach(to), which.by, {which.counter, which.counter}, &item);
}

void draft::mark(const target& to, json_kind kind) {
  const json_item marker(json_item::marker, static_cast<std::uint64_t>(kind));
  add(to, &marker);
  if (kind == json_kind::map && pen_.author == by_.author()) trace_map(to);
}

void draft::trace_map(const target& to) {
  const slot_number parent = to.parent != nullptr ? to.parent->old
                             : to.old != no_slot  ? state_[to.old].parent
                                                  : no_slot;
  if (parent != no_slot && parent != 0) traces_.maps.push_back({parent, to.old});
}

bool draft::write_note(const target& to, note sort, std::uint64_t number) {
  if (!has_room_for_notes(to)) return false;
  remove_notes(to.old, sort);
  add_note(to, sort, number);
  if (sort == note::claim) trace_map(to);
  return true;
}

void draft::add_note(const target& to, note sort, std::uint64_t number) {
  const json_item item = note_item(sort, number);
  add({no_slot, &to, notes_step()}, &item);
}

void draft::remove_notes(slot_number x, note sort) {
  for_each_note(state_, x, sort, [this](dot which, std::uint64_t) { seen_.insert(which); });
}

void draft::remove(slot_number x, path_store::kinds which) {
  note_lost_bases(x, which);
  if (!which.has(json_kind::map) || state_.kind_of(x) != json_kind::map)
    return state_.describe_removal(x, which, seen_, delta_);
  // A hidden record may be waiting for its marker. That outlives this change, and needs the fields.
  causal_context hidden, taken;
  for_each_remnant(state_, x, [&](slot_number each) {
    if (!state_[each].shown && !state_[each].is_element) hidden.merge(state_.dots_of(each, {}));
  });
  if (hidden.empty() || !lacks_events()) {
    state_.describe_removal(x, which, seen_, delta_);
  } else {
    path_store erased_sums;
    state_.describe_removal(x, which, taken, erased_sums);
    taken = taken.minus(hidden);
    seen_.merge(taken);
    taken.for_each_interval([&](replica_id by, interval within) {
      erased_sums.for_each(by, within, [&](interval run, const path_store::leaf& each) {
        dot_sums one;
        one.insert(by, run, std::get<const tally*>(each.inner));
        return delta_.put(delta_.reach(erased_sums, each.at), one), true;
      });
    });
  }
  dismiss_markers(x);
  traces_.erases_map |= x != 0;
  for (auto each = state_[x].first; each != no_slot && !traces_.erases_map; each = state_[each].next)
    traces_.erases_map = state_.kind_of(each) == json_kind::map;
}

// A `set` shows its whole record even if it has overtaken the marker, which would outlive this erase.
void draft::dismiss_markers(slot_number map) {
  for_each_note(state_, map, note::claim, [&](dot, std::uint64_t claim) {
    bool is_here = false;
    for_each_marker(state_, map, json_kind::map, [&](dot each) { is_here |= tag_of(each) == tag_in(claim); });
    // The marker that is here may be older than the one which the `set` has seen.
    if (tag_in(claim) != 0 && (footing_of(state_, map) == footing::claimed || (!is_here && lacks_events())))
      add_note(at(map), note::dismissal, tag_in(claim));
  });
  for (auto each = state_[map].first; each != no_slot; each = state_[each].next) {
    if (state_[each].keys != 0 && !state_[each].is_element) dismiss_markers(each);
  }
}

// A sum also tells what earlier erases have taken of it. A replica that still has the base would take that
// for a reset, and have nothing left to rescue when the first erase arrives.
void draft::note_lost_bases(slot_number x, path_store::kinds which) {
  bool follows_erase = false;
  if (which.has(json_kind::counter) && state_[x].more) {
    state_[x].more->sums.for_each([&](dot, const tally& each) {
      follows_erase |= !each.erased() && (each.erased_up | each.erased_down) != 0;
    });
  }
  if (follows_erase && state_.markers_of(x, json_kind::counter).bases.empty())
    write_note(at(x), note::lost_base);
  if (!which.has(json_kind::map)) return;
  for (auto each = state_[x].first; each != no_slot; each = state_[each].next) {
    if (!state_[each].is_element) note_lost_bases(each, {});
  }
}

void draft::remove_markers(slot_number x) {
  state_[x].items.for_each([&](dot which, const json_item& each) {
    if (each.what() == json_item::marker && !is_veiled(state_, x, which)) seen_.insert(which);
  });
}

void draft::keep(const target& container) {
  const json_kind kind = state_.kind_of(container.old);
  if (!state_.is_marked(container.old, kind)) mark(container, kind);
}

// The writer continues its old sum, so that a counter which is set again and again does not grow.
void draft::count(const target& to, std::int64_t amount, bool anew) {
  if (amount == 0) return;
  dot_sums none, erased, news;
  const dot_sums* sums = to.old != no_slot && state_[to.old].more ? &state_[to.old].more->sums : &none;
  if (causal_context ignored; anew) sums = &(none = *sums), none.cancel(ignored, erased);
  replica writer(by_, pen_.author);
  const auto bits = static_cast<std::uint64_t>(amount);
  const std::uint64_t size = amount < 0 ? 0 - bits : bits;
  auto [which, next] = sums->counted(pen_.used, writer, size, amount < 0, {});
  // But the sum that a copy has replaced would bring its erase to replicas that have yet to make that copy.
  if (!anew && (next.erased_up | next.erased_down) != 0 && has_copy_of_sum(state_, to.old, which))
    std::tie(which, next) = dot_sums().counted(pen_.used, writer, size, amount < 0, {});
  pen_.used.insert(which);
  seen_.insert(which);
  news.insert(which, next);
  delta_.put(reach(to), news);
}

void draft::erase_sums(const target& of) {
  if (!state_[of.old].more || !state_[of.old].more->sums.live()) return;
  dot_sums erased;
  dot_sums(state_[of.old].more->sums).cancel(seen_, erased);
  delta_.put(reach(of), erased);
}

void draft::splice(const target& to, dot_text& text, std::size_t position, std::size_t count,
                   std::string_view characters) {
  if (count == 0 && characters.empty()) return;
  dot_text typed;
  naming(to, [&] { text.replace(pen_.used, pen_.author, position, count, characters, seen_, typed); });
  delta_.put(reach(to), typed);
}

void draft::restore(const target& to, dot_text& text, dot erased, std::string_view characters) {
  dot_text typed;
  text.restore(pen_.used, pen_.author, erased, characters, seen_, typed);
  delta_.put(reach(to), typed);
}

void draft::move(const target& element, std::uint64_t more_moves, const std::string& place) {
  const json_item* last = nullptr;
  if (element.old != no_slot) {
    state_[element.old].items.for_each([&](dot which, const json_item& each) {
      if (each.what() == json_item::move) seen_.insert(which);
    });
    last = state_.last_move(element.old);
  }
  const json_item moved(json_item::move, (last != nullptr ? last->number() : 0) + more_moves, place);
  add(element, &moved);
}

void draft::add_element(const target& list, const std::string& place, const nlohmann::json& value,
                        std::size_t index) {
  const dot id = next_dot();
  const target element = child(list, path_step::of(id), index);
  add_birth(element, place);
  fill(element, value);
}

void draft::fill(const target& to, const nlohmann::json& value) {
  const json_kind kind = naming(to, [&] { return kind_for(value); });
  if (naming(to, [&] { return is_long_string(value); })) {
    const auto& characters = value.get_ref<const std::string&>();
    const json_item item = json_item::heading(count_characters(characters).value_or(0), pen_.written);
    dot_text none;
    add(to, &item);
    return splice(to, none, 0, 0, characters);
  }
  if (kind == json_kind::scalar) {
    const json_item item = naming(to, [&] { return item_for(value, pen_.written); });
    return add(to, &item);
  }
  // Also a container with content gets a marker. If only empty ones had it, `keep` would write one for each
  // last key that is erased, and bring back a container that another replica has erased meanwhile.
  mark(to, kind);
  if (kind == json_kind::map) {
    for (auto each = value.begin(); each != value.end(); ++each) fill(child(to, {false, each.key()}), *each);
  } else if (kind == json_kind::list) {
    std::string place;
    for (std::size_t i = 0; i < value.size(); ++i)
      add_element(to, place = place_after(place, next_dot()), value[i], i);
  } else if (dot_text none; kind == json_kind::text) {
    splice(to, none, 0, 0, characters_in(value));
  } else {
    count(to, amount_in(value), true);
  }
}

}  // namespace hearsay::detail
