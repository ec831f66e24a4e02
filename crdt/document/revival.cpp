// SPDX-License-Identifier: BSL-1.0
#include "revival.hpp"

#include <algorithm>
#include <map>

#include <hearsay/document/detail/transaction.hpp>

#include "copies.hpp"
#include "path_view.hpp"
#include "records.hpp"
#include "route.hpp"
#include "values.hpp"

namespace hearsay::detail::undoing {
namespace {

using nlohmann::json;

path_step step_for(const route::token& token) {
  return token.is_id() ? path_step::of(token.id) : path_step{false, view_of(token.text)};
}

class revival {
 public:
  revival(document& x, replica& by, const document& erased)
      : state_(x),
        change_(x, by, {}, own_),
        erased_(causal_access::store(erased)),
        taken_(erased.context()) {}

  void run(const route& path, const picture& old, new_ids& renamed) {
    slot_number from = erased_.root();
    for (const route::token& each : path.tokens) from = erased_.find(from, step_for(each));
    const draft::target parent = change_.at(path.parent().require(change_.state()));
    if (!add(change_.child(parent, step_for(path.tokens.back())), old, from, false)) return;
    upkeep(change_);
    causal_access::join(copies_, own_);
    transaction::commit(state_, copies_);
    renamed.merge(ids_);
  }

 private:
  // `from` is the node among the erased leaves. Returns false if they do not suffice. With `again`, the map
  // around it returns, so what others have written there must outlive their erases, too.
  bool add(const draft::target& to, const picture& old, slot_number from, bool again) {
    const json_kind found = change_.state().kind_of(to.old);
    if (again && found == json_kind::scalar)
      repeat(to, change_.state().scalar(to.old), json_of(change_.state(), to.old, true));
    if (found == json_kind::absent && old.kind == json_kind::scalar && from != no_slot)
      repeat(to, erased_.scalar(from), old.value.is_structured() ? as_atom(old.value) : old.value);
    if (old.kind == json_kind::scalar || (found != json_kind::absent && found != old.kind)) return true;
    if (from == no_slot) return false;
    if (old.kind != json_kind::map) return add_container(to, old, from, again);
    again |= found == json_kind::absent;
    if (again) {
      change_.mark(to, json_kind::map);
      // An erase of somebody else's copy takes this content, too, and the record must not show without it.
      const auto is_copied = [](const picture& each) {
        return each.kind > json_kind::scalar && each.kind < json_kind::map;
      };
      // The notes of others stay: another undo needs its condition, and a concurrent change of a field needs
      // its record note for an erase that sees only this undo.
      if (std::ranges::any_of(old.children, is_copied) && draft::has_room_for_notes(to))
        change_.add_note(to, note::condition, 0), change_.add_note(to, note::record, 0);
    }
    return std::ranges::all_of(old.children, [&](const picture& each) {
      const route key{json_path('/' + each.step)};
      const path_step step = step_for(key.tokens.front());
      return add(change_.child(to, step), each, erased_.find(from, step), again);
    });
  }

  // A scalar keeps its timestamp, so it loses against a later write that has not arrived yet.
  void repeat(const draft::target& to, const json_item* scalar, const json& value) {
    if (scalar == nullptr) return;
    change_.write_at(flagged(scalar->written()));
    change_.fill(to, value);
    change_.write_at({});
  }

  bool add_container(const draft::target& to, const picture& old, slot_number from, bool again) {
    if (to.old != no_slot && !change_.state().markers_of(to.old, old.kind).bases.empty()) {
      if (again) change_.claim(to, old.kind);
      return true;
    }
    container_copy made = copy_erased(erased_, taken_, from, old.kind, state_.context());
    const slot_number sealed = made.store.find(erased_, from);
    if (sealed == no_slot || !made.store.is_marked(sealed, old.kind) || !has_all(from, old) ||
        is_void(made.store, sealed, old))
      return false;
    if (old.kind == json_kind::counter) {
      if (!old.value.is_number_integer()) return false;
      const dot_sums::total missing = old.value.get<std::int64_t>() - worth(made.store[sealed], to.old);
      if (missing != static_cast<std::int64_t>(missing)) return false;
      if (missing != 0) change_.count(to, static_cast<std::int64_t>(missing), false);
    }
    change_.claim(to, old.kind);
    note_ids(old, made);
    document delta;
    causal_access::store(delta) = std::move(made.store);
    causal_access::context(delta) = std::move(made.context);
    causal_access::join(copies_, delta);
    return true;
  }

  bool has_all(slot_number from, const picture& old) const {
    return old.kind == json_kind::list ? erased_[from].elements == old.children.size()
                                       : json_of(erased_, from) == old.value;
  }

  // Another copy may have used some of the dots, and has then brought that content. Version 0.4 can use up
  // all.
  static bool is_void(const path_store& copy, slot_number x, const picture& old) {
    if (old.kind == json_kind::list) return copy[x].elements == 0 && !old.children.empty();
    return old.kind == json_kind::text && json_of(copy, x) == "" && old.value != "";
  }

  // What the copy of a counter is worth here. A later counter at this path may have erased the same sums.
  dot_sums::total worth(const path_store::node& copy, slot_number present) const {
    if (!copy.more) return 0;
    std::map<dot, tally> known;
    if (present != no_slot && change_.state()[present].more)
      change_.state()[present].more->sums.for_each(
          [&](dot which, const tally& each) { known.emplace(which, each); });
    dot_sums::total all = 0;
    copy.more->sums.for_each([&](dot which, const tally& each) {
      if (state_.context().contains(which) && !known.contains(which)) return;
      all += each.up - std::clamp(known[which].erased_up, each.erased_up, each.up);
      all -= each.down - std::clamp(known[which].erased_down, each.erased_down, each.down);
    });
    return all;
  }

  void note_ids(const picture& of, const container_copy& made) {
    for (const picture& each : of.children) {
      note_ids(each, made);
      if (of.kind != json_kind::list) continue;
      dot id = route(json_path('/' + each.step)).tokens.front().id;
      for (std::uint64_t left = made.renamings; left > 0; --left) id = made.names(id);
      ids_[each.step] = (json_path() / id).str().substr(1);
    }
  }

  document& state_;
  document own_, copies_;
  draft change_;
  const path_store& erased_;
  const causal_context& taken_;
  new_ids ids_;
};

}  // namespace

void revive(document& x, replica& by, const std::string& path, const picture& old, const document& erased,
            new_ids& renamed) {
  // The values of a container share one context, and these dots would not tell them apart.
  if (nested_change::nesting_of(x.context()).is == nesting::state::outermost)
    revival(x, by, erased).run(route(json_path(path)), old, renamed);
}

}  // namespace hearsay::detail::undoing
