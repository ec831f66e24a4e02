// SPDX-License-Identifier: BSL-1.0
#include "undo_actions.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include <hearsay/document/detail/transaction.hpp>

#include "change.hpp"
#include "copies.hpp"
#include "defaults.hpp"
#include "path_view.hpp"
#include "revival.hpp"
#include "route.hpp"

namespace hearsay::detail::undoing {
namespace {

using nlohmann::json;
using sort = action::sort;

std::string parent_of(const std::string& path) { return path.substr(0, path.rfind('/')); }
std::string last_step(const std::string& path) { return path.substr(path.rfind('/') + 1); }
std::string step_of(dot id) { return last_step((json_path() / id).str()); }

// The node at a path, or `no_slot`.
slot_number slot_at(const document& x, const std::string& path) {
  const route way{json_path(path)};
  const auto [at, steps] = way.follow(causal_access::store(x));
  return steps == way.tokens.size() ? at : no_slot;
}

picture picture_of(const document& x, const std::string& path, std::string step = {}) {
  picture made{x.kind(path), std::move(step)};
  const auto add = [&](std::string inner) {
    made.children.push_back(picture_of(x, path + '/' + inner, inner));
  };
  if (made.kind == json_kind::list) {
    for (const dot each : x.ids(path)) add(step_of(each));
  } else if (made.kind == json_kind::map) {
    for (const std::string& each : x.keys(path)) add(last_step((json_path() / each).str()));
    std::ranges::sort(made.children, {}, &picture::step);
  } else if (made.kind != json_kind::absent) {
    made.value = x.get(path);
    if (made.kind == json_kind::text) made.runs = runs_at(x, slot_at(x, path));
  }
  return made;
}

// Only the element with the step `focus` has its content.
picture outline_of(const document& x, const std::string& list, const std::string& focus) {
  picture made{json_kind::list};
  for (const dot each : x.ids(list)) {
    const std::string step = step_of(each);
    made.children.push_back(step == focus ? picture_of(x, list + '/' + step, step) : picture{.step = step});
  }
  return made;
}

// The value for `document::set`.
json value_of(const picture& of) {
  if (of.kind == json_kind::text) return as_text(of.value.get_ref<const std::string&>());
  if (of.kind == json_kind::counter && of.value.is_number_integer()) return as_counter(of.value);
  if (of.kind < json_kind::list) return of.value.is_structured() ? as_atom(of.value) : of.value;
  json made = of.kind == json_kind::list ? json::array() : json::object();
  for (const picture& each : of.children)
    made[json::json_pointer(of.kind == json_kind::list ? "/-" : '/' + each.step)] = value_of(each);
  return made;
}

std::size_t bytes_of(const picture& of) {
  std::size_t sum = sizeof(of) + of.step.size() + of.runs.size() * sizeof(character_run);
  sum += of.value.is_string()       ? of.value.get_ref<const std::string&>().size()
         : of.value.is_structured() ? of.value.dump().size()
                                    : 0;
  for (const picture& each : of.children) sum += bytes_of(each);
  return sum;
}

void compare(const std::string& path, const picture& before, const picture& after, std::vector<action>& to,
             const std::string& focus = {});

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
                   std::vector<action>& to, const std::string& focus) {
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
  if (old_order != new_order && !focus.empty()) {
    moved = {focus};
  } else if (old_order != new_order) {
    moved = {std::ranges::mismatch(old_order, new_order).in1,
             std::mismatch(old_order.rbegin(), old_order.rend(), new_order.rbegin()).first.base()};
  }
  for (std::size_t i = before.children.size(); i-- > 0;) {
    const picture& each = before.children[i];
    const auto found = now.find(each.step);
    if (found != now.end() && each.kind != json_kind::absent)
      compare(path + '/' + each.step, each, *found->second, to);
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

void compare(const std::string& path, const picture& before, const picture& after, std::vector<action>& to,
             const std::string& focus) {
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
  if (before.kind == json_kind::list) return compare_lists(path, before, after, to, focus);
  if (before.value == after.value && before.runs == after.runs) return;
  const bool counts = before.kind == json_kind::counter && before.value.is_number_integer() &&
                      after.value.is_number_integer();
  to.push_back({counts                           ? sort::counted
                : before.kind == json_kind::text ? sort::edited
                                                 : sort::replaced,
                path, before, after});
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
  const std::string focus = x.contains(path) ? last_step(x.stable(path).str()) : "";
  const picture before = outline_of(x, parent, focus);
  change();
  compare(parent, before,
          x.kind(parent) == json_kind::list ? outline_of(x, parent, focus) : picture_of(x, parent), to,
          focus);
}

// Notes the ids that the elements of a picture have got in its copy.
void match(const picture& old, const picture& copy, new_ids& into) {
  if (old.step.starts_with("~@") && old.step != copy.step) into[old.step] = copy.step;
  if (old.kind != copy.kind || old.children.size() != copy.children.size()) return;
  for (std::size_t i = 0; i < old.children.size(); ++i) match(old.children[i], copy.children[i], into);
}

void rename_steps(picture& of, const new_ids& all) {
  if (const auto found = all.find(of.step); found != all.end()) of.step = found->second;
  for (picture& each : of.children) rename_steps(each, all);
}

void for_each_item(const document& x, const std::string& path,
                   function_ref<void(dot, const json_item&)> use) {
  if (const slot_number at = slot_at(x, path); at != no_slot) causal_access::store(x)[at].items.for_each(use);
}

void note_writes(const document& x, action& of) {
  for_each_item(x, of.path, [&](dot write, const json_item&) { of.writes.push_back(write); });
  for (action& each : of.parts) note_writes(x, each);
}

/// Takes one action back.
struct reversal {
  void write(const std::string& path, function_ref<void()> change) const {
    observe(x, by, path, change, inverse);
  }

  void put(const std::string& path, const picture& old) {
    write(path, [&] { x.set(by, path, value_of(old)); });
    match(old, picture_of(x, path, old.step), renamed);
  }

  void insert(const std::string& list, std::size_t index, const picture& old) {
    const json_path place = json_path(list) / index;
    write(list + "/-", [&] { x.insert(by, place, value_of(old)); });
    const std::string path = x.stable(place).str();
    match(old, picture_of(x, path, last_step(path)), renamed);
  }

  // Somebody may have written into the erased value at the same time. If they have made a new one, which has
  // a marker, only a map has room for both.
  void bring_back(const std::string& path, const picture& old) {
    const json_kind found = x.kind(path);
    if (found == json_kind::absent) return put(path, old);
    if (found != old.kind) return;
    if (found != json_kind::map && causal_access::store(x).is_marked(slot_at(x, path), found)) return;
    if (found == json_kind::counter && old.value.is_number_integer()) {
      write(path, [&] { x.increment(by, path, old.value); });
      set_keeping_kind(x, by, path, x.get(path));  // only writes a marker, for `was_erased_since`
    }
    if (found == json_kind::text)
      write(path, [&] { x.splice(by, path, 0, 0, old.value.get_ref<const std::string&>()); });
    for (std::size_t i = 0; i < old.children.size(); ++i) {
      const picture& each = old.children[i];
      found == json_kind::map ? bring_back(path + '/' + each.step, each) : insert(path, i, each);
    }
  }

  // Brings back what a key has held. With `replaces`, the value that is there now goes.
  void restore(const action& done, bool replaces) {
    const bool is_key = !done.path.empty() && x.kind(parent_of(done.path)) == json_kind::map;
    if (!done.leaves || !is_key)
      return replaces ? put(done.path, done.before) : bring_back(done.path, done.before);
    write(done.path, [&] {
      std::vector<action> ignored;
      reversal rest{x, by, ignored};
      if (replaces) x.erase(by, done.path);
      revive(x, by, done.path, done.before, *done.leaves, renamed);
      rest.bring_back(done.path, done.before);
      reorder_texts(done.path, done.before);
      renamed.merge(rest.renamed);
    });
  }

  // The ids of writers order the characters that were typed at one place, and a copy has other writers.
  void reorder_texts(const std::string& path, const picture& old) {
    if (old.kind < json_kind::text || x.kind(path) != old.kind) return;
    for (const picture& each : old.children) {
      const auto found = renamed.find(each.step);
      reorder_texts(path + '/' + (found != renamed.end() ? found->second : each.step), each);
    }
    const auto sorted = [](std::string text) { return std::ranges::sort(text), text; };
    if (old.kind == json_kind::text && x.get(path) != old.value && sorted(x.get(path)) == sorted(old.value))
      x.assign(by, path, old.value);
  }

  // What others put into such a map meanwhile is no part of a record, and stays.
  void remove_empty(const std::string& path) {
    document delta;
    document_change change(x, by, {}, delta);
    change.erase_but_show(route(json_path(path)));
    change.finish();
    transaction::commit(x, delta);
  }

  // Whether a path is at or within first content that somebody else has written, too.
  bool is_in_shared_content(const std::string& path) const {
    const path_store& store = causal_access::store(x);
    const auto is_foreign = [&](dot claim) {
      return is_first_content(claim) && claim.by != first_claimant(by.author());
    };
    for (slot_number at = slot_at(x, path); at != no_slot; at = store[at].parent) {
      const path_store::markers all = store.markers_of(at, store.kind_of(at));
      if (all.bases.size() == 1 && std::ranges::any_of(all.claims, is_foreign)) return true;
    }
    return false;
  }

  void remove_record(const action& done) {
    bool own = false, shared = false;
    const path_store& store = causal_access::store(x);
    const slot_number at = slot_at(x, done.path);
    // A marker with a condition is that of an undo, which has brought this very record back.
    for_each_marker(store, at, json_kind::map, [&](dot marker) {
      (is_news(done, marker) && !has_condition(store, at, marker) ? shared : own) = true;
      shared |= is_default(marker);
    });
    bool saved = false;  // by somebody else, and a `set` wins against an erase
    for_each_note(store, at, note::claim,
                  [&](dot which, std::uint64_t) { saved |= which.by != by.author(); });
    if (saved) return;
    if (shared && !own) return;  // somebody has erased it, and has written another one
    if (shared) {                // somebody has created it at the same time
      for (auto each = done.parts.rbegin(); each != done.parts.rend(); ++each) {
        if (!is_in_shared_content(each->path)) run(*each);
      }
    } else if (done.before.kind == json_kind::absent) {
      write(done.path, [&] { x.erase(by, done.path); });
    } else {
      restore(done, true);
    }
  }

  std::size_t old_index(const action& done, const std::string& list) const {
    if (done.follows.empty()) return 0;
    const std::string before = list + '/' + done.follows;
    const std::size_t self = done.is == sort::moved ? 1 : 0;
    if (!x.contains(before)) return std::min(done.index, x.size(list) - self);
    return x.index(before) + (self != 0 && x.index(done.path) < x.index(before) ? 0 : 1);
  }

  // Undoing a later step writes again, and a copy of a list has a derived writer.
  bool is_news(const action& done, dot write) const {
    return write.by != by.author() && derivation_of(write.by) == derivation::none &&
           std::ranges::count(done.writes, write) == 0;
  }

  // A write of somebody else counts even if it has the same value.
  bool still_has(const action& done) const {
    // An editor has made a text out of the string.
    if (done.after.kind == json_kind::scalar && x.kind(done.path) == json_kind::text)
      return x.get(done.path) == done.after.value;
    if (x.kind(done.path) != done.after.kind || value_of(picture_of(x, done.path)) != value_of(done.after))
      return false;
    if (done.after.kind != json_kind::scalar) return true;
    const json_item* const shown = causal_access::store(x).scalar(slot_at(x, done.path));
    bool repeated = false;
    for_each_item(x, done.path, [&](dot write, const json_item& each) {
      repeated |= each.is_scalar() && each.bytes() == shown->bytes() && is_news(done, write);
    });
    return !repeated;
  }

  bool was_moved_since(const action& done) const {
    const json_item* const last = causal_access::store(x).last_move(slot_at(x, done.path));
    bool moved = false;
    for_each_item(x, done.path,
                  [&](dot write, const json_item& each) { moved |= &each == last && is_news(done, write); });
    return moved;
  }

  // An erasure removes the markers of a counter, and all that was added to it.
  bool was_erased_since(const action& done) const {
    bool has_old_marker = done.writes.empty();
    for_each_item(x, done.path,
                  [&](dot write, const json_item&) { has_old_marker |= !is_news(done, write); });
    return !has_old_marker;
  }

  void run(const action& done) {
    const std::string &path = done.path, parent = parent_of(path);
    if (!path.empty() && x.kind(parent) < json_kind::list) return;  // somebody has replaced it
    const json_kind found = x.kind(path);
    switch (done.is) {
      case sort::made:
        if (still_has(done)) write(path, [&] { remove_empty(path); });
        return;
      case sort::created:
        if (found == json_kind::map && slot_at(x, path) != no_slot) remove_record(done);
        return;
      case sort::gone:
        if (x.kind(parent) == json_kind::map) restore(done, false);
        return;
      case sort::replaced:
        if (still_has(done)) restore(done, true);
        return;
      case sort::counted:
        if (found != json_kind::counter || was_erased_since(done)) return;
        return write(path, [&] {
          const auto back = done.before.value.get<std::uint64_t>() - done.after.value.get<std::uint64_t>();
          x.increment(by, path, static_cast<std::int64_t>(back));
        });
      case sort::edited:
        if (found != json_kind::text) return;
        return write(path, [&] {
          const auto& old = done.before.value.get_ref<const std::string&>();
          if (!reverse_edit(x, by, slot_at(x, path), old, done.before.runs, done.after.runs))
            x.assign(by, path, done.after.value, done.before.value);
        });
      case sort::inserted:
        if (found != json_kind::absent) write(path, [&] { x.erase(by, path); });
        return;
      case sort::erased:
        if (x.kind(parent) == json_kind::list && found == json_kind::absent)
          insert(parent, old_index(done, parent), done.before);
        return;
      case sort::moved:
        if (found != json_kind::absent && !was_moved_since(done))
          write(path, [&] { x.move(by, path, old_index(done, parent)); });
        return;
    }
  }

  document& x;
  replica& by;
  std::vector<action>& inverse;
  new_ids renamed{};
};

}  // namespace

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

new_ids take_back(document& x, replica& by, const action& done, std::vector<action>& inverse) {
  reversal once{x, by, inverse};
  once.run(done);
  return std::move(once.renamed);
}

}  // namespace hearsay::detail::undoing
