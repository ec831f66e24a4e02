// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include <hearsay/document/document.hpp>

#include "notes.hpp"

namespace hearsay::detail {

/// The delta of one change of a document, while it is built. This only reads the state, so a change that is
/// refused half way leaves nothing.
class draft {
 public:
  /// A node that the change may write to. It refers to its parent, and to the bytes of its step.
  struct target {
    slot_number old;                 ///< the node of the state with this path, if there is one
    const target* parent = nullptr;  ///< null if the target begins at `old`
    path_step step{};
    std::size_t index = 0;  ///< of an element, for messages
    std::size_t steps = 0, bytes = 0;
    mutable slot_number at = no_slot;  ///< in the delta, once it has a leaf
  };
  /// Who writes.
  struct pen {
    replica_id author;
    timestamp written;      ///< All scalars get it, so that of two concurrent values one wins as a whole.
    causal_context used{};  ///< has the last dot of the author

    /// A derived writer that goes on after this dot, whose counter may be 0.
    static pen after(dot last);
  };
  /// What the change does to the nodes of the state; see `upkeep`.
  struct traces {
    /// A map that the change makes or sets. `old` is `no_slot` for a new one.
    struct written_map {
      slot_number parent, old;
    };
    boost::container::small_vector<slot_number, 4> edited;  ///< nodes at or below which it writes
    boost::container::small_vector<written_map, 2> maps;
    bool erases_map = false;
  };

  draft(const document& state, replica& by, timestamp written, document& delta);

  const path_store& state() const noexcept { return state_; }
  const causal_context& state_context() const noexcept { return context_; }
  /// The number of live dots, with those of the delta.
  std::uint64_t dots() const noexcept { return state_.dots() + delta_.dots(); }

  /// The number of dots that `fill` needs for a value.
  std::uint64_t dots_for(const nlohmann::json& value) const;
  /// Whether the state has seen an event of some replica, and not all of its earlier ones.
  bool lacks_events() const;
  replica& writer() const noexcept { return by_; }
  traces take_traces() { return std::exchange(traces_, {}); }

  target at(slot_number old) const;
  /// Throws if the path would be too long.
  target child(const target& parent, path_step step, std::size_t index = 0) const;
  /// The same for a node of the state.
  target child(const target& parent, slot_number old, std::size_t index = 0) const;
  /// A hash of the keys and the ids in a path.
  std::uint64_t hash_of(const target& of) const;

  dot next_dot() const { return {pen_.author, pen_.used.next(pen_.author)}; }
  /// The last dot of a writer in the state or in this change.
  dot last_dot(replica_id of) const { return {of, std::max(context_.max(of), seen_.max(of))}; }
  void write_at(timestamp time) noexcept { pen_.written = time; }
  /// Returns the earlier pen.
  pen take_pen(pen next) { return std::exchange(pen_, std::move(next)); }

  /// Writes a value with new dots, and removes nothing.
  void fill(const target& to, const nlohmann::json& value);
  void add_element(const target& list, const std::string& place, const nlohmann::json& value,
                   std::size_t index);
  void add_birth(const target& element, const std::string& place) { add(element, path_store::birth{place}); }
  void mark(const target& to, json_kind kind);
  /// Writes a leaf whose dot is not the next one of the pen.
  void put(const target& to, dot which, const json_item& item);
  /// Gives a list, a text or a counter a claim; see `path_store::markers`.
  void claim(const target& to, json_kind kind) { mark(to, kind), mark(to, kind); }
  static bool has_room_for_notes(const target& to) {
    return to.steps < most_steps && to.bytes + sizeof notes_id <= most_path_bytes;
  }
  /// Writes a note in place of those of its sort. Returns false if the path has no room for it.
  bool write_note(const target& to, note sort, std::uint64_t number = 0);
  void add_note(const target& to, note sort, std::uint64_t number);
  void remove_notes(slot_number x, note sort);
  /// Counts a node as edited, although its leaves are in another delta.
  void touch(slot_number x) { traces_.edited.push_back(x); }
  /// Gives a container its marker, if it has none, before something is taken out of it. Otherwise it would go
  /// with its last key, element or character.
  void keep(const target& container);
  /// Adds to a counter. With `anew`, its sums count as erased.
  void count(const target& to, std::int64_t amount, bool anew);
  /// Makes the sums of a counter count as erased. Its markers stay.
  void erase_sums(const target& of);
  /// Replaces characters of `text`, which is a copy of the one at the target.
  void splice(const target& to, dot_text& text, std::size_t position, std::size_t count,
              std::string_view characters);
  /// Brings erased characters back into such a copy; see `dot_text::restore`.
  void restore(const target& to, dot_text& text, dot erased, std::string_view characters);
  /// Gives an element another place. The birth stays as it is, so an erase of the element wins against this.
  void move(const target& element, std::uint64_t more_moves, const std::string& place);

  void remove(dot event) { seen_.insert(event); }
  /// Whether the change leaves nothing of a node.
  bool erases(slot_number x) const {
    return delta_.find(state_, x) == no_slot && seen_.covers(state_.dots_of(x, {}));
  }
  /// See `path_store::describe_removal`.
  void remove(slot_number x, path_store::kinds which = {});
  void remove_markers(slot_number x);
  /// Removes a key or an element.
  void erase(slot_number x) {
    state_[x].is_element ? state_.describe_removal(x, true, seen_, delta_) : remove(x);
  }

 private:
  slot_number reach(const target& to);
  void dismiss_markers(slot_number map);
  void note_lost_bases(slot_number x, path_store::kinds which);
  void trace_map(const target& to);
  void add(const target& to, const path_store::content& what);
  json_path path_of(const target& of) const;
  template <class Use>
  auto naming(const target& path, const Use& use) const;

  const path_store& state_;
  const causal_context& context_;
  replica& by_;
  pen pen_;
  path_store& delta_;
  causal_context& seen_;
  traces traces_;
};

}  // namespace hearsay::detail
