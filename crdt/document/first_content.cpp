// SPDX-License-Identifier: BSL-1.0
#include "first_content.hpp"

#include <algorithm>
#include <iterator>
#include <stdexcept>
#include <string>
#include <utility>

#include "copies.hpp"
#include "matching.hpp"
#include "number_lists.hpp"
#include "values.hpp"

namespace hearsay::detail {
namespace {

using nlohmann::json;

// It has to rise whenever `draft::fill` would make other leaves or places of a value; a test has their bytes.
// Otherwise two versions would write different leaves under one dot.
constexpr std::uint64_t version = 1;
// How often the same default or field can be erased and set again, before it gets the dots of its replica.
constexpr std::uint64_t most_repeats = 16;
// An erase of a record takes all its witnesses, so one field that two defaults share is enough.
constexpr std::size_t most_witnesses = 8;
constexpr std::uint64_t witness_bit = std::uint64_t{1} << 42;  // in the counters of these notes

bool has_content(const json& value, std::size_t levels = most_steps) {
  if (value.is_object())
    return levels != 0 &&
           std::ranges::any_of(value, [&](const json& each) { return has_content(each, levels - 1); });
  if (!value.is_binary()) return value.is_array() && !value.empty();
  return kind_for(value) != json_kind::scalar && value != as_text() && value != as_counter();
}

// A counter is none: two counts of the same amount are two events.
bool is_sequence(const json& value) {
  return (value.is_array() || is_wrapped(value, json_kind::text)) && has_content(value);
}

// A value without its lists, texts and counters with content.
json frame_of(const json& map) {
  json frame = json::object();
  for (auto each = map.begin(); each != map.end(); ++each) {
    if (each->is_object() || !has_content(*each))
      frame[each.key()] = each->is_object() ? frame_of(*each) : *each;
  }
  return frame;
}

}  // namespace

const nesting& first_content::where() {
  if (!where_) where_ = nested_change::nesting_of(draft_.state_context());
  return *where_;
}

bool first_content::has_room(derivation of) {
  // If the keys that lead to the document have no hash, two values of a container would use the same dots.
  if (where().is > nesting::state::named) return false;
  const std::size_t there =
      count_derived(draft_.state_context(), of, where().is != nesting::state::outermost);
  return there + added_ < std::max<std::uint64_t>(least_writers, draft_.dots() / 3 + 1);
}

replica_id first_content::writer_for(const draft::target& at, std::uint64_t content) {
  const std::uint64_t hash = stable_hash(content, stable_hash(draft_.hash_of(at), where().hash + version));
  return derived_writer(derivation::first_content, where().is == nesting::state::named, hash);
}

// A writer that is used goes on behind the last repetition of which this replica has seen any dot.
// So the new value is alive, and counts once for two replicas that both reset it.
void first_content::write_as(replica_id writer, const draft::target& to, const json& value) {
  const std::uint64_t last = draft_.state_context().max(writer),
                      each = last == 0 ? 1 : draft_.dots_for(value);
  draft::pen own = draft_.take_pen(draft::pen::after({writer, (last + each - 1) / each * each}));
  draft_.fill(to, value);
  draft_.take_pen(std::move(own));
  ++added_;
}

void first_content::create(const draft::target& to, const json& value, const causal_context& replaced) {
  if (value.is_object()) {
    draft_.mark(to, json_kind::map);
    for (auto each = value.begin(); each != value.end(); ++each)
      create(draft_.child(to, {false, each.key()}), *each);
    return;
  }
  if (!is_sequence(value) || !has_room(derivation::first_content)) return draft_.fill(to, value);
  // A single number is no point, but the beginning of a list, such as the id of the first user who votes.
  const bool numbers = is_list_of_numbers(value) && value.size() > 1;
  std::uint64_t hash = numbers ? value.size() : content_hash(value, true);
  replaced.for_each_interval([&](replica_id by, interval run) {
    hash = stable_hash(run.hi, stable_hash({by, run.lo}, hash));
  });
  if (numbers)
    return write_numbers(draft_, writer_for(to, hash), to, value) ? void(++added_) : draft_.fill(to, value);
  write_sequence(hash, to, value);
}

void first_content::fill_empty(const draft::target& to, const json& value) {
  if (!is_sequence(value) || !has_room(derivation::first_content)) return draft_.fill(to, value);
  write_sequence(content_hash(value, true), to, value);
}

bool first_content::has_created(const draft::target& at, const json& text) {
  const auto bases = draft_.state().markers_of(at.old, json_kind::text).bases;
  std::uint64_t hash = content_hash(text, true);
  for (std::uint64_t repeat = 1; repeat <= most_repeats; hash = stable_hash(repeat++, hash)) {
    if (std::ranges::count(bases, writer_for(at, hash), &dot::by) != 0) return true;
  }
  return false;
}

void first_content::write_sequence(std::uint64_t hash, const draft::target& to, const json& value) {
  if (to.steps < 2 || to.step.is_element) return write_as(writer_for(to, hash), to, value);
  // The copies of two repetitions under one writer could each declare the other one dead.
  for (std::uint64_t repeat = 1; repeat < most_repeats && !is_unused(writer_for(to, hash)); ++repeat)
    hash = stable_hash(repeat, hash);
  if (!is_unused(writer_for(to, hash))) return draft_.fill(to, value);
  write_as(writer_for(to, hash), to, value);
  // Somebody else may have written the same content, and have erased it with the record that needs it here.
  draft::pen own =
      draft_.take_pen(draft::pen::after(draft_.last_dot(first_claimant(draft_.writer().author()))));
  draft_.claim(to, kind_for(value));
  draft_.take_pen(std::move(own));
}

bool first_content::create_in_place_of(slot_number element, const json& value) {
  const path_store& state = draft_.state();
  const slot_number list = state[element].parent;
  const std::size_t index = state.position(element);
  const std::string place(state.place(element));
  const auto shares_place = [&](std::size_t other) {
    return other < state[list].elements && state.place(state.element(list, other)) == place;
  };
  if (shares_place(index - 1) || shares_place(index + 1) || !has_room(derivation::first_content))
    return false;
  const replica_id writer = writer_for(draft_.at(element), stable_hash(place, content_hash(value, true)));
  if (!is_unused(writer)) return false;
  draft::pen own = draft_.take_pen({writer, {}});
  draft_.add_element(draft_.at(list), place, value, index);
  draft_.take_pen(std::move(own));
  return true;
}

// Each content has a writer of its own, so it counts once even if another part of the default differs.
void first_content::create_default(const draft::target& to, const json& value) {
  if (!value.is_object() || !has_content(value) || !nests_within(value, most_steps))
    return void(write_default(to, value));
  write_contents(write_default(to, frame_of(value)), to, value);
}

// Returns the first fields with content that a record has, also within the records in it.
std::vector<first_content::field> first_content::write_contents(replica_id frame, const draft::target& to,
                                                                const json& map) {
  std::vector<field> fields;
  for (auto each = map.begin(); each != map.end(); ++each) {
    if (!has_content(*each)) continue;
    const draft::target child = draft_.child(to, {false, each.key()});
    if (each->is_object()) {
      std::ranges::copy(write_contents(frame, child, *each), std::back_inserter(fields));
    } else {
      fields.push_back({write_default(child, *each), draft_.hash_of(child)});
    }
  }
  if (to.steps == 0 || !draft::has_room_for_notes(to) || std::ranges::all_of(map, &json::is_object))
    return {};
  fields.resize(std::min(fields.size(), most_witnesses));
  // Another version of this default has another frame and the same content, which may be erased.
  const draft::target notes{no_slot, &to, notes_step()};
  for (const auto& [writer, path] : fields) {
    const std::uint64_t number = stable_hash(path, to.steps) >> 24, counter = witness_bit | number;
    if (frame != replica_id{}) draft_.put(notes, {frame, counter}, note_item(note::need, number));
    writer != replica_id{} ? draft_.put(notes, {writer, counter}, note_item(note::witness, number))
                           : draft_.add_note(to, note::witness, number);
  }
  return fields;
}

// Returns the derived writer, or 0 if the replica has written the value.
replica_id first_content::write_default(const draft::target& to, const json& value) {
  const bool filled = has_content(value);
  if (filled && where().is == nesting::state::unknown) {
    throw std::invalid_argument(
        "document: here, a default cannot have a list, a text or a counter with content, since each replica "
        "would add it again. "
        "Give the or_map strings or numbers as keys, and change the value itself in place of a copy");
  }
  const std::uint64_t hash =
      stable_hash(content_hash(value, true), stable_hash(draft_.hash_of(to), where().hash + version));
  for (std::uint64_t repeat = 0; where().is <= nesting::state::named && repeat < most_repeats; ++repeat) {
    const replica_id writer = derived_writer(derivation::default_value, where().is == nesting::state::named,
                                             stable_hash(repeat, hash));
    if (!is_unused(writer)) continue;
    if (has_room(derivation::default_value) || (filled && repeat == 0))
      return write_as(writer, to, value), writer;
    break;
  }
  draft_.fill(to, value);
  return {};
}

}  // namespace hearsay::detail
