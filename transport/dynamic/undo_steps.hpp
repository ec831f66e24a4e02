// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <cstddef>
#include <optional>
#include <string_view>

#include <hearsay/document/document_history.hpp>
#include <hearsay/dynamic/any_object.hpp>

namespace hearsay::dynamic {

/// Undo for one handle of a document in another language. docs/guide/kinds.md lists its operations. The
/// caller holds the lock of the document.
class undo_steps {
 public:
  using json = nlohmann::json;

  /// True for the operations that change only the history. They need no right to write.
  static bool is_setting(const json& operation);
  void carry_out(const json& setting);

  /// Carries out any other operation of a document, also "undo" and "redo".
  any_object::outcome carry_out(document& state, replica& me, const json& operation);
  /// Answers any question of a document, also "history".
  json answer(const document& state, const json& question) const;

  /// Calls `change()`, which changes only what is at `path`.
  void write(document& state, replica& me, const json_path& path, detail::function_ref<void()> change);
  /// See `document::splice`.
  void splice(document& state, replica& me, const json_path& path, std::size_t position, std::size_t count,
              std::string_view characters);
  /// Calls `writes()`, which calls the functions above. If it throws, all its changes are taken back.
  void together(document& state, replica& me, detail::function_ref<void()> writes);

 private:
  void end_single_step();

  std::optional<document_history> history_;
  bool in_step_ = false;
};

}  // namespace hearsay::dynamic
