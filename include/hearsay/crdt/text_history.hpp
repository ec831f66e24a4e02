// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/detail/stores/run_table.hpp>
#include <hearsay/crdt/detail/stores/text_tree.hpp>
#include <hearsay/crdt/marks.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/text.hpp>

namespace hearsay {

namespace detail {
class marked_editor;
}

/// Undo and redo for one person who edits a text with others. Only the person's own edits are undone, and
/// what others have typed meanwhile stays.
///
///     hearsay::replica alice, bob;
///     hearsay::text x;
///     hearsay::text_history mine;
///     mine.insert(x, alice, 0, "Hello");
///     x.insert(bob, 5, " world");
///     mine.undo(x, alice);  // x.str() == " world"
///     mine.redo(x, alice);  // x.str() == "Hello world"
///
/// Make all edits of this person through the history. They belong to one step until `end_step` is called. A
/// history belongs to one text and its marks, and is not replicated. Each function returns the delta.
///
/// A step can change characters and marks. Since these are two fields, undo and redo then take two calls:
///
///     x.update(&article::marks, [&](auto& marks) { mine.undo(marks, alice); });
///     x.update(&article::body, [&](auto& body) { mine.undo(body, alice); });
///
/// If two people erase the same text and both undo that, it is there twice. Characters whose tombstones were
/// removed meanwhile (hearsay::collect) stay erased.
class text_history {
 public:
  /// A history of at most `steps` steps. Each step holds the text that it erased.
  explicit text_history(std::size_t steps = 1000) : most_(std::max<std::size_t>(steps, 1)) {}

  /// See text::replace.
  text replace(text& x, replica& by, std::size_t position, std::size_t count, std::string_view string);
  /// See text::insert.
  text insert(text& x, replica& by, std::size_t position, std::string_view string) {
    return replace(x, by, position, 0, string);
  }
  /// See text::erase.
  text erase(text& x, replica& by, std::size_t position, std::size_t count) {
    return replace(x, by, position, count, {});
  }

  /// See marks::add.
  marks mark(marks& x, replica& by, const text_contents& in, const marked_span& span) {
    return write(x, by, in, span, true);
  }
  /// See marks::remove.
  marks unmark(marks& x, replica& by, const text_contents& in, std::size_t position, std::size_t count,
               const std::string& name) {
    return write(x, by, in, {position, count, name}, false);
  }

  /// Ends a step. All edits of a step are undone together.
  void end_step() noexcept { open_ = false; }
  /// Whether there is a step to undo.
  bool can_undo() const noexcept { return !done_.empty(); }
  /// Whether there is a step to redo. A new edit removes all of them.
  bool can_redo() const noexcept { return !undone_.empty(); }

  /// Undoes the last step. Does nothing if there is none. Anchors beside restored text are at their places
  /// again, on every replica. O(log n) for each run that changes, plus its length. Throws std::logic_error
  /// if the step has marks that are not undone yet.
  text undo(text& x, replica& by) { return revert(x, by, done_, undone_); }
  /// Repeats the step that was undone last. Does nothing if there is none.
  text redo(text& x, replica& by) { return revert(x, by, undone_, done_); }
  /// Undoes the marks of the last step. The marks that it has replaced return, and those that others have
  /// written since stay. The call for the text has to follow.
  marks undo(marks& x, replica& by) { return revert(x, by, done_); }
  /// The same for `redo`.
  marks redo(marks& x, replica& by) { return revert(x, by, undone_); }

 private:
  friend detail::marked_editor;

  // A step has dots, because positions change when others type.
  struct step {
    detail::run_table<bool> inserted{};        // the values have no meaning
    std::vector<detail::text_piece> erased{};  // with their text
    std::vector<detail::mark_change> marked{};
    bool marks_reverted = false;  // then `marked` is what has reverted them
  };

  step& open_step();
  marks write(marks& x, replica& by, const text_contents& in, const marked_span& span, bool adds);
  void note(detail::mark_change made);
  static marks revert(marks& x, replica& by, std::deque<step>& from);
  text revert(text& x, replica& by, std::deque<step>& from, std::deque<step>& to);

  std::size_t most_;
  std::deque<step> done_, undone_;
  bool open_ = false;  // whether the last step goes on
};

}  // namespace hearsay
