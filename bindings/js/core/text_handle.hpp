// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/crdt/text_history.hpp>

#include "crdt/marked_editor.hpp"
#include "object_handle.hpp"

namespace hearsay::js {

/// A text with its marks, and the undo history of this page. All positions count units of UTF-16, except
/// those of versions.
///
/// These are the operations:
///
/// - `edit` has `at`, `count`, `text`, and the `marks` of the new characters with `name`, `value`, `grows`.
/// - `mark` has `from`, `to`, `name`, a `value` or null, and `grows`.
/// - `restore` has a `version`.
/// - `hold` has `held`. The news then leave the changes of others out, and positions are those without them.
/// - `undo`, `redo` and `end_step` have nothing.
///
/// The questions are `spans` and `anchors` for `from` and `to`, `positions` for such `anchors`, `history`,
/// and those of `any_object::query`. The answer to `spans` has five elements for each mark.
class text_handle final : public object_handle<common::text> {
 public:
  using object_handle::object_handle;

  json apply(const json& operation) override;
  json query(const json& question) override;
  /// Replaces `count` units from a position on.
  void write(std::string_view inserted, std::string_view, std::size_t at, std::size_t count) override;
  /// See `text_news`.
  json take_news() override;
  void unfollow() override;

 private:
  void edit(std::size_t at, std::size_t count, std::string_view inserted,
            const std::vector<marked_span>* named);
  void mark(const json& given);
  void revert(bool redo);
  detail::marked_editor& editor();

  text_history history_{100};
  detail::marked_editor editor_{text_unit::utf16, &history_};
  std::uint64_t era_ = 0;  // of the index of `editor_`
  text seen_;              // by the news so far, and with the edits while it is held
  json held_steps_ = json::array();
};

}  // namespace hearsay::js
