// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "draft.hpp"

namespace hearsay::detail {

/// Writes the values that several replicas may write at once, so that equal ones count once. It chooses their
/// derived writers.
class first_content {
 public:
  /// A context gets so many derived writers of each sort, or one for every three live dots.
  static constexpr std::size_t least_writers = 1024;

  explicit first_content(draft& to) : draft_(to) {}

  /// Writes a value where none of its kind is. `replaced` are the dots that the change removes there.
  void create(const draft::target& to, const nlohmann::json& value, const causal_context& replaced = {});
  /// The same for a list or a text that is there, and empty. Numbers that two replicas put into it all stay.
  void fill_empty(const draft::target& to, const nlohmann::json& value);
  /// Whether the text that is there has begun with the same characters, where nothing else was.
  bool has_created(const draft::target& at, const nlohmann::json& text);
  /// Writes an element with the place of another one, which the change erases. Returns false if the replica
  /// has to write it.
  bool create_in_place_of(slot_number element, const nlohmann::json& value);
  /// Writes a default where nothing is.
  void create_default(const draft::target& to, const nlohmann::json& value);

 private:
  struct field {
    replica_id writer;
    std::uint64_t path;  // its hash
  };

  const nesting& where();
  bool has_room(derivation of);
  bool is_unused(replica_id writer) const { return draft_.state_context().max(writer) == 0; }
  replica_id writer_for(const draft::target& at, std::uint64_t content);
  std::vector<field> write_contents(replica_id frame, const draft::target& to, const nlohmann::json& map);
  replica_id write_default(const draft::target& to, const nlohmann::json& value);
  void write_sequence(std::uint64_t hash, const draft::target& to, const nlohmann::json& value);
  void write_as(replica_id writer, const draft::target& to, const nlohmann::json& value);

  draft& draft_;
  std::optional<nesting> where_;
  std::size_t added_ = 0;  // writers
};

}  // namespace hearsay::detail
