// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/crdt/detail/mark_history.hpp>
#include <hearsay/crdt/text_history.hpp>

#include "object_handle.hpp"

namespace hearsay::js {

/// A text with its marks, and the undo history of this page. All positions count units of UTF-16.
///
/// | operation | |
/// |---|---|
/// | `mark` | `from`, `to`, `name`, `value` or null, `grows`, `joins` |
/// | `undo`, `redo`, `end_step` | |
/// | `hold` | `held`: the news leave the changes of others out, and positions are those without them |
///
/// The questions are `marks`, `anchors` for `from` and `to`, and `positions` for such `anchors`.
class text_handle final : public object_handle<common::text> {
 public:
  using object_handle::object_handle;

  json apply(const json& operation) override;
  json query(const json& question) override;
  /// Replaces `count` units from a position on.
  void write(std::string_view inserted, std::string_view, std::size_t at, std::size_t count) override;
  /// The news are the whole text, or an array of steps.
  json take_news() override;
  void unfollow() override;

 private:
  void mark(const json& given);
  void revert(bool redo);
  const text& shown(const common::text& state) const { return held_ ? seen_ : state->text; }

  text_history typing_{detail::mark_history::most_steps};
  detail::mark_history marks_;
  bool in_step_ = false;  // whether the next edit belongs to the last step
  text seen_;             // by the news so far, and with the edits during `held_`
  bool held_ = false;
  json held_steps_ = json::array();
};

}  // namespace hearsay::js
