// SPDX-License-Identifier: BSL-1.0
//
// Turns a merge into a JSON Patch: notes how the paths of a delta look before it, and compares them
// afterwards.
#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/document/detail/element_ids.hpp>
#include <hearsay/document/document.hpp>

#include "notes.hpp"
#include "path_view.hpp"
#include "values.hpp"

namespace hearsay {
namespace detail {
namespace {

/// A node before the merge.
struct picture {
  json_kind kind = json_kind::absent;
  std::size_t position = 0;                                  // of an element
  short_string place{};                                      // of an element
  short_string content{};                                    // see `content_at`
  std::map<std::pair<bool, short_string>, picture> below{};  // by step; only what the delta touches
};

// Bytes that differ if the value of a scalar, a counter or a text does.
short_string content_at(const path_store& store, slot_number x, json_kind kind) {
  if (kind >= json_kind::list) return {};
  if (kind != json_kind::scalar) return shortened(json_of(store, x, kind, false).dump());
  const json_item* const found = store.scalar(x);
  if (found != nullptr && found->announced() != 0) return shortened(json_of(store, x, *found, false).dump());
  return shortened(found != nullptr ? found->bytes() : json_item(json_item::null, 0).bytes());
}

json_kind kind_if_shown(const path_store& store, slot_number x) {
  return x != no_slot && store[x].shown ? shown_kind(store, x) : json_kind::absent;
}

class patch_writer {
 public:
  patch_writer(const path_store& store, bool with_ids) : store_(store), with_ids_(with_ids) {
    note(before_, store.root(), shown_kind(store, store.root()));
  }

  /// Notes the paths of all nodes of a delta.
  void note_all(const path_store& delta) {
    if (!delta.empty()) note_below(before_, store_.root(), delta, 0);
  }
  /// Notes the path of a node of the state. Returns null if it does not show.
  picture* note_path(slot_number x) {
    if (x == 0) return &before_;
    picture* const above = note_path(store_[x].parent);
    return above != nullptr ? note_child(*above, x, store_[x].step()) : nullptr;
  }

  /// Call this after the merge.
  nlohmann::json finish() {
    compare(before_, store_.root(), shown_kind(store_, store_.root()), {});
    return std::move(patch_);
  }

 private:
  // More moves in one list become `remove` and `add`, since finding their indexes takes quadratic time.
  static constexpr std::size_t most_moves = 256;

  // An element that the delta has touched, and that shows afterwards.
  struct element {
    const picture* was;
    slot_number now;
    std::size_t position;
    bool is_placed;  // it is new, or has another place
  };

  void note(picture& into, slot_number x, json_kind kind) const {
    into.kind = kind;
    if (kind == json_kind::absent) return;
    into.content = content_at(store_, x, kind);
    if (x == no_slot || !store_[x].is_element) return;
    into.position = store_.position(x);
    into.place = shortened(store_.place(x));
  }
  picture* note_child(picture& parent, slot_number x, path_step step) const {
    if (parent.kind != (step.is_element ? json_kind::list : json_kind::map)) return nullptr;
    const auto [at, is_new] = parent.below.try_emplace({step.is_element, shortened(step.name)});
    if (is_new) note(at->second, x, kind_if_shown(store_, x));
    return &at->second;
  }
  void note_below(picture& here, slot_number x, const path_store& delta, slot_number theirs) const {
    for (auto each = delta[theirs].first; each != no_slot; each = delta[each].next) {
      const slot_number mine = store_.find(x, delta[each].step());
      if (picture* const child = note_child(here, mine, delta[each].step()))
        note_below(*child, mine, delta, each);
    }
  }

  nlohmann::json::object_t& say(const char* operation, const json_path& path) {
    auto& made = patch_.emplace_back(nlohmann::json::value_t::object).get_ref<nlohmann::json::object_t&>();
    made.emplace("op", operation);
    made.emplace_hint(made.end(), "path", path.str());
    return made;
  }

  void say_value(const char* operation, const json_path& path, slot_number x) {
    auto& made = say(operation, path);
    made.emplace("value", json_of(store_, x));
    if (!with_ids_ || x == no_slot) return;
    if (store_[x].is_element) made.emplace("id", fmt::format("{}", store_[x].step().id()));
    if (auto ids = ids_within(store_, x); !ids.is_null()) made.emplace("ids", std::move(ids));
  }

  void compare(const picture& was, slot_number x, json_kind kind, const json_path& path) {
    if (kind == json_kind::absent) {
      if (was.kind != json_kind::absent) say("remove", path);
    } else if (kind != was.kind || content_at(store_, x, kind) != was.content) {
      say_value(was.kind == json_kind::absent ? "add" : "replace", path, x);
    } else if (kind == json_kind::list) {
      compare_elements(was, x, path);
    } else {
      for (const auto& [step, child] : was.below) {
        const slot_number now = store_.find(x, {false, view_of(step.second)});
        compare(child, now, kind_if_shown(store_, now), path / view_of(step.second));
      }
    }
  }

  void compare_elements(const picture& was, slot_number list, const json_path& path) {
    boost::container::small_vector<element, 1> shown;
    std::vector<std::size_t> removed, moved;  // old positions
    for (const auto& [step, child] : was.below) {
      const slot_number x = store_.find(list, {true, view_of(step.second)});
      const bool existed = child.kind != json_kind::absent;
      if (kind_if_shown(store_, x) != json_kind::absent) {
        shown.push_back({&child, x, store_.position(x), !existed || store_.place(x) != view_of(child.place)});
        if (existed && shown.back().is_placed) moved.push_back(child.position);
      } else if (existed) {
        removed.push_back(child.position);
      }
    }
    const bool moves = moved.size() <= most_moves;
    if (!moves) removed.insert(removed.end(), moved.begin(), moved.end()), moved.clear();
    std::ranges::sort(removed);
    std::ranges::sort(moved);
    std::ranges::sort(shown, {}, &element::position);
    for (auto each = removed.rbegin(); each != removed.rend(); ++each) say("remove", path / *each);
    place_elements(shown, removed, moved, path);
    for (const element& each : shown) {
      if (each.was->kind != json_kind::absent && (moves || !each.is_placed))
        compare(*each.was, each.now, shown_kind(store_, each.now), path / each.position);
    }
  }

  // Adds and moves elements from the front to the back. The elements that stay in place divide the list into
  // gaps. Within a gap, those that have been placed come before those that still wait for their move.
  void place_elements(const auto& shown, const std::vector<std::size_t>& removed,
                      const std::vector<std::size_t>& moved, const json_path& path) {
    const auto count_below = [](const std::vector<std::size_t>& sorted, std::size_t bound) {
      return static_cast<std::size_t>(std::ranges::lower_bound(sorted, bound) - sorted.begin());
    };
    std::vector<std::size_t> waiting = moved, waiting_gaps, placed_gaps;
    for (std::size_t i = 0; i < moved.size(); ++i)
      waiting_gaps.push_back(moved[i] - i - count_below(removed, moved[i]));
    for (const element& each : shown) {
      if (!each.is_placed) continue;
      std::optional<std::size_t> from;
      const std::size_t i = count_below(waiting, each.was->position);
      if (each.was->kind != json_kind::absent && i < waiting.size()) {
        from = waiting_gaps[i] + i + count_below(placed_gaps, waiting_gaps[i] + 1);
        waiting.erase(waiting.begin() + static_cast<std::ptrdiff_t>(i));
        waiting_gaps.erase(waiting_gaps.begin() + static_cast<std::ptrdiff_t>(i));
      }
      placed_gaps.push_back(each.position - placed_gaps.size());
      const std::size_t to = each.position + count_below(waiting_gaps, placed_gaps.back());
      if (!from) say_value("add", path / to, each.now);
      if (from && *from != to) say("move", path / to).emplace("from", (path / *from).str());
    }
  }

  const path_store& store_;
  bool with_ids_;
  picture before_;
  nlohmann::json::array_t patch_;
};

nlohmann::json merge_as_patch(document& state, const document& delta, bool with_ids) {
  const path_store& store = causal_access::store(state);
  patch_writer writer(store, with_ids);
  writer.note_all(causal_access::store(delta));
  delta.context().for_each_interval([&](replica_id by, interval seen) {  // what it may remove
    store.for_each(by, seen,
                   [&](interval, const path_store::leaf& each) { return writer.note_path(each.at), true; });
  });
  // Remnants anywhere come or go with this note.
  const bool brings = causal_access::store(delta).is_strict();
  bool switches = !store.is_strict() && brings;
  for_each_note(store, store.root(), note::strict,
                [&](dot which, std::uint64_t) { switches |= !brings && delta.context().contains(which); });
  if (switches) for_each_remnant(store, store.root(), [&](slot_number x) { writer.note_path(x); });
  state.merge(delta);
  return writer.finish();
}

}  // namespace

nlohmann::json apply_with_ids(document& state, const document& delta) {
  return merge_as_patch(state, delta, true);
}

}  // namespace detail

nlohmann::json document::apply(const document& delta) { return detail::merge_as_patch(*this, delta, false); }

nlohmann::json document::whole_patch() const {
  json operation{{"op", "replace"}, {"path", ""}};
  operation["value"] = get();
  json all = json::array();
  all.push_back(std::move(operation));
  return all;
}

}  // namespace hearsay
