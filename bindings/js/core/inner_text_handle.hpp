// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <string>

#include "document_handle.hpp"

namespace hearsay::js {

/// Notes only that a document has changed.
class bare_inbox final : public gossip::inbox_of<document> {
 public:
  bare_inbox() : inbox_of(kind::entries, true) {}

  void note(const document&, const document&, const gossip::touched_keys<document>&) override { clear(); }
  void restart(const document&, const document&) override { clear(); }
  bool complete() override { return changed_; }
  void clear() override { changed_ = true; }
  std::optional<bool> take(const document&) { return std::exchange(changed_, false); }

 private:
  bool changed_ = true;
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
  std::string string_in(const document& state) const;
  void make_text(document& state, replica& me) const;
  void catch_up(const document& state);

  document_handle& whole_;
  const json_path path_;
  std::optional<gossip::instant> typed_at_;  // while the last step goes on
  std::string shown_;                        // after the news so far, and `steps_`
  json steps_ = json::array();
  bool held_ = false;
};

}  // namespace hearsay::js
