// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include <hearsay/document/document.hpp>

#include "route.hpp"

namespace hearsay::detail {

/// Builds the delta of one change of a document, and only reads the state. So a change that is refused half
/// way leaves nothing. `document` describes the functions; call one of them.
class document_change {
 public:
  /// All scalars get the timestamp `written`, so that of two concurrent values one wins as a whole.
  document_change(const document& state, replica& by, timestamp written, document& delta);

  void set(const route& path, const nlohmann::json& value);
  void set_default(const route& path, const nlohmann::json& value);
  void insert(const route& path, const nlohmann::json& value);
  void erase(const route& path);
  void move(const route& element, std::size_t to);
  void increment(const route& path, std::int64_t amount);
  /// Gives a container its marker, if it has none, before something is taken out of it. Otherwise it would go
  /// with its last key, element or character.
  void keep(slot_number container);

 private:
  // A node of the delta.
  struct target {
    slot_number at;
    slot_number old;  // the node of the state with this path, if there is one
    std::size_t steps = 0, bytes = 0;
  };

  target reach(slot_number old);
  target child(const target& parent, path_step step);
  dot next_dot() const { return {by_.author(), used_.next(by_.author())}; }
  void add(const target& to, const path_store::content& what);
  void mark(const target& to, json_kind kind);
  void fill(const target& to, const nlohmann::json& value);
  void add_element(const target& list, const std::string& place, const nlohmann::json& value);
  void count(const target& to, const dot_sums& sums, std::int64_t amount);
  std::string place_before(slot_number list, std::size_t position, slot_number moving);
  void write_place(slot_number element, std::uint64_t more_moves, const std::string& place);

  const path_store& state_;
  replica& by_;
  timestamp written_;
  path_store& delta_;
  causal_context& seen_;
  causal_context used_;  // has the last dot of the writer
  bool is_default_ = false;
};

/// The delta that applies a JSON Patch.
document delta_of_patch(const document& state, replica& by, const nlohmann::json& operations);

}  // namespace hearsay::detail
