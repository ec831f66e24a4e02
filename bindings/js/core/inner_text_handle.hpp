// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <string>

#include "document_handle.hpp"
#include "held_characters.hpp"
#include "text_view.hpp"

namespace hearsay::js {

/// Notes only that a document has changed. The news say whether it was erased.
class bare_inbox final : public gossip::inbox_of<document> {
 public:
  bare_inbox() : inbox_of(kind::entries, true) {}

  void note(const document&, const document&, const gossip::touched_keys<document>&) override { clear(); }
  void restart(const document&, const document&) override { changed_ = erased_ = true; }
  bool complete() override { return changed_; }
  void clear() override { changed_ = true; }
  std::optional<bool> take(const document&) { return changed_ = false, std::exchange(erased_, false); }

 private:
  bool changed_ = true, erased_ = false;
};

/// The text at a path of a document. It has the operations and questions of `text_handle`, but no marks. Its
/// writes are a part of the updates and of the undo history of the document's handle.
///
/// A plain string at the path reads as a text, and becomes one with the first edit. Anything else reads as
/// "".
class inner_text_handle final : public object_handle<document, bare_inbox> {
 public:
  inner_text_handle(document_handle& whole, const std::string& path, std::uint32_t number)
      : object_handle(whole, number), whole_(whole), path_(path) {}

  json apply(const json& operation) override;
  json query(const json& question) override;
  void write(std::string_view inserted, std::string_view, std::size_t at, std::size_t count) override;
  void update() override { whole_.update(); }
  json take_news() override;
  void unfollow() override;

 private:
  /// What a failed update has to take back.
  struct view {
    text_view text;  ///< while the handle is followed
    std::optional<std::pair<std::uint64_t, std::uint64_t>>
        of;                               ///< the fingerprint of the document that it shows
    std::optional<held_characters> dots;  ///< while it is held, unless the document has no text yet
  };

  std::string string_in(const document& state) const;
  void make_text(document& state, replica& me) const;
  void catch_up(const document& state);
  void write_held(std::string_view inserted, std::size_t at, std::size_t count);
  void edit_text(detail::function_ref<void(document&, replica&, dynamic::undo_steps*)> edit);
  void hold(bool held);

  document_handle& whole_;
  const json_path path_;
  view view_;
  std::uint64_t saved_in_ = 0;  // the last update of the document that can restore `view_`
  bool held_ = false;
  bool erased_ = false;  // since the last `catch_up`. The dots of the view can then name other characters
};

}  // namespace hearsay::js
