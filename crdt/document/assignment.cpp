// SPDX-License-Identifier: BSL-1.0
#include "assignment.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "copies.hpp"
#include "crdt/text_edits.hpp"
#include "defaults.hpp"
#include "list_plan.hpp"
#include "matching.hpp"
#include "number_lists.hpp"
#include "records.hpp"
#include "values.hpp"

namespace hearsay::detail {
namespace {

using nlohmann::json;
using kinds = path_store::kinds;

std::optional<std::string_view> characters_of(const json& value) {
  if (value.is_string()) return value.get_ref<const std::string&>();
  return is_wrapped(value, json_kind::text) ? std::optional(characters_in(value)) : std::nullopt;
}

std::optional<std::int64_t> amount_of(const json& value) {
  if (is_wrapped(value, json_kind::counter)) return amount_in(value);
  const bool fits =
      value.is_number_integer() && !(value.is_number_unsigned() && value.get<std::int64_t>() < 0);
  return fits ? std::optional(value.get<std::int64_t>()) : std::nullopt;
}

// The sums of a counter would overflow after a few such numbers.
bool is_huge(const json& number) { return number.is_number() && std::abs(number.get<double>()) > 0x1p53; }

// Copying a deeper value could overflow the stack.
void require_depth(const json& value, std::size_t levels) {
  if (!nests_within(value, levels))
    throw std::length_error(fmt::format("document: a value can lie at most {} levels deep", most_steps));
}

// What stays of a change of a map beside its erase: the new records of a collection, or the keys of an empty
// map.
json added_records(const json& before, const json& value, std::size_t levels) {
  json added = json::object();
  if (!before.is_object() || !value.is_object() || !std::ranges::all_of(before, &json::is_object))
    return added;
  require_depth(value, levels);
  for (auto each = value.begin(); each != value.end(); ++each) {
    if (!before.contains(each.key())) {
      if (each->is_object() || before.empty()) added[each.key()] = *each;
    } else if (json inner = added_records(before[each.key()], *each, levels - 1); !inner.empty()) {
      added[each.key()] = std::move(inner);
    }
  }
  return added;
}

}  // namespace

// What the program has read of a key or an element that it did not know.
const json& assignment::unseen() {
  static const auto& none = *new json(json::value_t::discarded);
  return none;
}

// The same, unless the program has only moved the value here, and so has somebody else before it.
const json& assignment::origin_of(const target& to, const json& value) {
  if (state_.kind_of(to.old) != json_kind::map || !departed_.has(value)) return unseen();
  const json present = json_of(state_, to.old);
  return match({&present, 1}, {&value, 1}).front() != unmatched ? value : unseen();
}

// Whether the program has created a text or a counter where somebody else has made one meanwhile. The result
// is the same as if the two had been concurrent.
bool assignment::is_second(const json* before, const json& value) const {
  return before != nullptr && (before->is_discarded() || before->is_null()) && value.is_binary() && !in_twin_;
}

// Whether writing the value would change neither the value of the node nor a kind.
bool assignment::holds(slot_number x, const json& value) const {
  const path_store::node& here = state_[x];
  const json_kind kind = shown_kind(state_, x);
  if (kind == json_kind::text) return characters_of(value) == shown_text(state_, x).str();
  if (kind == json_kind::counter)
    return amount_of(value) && *amount_of(value) == (here.more ? here.more->sums.sum() : 0);
  if (kind == json_kind::scalar) {
    const json_item* const item = state_.scalar(x);
    if (item != nullptr && item->what() == json_item::string)
      return value.is_string() && item->text() == value.get_ref<const std::string&>();
    return is_same(json_of(state_, x, kind, !assigns_ || value.is_binary()), value);
  }
  if (kind == json_kind::list) {
    slot_number each = here.front;
    return value.is_array() && value.size() == here.elements &&
           std::ranges::all_of(value, [&](const json& element) {
             return holds(std::exchange(each, state_.next_element(each)), element);
           });
  }
  if (!value.is_object() || value.size() != here.keys) return false;
  for (auto each = here.first; each != no_slot; each = state_[each].next) {
    if (!state_[each].shown || state_[each].is_element) continue;
    const auto found = value.find(view_of(state_[each].name));
    if (found == value.end() || !holds(each, *found)) return false;
  }
  return true;
}

void assignment::write_target(const target& to, const json* before, const json& value) {
  departed_ = departures(before, value);
  const json_kind kind = state_.kind_of(to.old);
  const bool resets = kind == json_kind::counter || (kind == json_kind::text && !is_wrapped(value, kind));
  if (kind == json_kind::counter && keeps_ && !assigns_ && value.is_number_integer() && is_huge(value)) {
    const auto amount = amount_of(value);
    if (!amount)
      throw std::invalid_argument("document: a counter cannot hold " + value.dump() + "; erase it first");
    return replace(to, as_counter(*amount));
  }
  // The program may have read a value of its own in place of a missing one, so this change must not be
  // dropped.
  if (kind == json_kind::absent && to.steps != 0 && before != nullptr)
    return write_missing(to, *before, value);
  resets && !keeps_ ? replace(to, value) : write(to, before, value, !assigns_);
}

void assignment::write(const target& to, const json* before, const json& value, bool again) {
  if (!again && before != nullptr && is_same(*before, value)) return;
  const json_kind kind = state_.kind_of(to.old);
  if (kind == json_kind::absent)
    return again || before == nullptr ? create(to, value) : write_erased(to, *before, value);
  if (kind == json_kind::scalar) return write_scalar(to, value, again);
  if (kind == json_kind::map && value.is_object()) {
    write_map(to, before, value, again);
  } else if (kind == json_kind::list && value.is_array()) {
    write_list(to, before, value, again);
  } else if (kind == json_kind::text && characters_of(value)) {
    write_text(to, before, value, again);
  } else if (kind == json_kind::counter && amount_of(value) && (assigns_ || !is_huge(value))) {
    write_counter(to, before, value, again);
  } else {
    return replace(to, value);
  }
  if (again)
    draft_.remove(to.old,
                  kinds{kinds::but(kind).bits & ~veiled_kinds(state_, to.old).bits});  // the conflicts
}

void assignment::create(const target& to, const json& value) {
  if (to.old != no_slot) draft_.remove(to.old, kinds::only(json_kind::map));  // what is left of a record
  first_.create(to, value);
}

// Writes the changed records whole.
void assignment::write_missing(const target& to, const json& before, const json& value) {
  if (!before.is_object() || !value.is_object()) return write(to, &before, value, !assigns_);
  require_depth(value, most_steps);
  json changed = value;
  if (std::ranges::all_of(before, &json::is_object)) {
    for (auto each = before.begin(); each != before.end(); ++each) {
      if (value.contains(each.key()) && is_same(*each, value[each.key()])) changed.erase(each.key());
    }
  }
  if (!changed.empty()) create(to, changed);
}

// The result is the same as if the erase had arrived after this change.
void assignment::write_erased(const target& to, const json& before, const json& value) {
  if (before.is_object() && value.is_object()) {
    if (to.steps != 0 && has_note(state_, state_.root(), note::erased)) {
      if (const json added = added_records(before, value, most_steps); !added.empty()) create(to, added);
      return;
    }
    // The program may compare with a value that it has never stored.
    if (to.steps != 0 && state_.is_strict()) draft_.write_note(to, note::exempt);
    for (auto each = value.begin(); each != value.end(); ++each)
      write(draft_.child(to, {false, each.key()}),
            before.contains(each.key()) ? &before[each.key()] : &unseen(), *each, false);
  } else if (before.is_array() && value.is_array() &&
             !(before.size() == value.size() && is_list_of_numbers(value))) {
    const std::vector<std::size_t> source =
        match(before.get_ref<const json::array_t&>(), value.get_ref<const json::array_t&>());
    std::string place;
    for (std::size_t j = 0; j < source.size(); ++j) {
      if (source[j] == unmatched)
        draft_.add_element(to, place = place_after(place, draft_.next_dot()), value[j], j);
    }
  } else {
    create(to, value);
  }
}

void assignment::replace(const target& to, const json& value) {
  // An edit of a hidden default may still arrive, so that default stays while it remains hidden.
  const kinds hidden = veiled_kinds(state_, to.old);
  const bool spares = hidden.bits != 0 && !hidden.has(state_.kind_of(to.old)) && !hidden.has(kind_for(value));
  draft_.remove(to.old, spares ? kinds{~hidden.bits} : kinds());
  first_.create(to, value,
                value.is_primitive() && !value.is_binary() ? causal_context() : state_.dots_of(to.old, {}));
}

void assignment::write_scalar(const target& to, const json& value, bool again) {
  if (!again && holds(to.old, value)) return;
  const json_item& old = *state_.scalar(to.old);
  // After a `set`, the program may insert into the array.
  if (!assigns_ || !value.is_structured() || old.what() != json_item::atom || old.announced() != 0)
    return replace(to, value);
  json atom;
  try {
    item_for(atom = as_atom(value), {});
  } catch (const std::logic_error&) {
    return replace(to, value);  // it is too large, or has a text or a counter
  }
  replace(to, atom);
}

void assignment::write_map(const target& to, const json* before, const json& value, bool again) {
  const auto was_read = [&](std::string_view key) {
    return before == nullptr || (before->is_object() && before->contains(key));
  };
  std::size_t erased = 0;
  for (auto each = state_[to.old].first; each != no_slot; each = state_[each].next) {
    const std::string_view key = view_of(state_[each].name);
    if (state_[each].is_element || !(state_[each].shown || again) || value.contains(key) || !was_read(key))
      continue;
    // A hidden record may be waiting for its marker, or for its repair.
    if (!state_[each].shown && state_[each].keys != 0) continue;
    draft_.erase(each);
    ++erased;
  }
  if (again) {
    claim_map(draft_, to, value.size());
  } else if (erased != 0) {
    keep_map(draft_, to, erased);
  } else if (!value.empty()) {
    extend_map(draft_, to);
  }
  for (auto each = value.begin(); each != value.end(); ++each) {
    const target child = draft_.child(to, {false, each.key()});
    const json* const read = before == nullptr      ? nullptr
                             : was_read(each.key()) ? &(*before)[each.key()]
                                                    : &origin_of(child, *each);
    write(child, read, *each, again);
  }
}

// A concurrent erase of the container leaves the claim, and so a replica can rescue the content.
void assignment::claim(const target& to, json_kind kind) {
  const path_store::markers old = state_.markers_of(to.old, kind);
  if (old.bases.empty() && old.claims.empty()) return draft_.mark(to, kind);
  // The base may be on its way, or an erase has taken it and no copy has brought a seal. So one marker of the
  // old claim stays as a *stand-in*, or nothing could show a later erase.
  if (old.bases.empty()) draft_.write_note(to, note::stand_in, tag_of(old.claims.front()));
  for (std::size_t i = old.bases.empty() ? 1 : 0; i < old.claims.size(); ++i) {
    // The claim of the creation stays, or an erase that overtakes this change would seem not to have seen it.
    if (old.bases.empty() || !is_first_content(old.claims[i])) draft_.remove(old.claims[i]);
  }
  draft_.claim(to, kind);
}

void assignment::write_text(const target& to, const json* before, const json& value, bool again) {
  const shown_text text(state_, to.old);
  const std::string now = text.str();
  const std::string_view wanted = characters_of(value).value_or("");
  auto read = before != nullptr ? characters_of(*before) : std::nullopt;
  if (is_second(before, value) && wanted != now &&
      !is_untouched(state_, to.old, kinds::only(json_kind::text)))
    read = first_.has_created(to, value) ? wanted : "";
  if (!count_characters(wanted)) return draft_.fill(to, as_text(wanted));  // throws
  if (text->empty() && read.value_or("").empty()) {
    if (!again && wanted.empty()) return;
    draft_.remove_markers(to.old);
    return first_.fill_empty(to, as_text(wanted));
  }
  const std::vector<byte_edit> edits = text_edits(read && count_characters(*read) ? *read : now, wanted, now);
  if (again) claim(to, json_kind::text);
  if (edits.empty()) return;
  if (!again) draft_.keep(to);
  dot_text copy = *text;
  const auto length = [](std::string_view part) {
    return static_cast<std::size_t>(count_characters(part).value_or(0));
  };
  std::size_t position = 0, passed = 0;
  for (const byte_edit& each : edits) {
    position += length(std::string_view(now).substr(passed, each.from - passed));
    draft_.splice(to, copy, position, length(std::string_view(now).substr(each.from, each.to - each.from)),
                  each.inserted);
    position += length(each.inserted);
    passed = each.to;
  }
}

// What two replicas write at once counts twice. So this writes as little as possible: from 100 to 101 it adds
// 1, and from 100 to 0 it erases the sums.
void assignment::write_counter(const target& to, const json* before, const json& value, bool again) {
  using total = dot_sums::total;
  const total now = state_[to.old].more ? state_[to.old].more->sums.sum() : 0,
              wanted = amount_of(value).value_or(0);
  auto read = before != nullptr ? amount_of(*before) : std::nullopt;
  if (is_second(before, value)) read = default_amount(state_, to.old);
  const total step = wanted - (read ? total(*read) : now), result = now + step;
  const auto size = [](total amount) { return amount < 0 ? total(0) - amount : amount; };
  const auto fits = [&](total amount) {
    return size(amount) <= total(std::numeric_limits<std::int64_t>::max());
  };
  if (again) claim(to, json_kind::counter);
  if (step == 0) return;
  if (size(step) <= size(wanted) && fits(step) && fits(result))
    return draft_.count(to, static_cast<std::int64_t>(step), false);
  if (!again) draft_.keep(to);
  draft_.erase_sums(to);
  draft_.count(to, static_cast<std::int64_t>(fits(result) ? result : wanted), true);
}

}  // namespace hearsay::detail
