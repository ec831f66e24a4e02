// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include <hearsay/common.hpp>
#include <hearsay/crdt/text_history.hpp>

#include "mark_index.hpp"

namespace hearsay::detail {

/// Edits a text together with its marks. Each function throws std::out_of_range, and changes nothing, for a
/// position that is after the text or within a character.
class marked_editor {
 public:
  /// All positions are in `unit`, except those of a version. With a `history`, the edits can be undone.
  explicit marked_editor(text_unit unit = text_unit::characters, text_history* history = nullptr)
      : history_(history), index_(unit) {}

  /// Makes positions refer to an older copy of the characters. The editor then writes to that copy, too, and
  /// ignores the marks that other replicas write. Pass null to use the current text again.
  void hold(text* copy) noexcept { held_ = copy; }
  bool is_held() const noexcept { return held_ != nullptr; }
  /// The characters to which the positions refer.
  const text& shown(const common::text& x) const noexcept { return held_ != nullptr ? *held_ : x->text; }

  /// Their marks.
  mark_index& index(const common::text& x);
  /// Brings a copy of the characters up to date, and returns the steps. Without this, `index` looks all marks
  /// up again after each change that others have made.
  std::vector<text_edit> apply(text& copy, const text& delta);
  /// Frees the memory of the index.
  void forget() { index_ = mark_index(index_.unit()); }

  /// Replaces characters. The new ones get exactly the marks that are `named`, whose positions do not matter.
  /// By default, they get the marks around them, those that grow into them, and those of what they replace.
  void replace(common::text& x, replica& by, std::size_t position, std::size_t count, std::string_view string,
               const std::vector<marked_span>* named = nullptr);
  /// Adds or removes a mark.
  void mark(common::text& x, replica& by, const marked_span& span, bool adds);
  /// Undoes or repeats a step of the history, which the editor must have. New blocks, rows and columns of a
  /// rich text stay if somebody else has typed in them.
  void revert(common::text& x, replica& by, bool redo);
  /// See `common::restore`.
  void restore(common::text& x, replica& by, const common::text_snapshot& version);

 private:
  void replace_characters(common::text& x, replica& by, std::size_t position, std::size_t count,
                          std::string_view string);
  void conform(common::text& x, replica& by, std::size_t from, std::size_t to,
               const std::vector<marked_span>& wanted);

  text_history* history_;
  mark_index index_;
  text* held_ = nullptr;
};

/// Calls `f(span, adds)` for the additions and removals that lead from some marks to others.
void for_each_difference(const std::vector<marked_span>& actual, const std::vector<marked_span>& wanted,
                         function_ref<void(const marked_span&, bool)> f);

/// Throws std::invalid_argument if no text can have this version; see `common::difference`.
void require_valid(const common::text_snapshot& version);

}  // namespace hearsay::detail
