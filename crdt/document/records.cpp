// SPDX-License-Identifier: BSL-1.0
#include "records.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "defaults.hpp"
#include "path_view.hpp"

namespace hearsay::detail {
namespace {

// So many keys decide whether a map is a record.
constexpr std::size_t sampled_keys = 64;
// So many writers can take turns without writing the notes at the root again.
constexpr std::size_t most_repeated_notes = 16;

bool any_key(const path_store& store, slot_number map, const auto& matches) {
  std::size_t left = sampled_keys;
  for (auto each = store[map].first; each != no_slot && left-- != 0; each = store[each].next) {
    if (store[each].shown && !store[each].is_element && matches(each)) return true;
  }
  return false;
}

// A map whose values are all maps is a collection. But the value `old` is a field if it has no key in common
// with the others, as in {"position": {"x": 1}, "size": {"width": 2}}.
bool is_record(const path_store& store, slot_number map, slot_number old) {
  if (any_key(store, map, [&](slot_number each) { return store.kind_of(each) != json_kind::map; }))
    return true;
  if (old == no_slot || !store[old].shown || store[old].keys == 0 || store[map].keys < 2) return false;
  return !any_key(store, map, [&](slot_number other) {
    return other != old && any_key(store, old, [&](slot_number key) {
             return store.find(other, store[key].step()) != no_slot;
           });
  });
}

bool is_keyed(const path_store& store, slot_number x) { return x != 0 && !store[x].is_element; }

void renew_marker(draft& change, const draft::target& map) {
  for_each_marker(change.state(), map.old, json_kind::map, [&](dot which) { change.remove(which); });
  change.mark(map, json_kind::map);
}

// A new marker or claim would carry the maps around it, and the nearest record must not show for that alone.
void note_records(draft& change, const auto& maps) {
  const path_store& store = change.state();
  std::set<slot_number> done;
  for (auto [x, old] : maps) {
    for (; is_keyed(store, x) && store.kind_of(x) == json_kind::map && done.insert(x).second;
         x = store[x].parent) {
      if (is_record(store, x, std::exchange(old, no_slot)) && change.write_note(change.at(x), note::record))
        break;
    }
  }
}

bool has_other_writers(const draft& change) {
  const causal_context& seen = change.state_context();
  std::size_t known = seen.max(change.writer().author()) != 0 ? 1 : 0;
  for (const derivation of : {derivation::first_content, derivation::default_value, derivation::rescue}) {
    if (known < seen.replicas()) known += count_derived(seen, of, false) + count_derived(seen, of, true);
  }
  return known < seen.replicas();
}

// The remnants that show now go on showing. A piece of a record must not, and a local change must not hide it
// either. So the document then waits for the note of a peer.
void make_strict(draft& change) {
  const path_store& store = change.state();
  std::vector<slot_number> shown;
  for_each_remnant(store, 0, [&](slot_number x) {
    if (footing_of(store, x) == footing::remnant && !change.erases(x)) shown.push_back(x);
  });
  if (!std::ranges::all_of(
          shown, [&](slot_number x) { return may_be_stored_remnant(store, change.state_context(), x); }))
    return;
  for (const slot_number x : shown) change.write_note(change.at(x), note::exempt);
  change.write_note(change.at(0), note::strict);
}

// A change could overtake the note of another writer.
void repeat_note(draft& change, note sort) {
  bool own = false;
  std::size_t count = 0;
  for_each_note(change.state(), 0, sort,
                [&](dot which, std::uint64_t) { own |= which.by == change.writer().author(), ++count; });
  if (own) return;
  if (count >= most_repeated_notes) change.remove_notes(0, sort);
  change.add_note(change.at(0), sort, 0);
}

}  // namespace

void claim_map(draft& change, const draft::target& map, std::size_t keys) {
  const path_store& store = change.state();
  for (const note sort : {note::claim, note::allowance, note::condition, note::exempt})
    change.remove_notes(map.old, sort);
  if (keys == 0 || !is_keyed(store, map.old) || footing_of(store, map.old) < footing::claimed ||
      !draft::has_room_for_notes(map))
    return renew_marker(change, map);
  // One old marker stays, so that the view can tell whether somebody has erased the map, or only a key.
  std::optional<dot> kept;
  for_each_marker(store, map.old, json_kind::map, [&](dot which) {
    if (kept || has_condition(store, map.old, which) || is_void(store, map.old, which))
      return change.remove(which);
    kept = which;
  });
  const std::uint64_t tag =
      kept ? tag_of(*kept) : tag_in(least_note(store, map.old, note::claim).value_or(0));
  change.write_note(map, note::claim, std::uint64_t{keys} << tag_bits | tag);
}

void keep_map(draft& change, const draft::target& map, std::size_t erased) {
  const path_store& store = change.state();
  // A marker would bring the rest of the record back beside a second erase.
  if (footing_of(store, map.old) == footing::claimed) return void(change.write_note(map, note::allowance, 0));
  const std::uint64_t left = store[map.old].keys - erased;
  if (left < claimed_keys(store, map.old).value_or(0) &&
      left < least_note(store, map.old, note::allowance).value_or(UINT64_MAX))
    change.write_note(map, note::allowance, left);
  change.keep(map);
}

void extend_map(draft& change, const draft::target& map) {
  const path_store& store = change.state();
  if (store.kind_of(map.old) == json_kind::map && is_keyed(store, map.old) && store[map.old].keys == 0)
    renew_marker(change, map);
}

bool knows_of_erase(const draft& change) {
  return has_note(change.state(), change.state().root(), note::erased) && !change.lacks_events();
}

void upkeep(draft& change) {
  const path_store& store = change.state();
  const draft::traces done = change.take_traces();
  std::set<slot_number> carried;
  bool edits_map = false;
  for (const slot_number edited : done.edited) {
    for (auto x = edited; x != no_slot; x = store[x].parent) {
      const json_kind kind = store.kind_of(x);
      for_each_lifted_veil(store, x, kind, [&](dot veil) {
        if (!change.state_context().contains(veil) || has_note(store, x, note::veil, veil))
          change.remove(veil);
      });
      if (kind != json_kind::map || x == 0) continue;
      edits_map |= !store[x].is_element;
      if (store[x].carriers != 0 && footing_of(store, x) == footing::carried) carried.insert(x);
    }
  }
  // Otherwise such a collection would go when somebody replaces its last record by a scalar.
  for (const slot_number x : carried) {
    if (!has_note(store, x, note::exempt)) change.write_note(change.at(x), note::exempt);
  }
  note_records(change, done.maps);
  // An edit can also meet the erase of an older version, or arrive before its record.
  if (store.is_strict()) {
    if (done.erases_map || edits_map) repeat_note(change, note::strict);
  } else if (done.erases_map || (edits_map && has_other_writers(change))) {
    make_strict(change);
  }
  if (done.erases_map) repeat_note(change, note::erased);
}

}  // namespace hearsay::detail
