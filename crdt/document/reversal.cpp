// SPDX-License-Identifier: BSL-1.0
//
// Takes back the actions that undo_actions.cpp has recorded.
#include <algorithm>
#include <utility>

#include <hearsay/document/detail/transaction.hpp>

#include "change.hpp"
#include "copies.hpp"
#include "defaults.hpp"
#include "path_view.hpp"
#include "pictures.hpp"
#include "records.hpp"
#include "revival.hpp"
#include "route.hpp"

namespace hearsay::detail::undoing {
namespace {

using sort = action::sort;

// Notes the ids that the elements of a picture have got in its copy.
void match(const picture& old, const picture& copy, new_ids& into) {
  if (old.step.starts_with("~@") && old.step != copy.step) into[old.step] = copy.step;
  if (old.kind != copy.kind || old.children.size() != copy.children.size()) return;
  for (std::size_t i = 0; i < old.children.size(); ++i) match(old.children[i], copy.children[i], into);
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

  // So a record goes when the last of its creators takes it back.
  void withdraw_marker(const std::string& path) {
    const slot_number at = slot_at(x, path);
    if (at == no_slot) return;
    document delta;
    draft change(x, by, {}, delta);
    for_each_marker(change.state(), at, json_kind::map, [&](dot marker) {
      if (marker.by == by.author()) change.remove(marker);
    });
    change.touch(at);
    upkeep(change);
    transaction::commit(x, delta);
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
      withdraw_marker(done.path);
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

  // A copy of a text has other dots, so only its characters tell where the edit is. If others have changed
  // even its nearest neighbours, the edit stays.
  void reverse_in_copy(const action& done) {
    if (!done.is_excerpt) return void(x.assign(by, done.path, done.after.value, done.before.value));
    const std::string_view before = done.before.value.get_ref<const std::string&>(),
                           after = done.after.value.get_ref<const std::string&>();
    const auto head = std::ranges::mismatch(before, after).in1 - before.begin();
    const auto tail =
        std::mismatch(before.rbegin(), before.rend() - head, after.rbegin(), after.rend() - head).first -
        before.rbegin();
    std::string now = x.get(done.path);
    for (std::ptrdiff_t margin = 256; margin >= 8; margin /= 2) {
      const auto from = static_cast<std::size_t>(head - std::min(head, margin)),
                 outside = from + static_cast<std::size_t>(tail - std::min(tail, margin));
      const std::string_view wanted = after.substr(from, after.size() - outside);
      const std::size_t was = done.index + from, left = now.rfind(wanted, was), right = now.find(wanted, was);
      const bool is_left = right == now.npos || (left != now.npos && was - left < right - was);
      if (is_left && left == now.npos) continue;
      now.replace(is_left ? left : right, wanted.size(), before.substr(from, before.size() - outside));
      return void(x.assign(by, done.path, now));
    }
  }

  void edit_back(const action& done) {
    const auto& old = done.before.value.get_ref<const std::string&>();
    if (!reverse_edit(x, by, slot_at(x, done.path), old, done.before.runs, done.after.runs))
      reverse_in_copy(done);
  }

  // The `earlier` edits of the same text go back in the same `write`, since each of those copies the text.
  void run(const action& done, std::span<const action> earlier = {}) {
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
          edit_back(done);
          for (auto each = earlier.rbegin(); each != earlier.rend(); ++each) {
            action next = *each;
            next.path = path;
            edit_back(next);
          }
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

void take_back(document& x, replica& by, std::span<const action> step, std::vector<action>& inverse,
               new_ids& renamed) {
  while (!step.empty()) {
    action last = step.back();
    step = step.first(step.size() - 1);
    const auto is_other = [&](const action& each) {
      return last.is != sort::edited || each.is != last.is || each.path != last.path;
    };
    const auto edits =
        static_cast<std::size_t>(std::find_if(step.rbegin(), step.rend(), is_other) - step.rbegin());
    last.rename(renamed);
    reversal once{x, by, inverse};
    once.run(last, step.last(edits));
    renamed.merge(once.renamed);
    step = step.first(step.size() - edits);
  }
}

}  // namespace hearsay::detail::undoing
