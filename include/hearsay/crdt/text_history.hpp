// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <string_view>
#include <vector>

#include <hearsay/crdt/detail/stores/run_table.hpp>
#include <hearsay/crdt/detail/stores/text_tree.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/text.hpp>

namespace hearsay {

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
/// history belongs to one text, and is not replicated. Each function returns the delta of the text.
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

  /// Ends a step. All edits of a step are undone together.
  void end_step() noexcept { open_ = false; }
  /// Whether there is a step to undo.
  bool can_undo() const noexcept { return !done_.empty(); }
  /// Whether there is a step to redo. A new edit removes all of them.
  bool can_redo() const noexcept { return !undone_.empty(); }

  /// Undoes the last step. Does nothing if there is none. Anchors beside restored text are at their places
  /// again, on every replica. O(log n) for each run that changes, plus its length.
  text undo(text& x, replica& by) { return revert(x, by, done_, undone_); }
  /// Repeats the step that was undone last. Does nothing if there is none.
  text redo(text& x, replica& by) { return revert(x, by, undone_, done_); }

 private:
  // A step has dots, because positions change when others type.
  struct step {
    detail::run_table<bool> inserted{};        // the values have no meaning
    std::vector<detail::text_piece> erased{};  // with their text
  };

  text revert(text& x, replica& by, std::deque<step>& from, std::deque<step>& to);

  std::size_t most_;
  std::deque<step> done_, undone_;
  bool open_ = false;  // whether the last step goes on
};

}  // namespace hearsay
