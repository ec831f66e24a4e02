// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include <hearsay/crdt/marks.hpp>

namespace hearsay::detail {

/// Undo and redo of the marks that one person has changed in a text, in one order with the steps of its
/// typing.
class mark_history {
 public:
  /// The most steps, as in the history of the text.
  static constexpr std::size_t most_steps = 100;

  /// Notes a new step in the history of the text.
  void typed() { add({}); }
  /// Adds a mark, or takes the marks with its name from its characters. One that `joins` is a part of the
  /// last step.
  void write(marks& to, const text& in, replica& me, const marked_span& span, bool adds, bool joins);
  /// Undoes or repeats the next step. Returns true if that is left to the history of the text.
  bool revert(marks& to, const text& in, replica& me, bool redo);

 private:
  /// A span that follows its characters.
  struct anchored {
    anchored(const text& in, marked_span of);
    marked_span now(const text& in) const;

    marked_span span;
    text_anchor from;
    std::optional<text_anchor> to;  // nothing: the end of the text
  };
  /// Characters, and their marks with one name.
  struct snapshot {
    snapshot(const marks& of, const text& in, const marked_span& within);

    anchored characters;
    std::vector<anchored> spans;
  };
  using step = std::vector<snapshot>;  // empty: typing, whose marks go and return with their characters

  void add(step made);

  std::deque<step> done_, undone_;
};

}  // namespace hearsay::detail
