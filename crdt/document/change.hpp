// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <hearsay/document/document.hpp>

#include "assignment.hpp"
#include "draft.hpp"
#include "records.hpp"
#include "route.hpp"

namespace hearsay::detail {

/// Finds the nodes that the path of a mutator names, and builds its delta. `document` describes the
/// functions; call one of them, and then `finish`.
class document_change {
 public:
  document_change(const document& state, replica& by, timestamp written, document& delta)
      : draft_(state, by, written, delta), state_(draft_.state()) {}

  /// See `assignment` for `before`.
  void write(const route& path, const nlohmann::json* before, const nlohmann::json& value,
             assignment::mode how);
  void set_default(const route& path, const nlohmann::json& value);
  void insert(const route& path, const nlohmann::json& value);
  void erase(const route& path);
  /// The same, but a map goes on showing the keys that others write into it meanwhile.
  void erase_but_show(const route& path);
  void move(const route& element, std::size_t to);
  void reorder(const route& list, const std::vector<std::size_t>& order);
  void increment(const route& path, std::int64_t amount);
  /// Works on a copy of the text, and so takes O(n).
  void splice(slot_number text, std::size_t position, std::size_t count, std::string_view characters);
  /// Does all of that but the change of the characters.
  void prepare_splice(slot_number text, bool erases);

  void finish() { upkeep(draft_); }

 private:
  using target = draft::target;

  /// Calls `create(target)` for the end of a path at which nothing is, and `mark(target)` for the maps that
  /// are missing on the way.
  void add_key(const route& path, route::spot reached, function_ref<void(target&)> mark,
               function_ref<void(const target&)> create);
  bool is_other_record(slot_number x, const nlohmann::json& value, bool guess) const;
  std::string place_before(slot_number list, std::size_t position, slot_number moving);

  draft draft_;
  const path_store& state_;
};

/// Like `document::set`, but a text or a counter at the path itself also gets only the difference.
void set_keeping_kind(document& state, replica& by, const json_path& path, const nlohmann::json& value,
                      const nlohmann::json* before = nullptr);

/// Makes the changes of a JSON Patch, one after the other.
void carry_out_patch(document& state, replica& by, const nlohmann::json& operations);

}  // namespace hearsay::detail
