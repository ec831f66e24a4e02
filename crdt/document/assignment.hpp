// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <cstddef>
#include <cstdint>
#include <vector>

#include "draft.hpp"
#include "first_content.hpp"
#include "matching.hpp"

namespace hearsay::detail {

/// Turns the assignment of a value into changes of the nodes that are there. docs/internals/documents.md has
/// the model.
///
/// In all functions, `before` is what the program has read of the node. If it is null, the program has read
/// what is there now.
class assignment {
 public:
  /// `keep` is like `set`, but also keeps a text or a counter at the node that the program has named.
  enum class mode : std::uint8_t { set, keep, assign };

  assignment(draft& to, mode how)
      : draft_(to), state_(to.state()), first_(to), assigns_(how == mode::assign), keeps_(how != mode::set) {}

  /// Writes a value to the node that the program has named.
  void write_target(const draft::target& to, const nlohmann::json* before, const nlohmann::json& value);

 private:
  using json = nlohmann::json;
  using target = draft::target;

  // With `again`, scalars are written even if they are equal, and the content that stays gets a claim.
  void write(const target& to, const json* before, const json& value, bool again);
  void create(const target& to, const json& value);
  void write_missing(const target& to, const nlohmann::json& before, const nlohmann::json& value);
  void write_erased(const target& to, const json& before, const json& value);
  void replace(const target& to, const json& value);
  void write_scalar(const target& to, const json& value, bool again);
  void write_map(const target& to, const json* before, const json& value, bool again);
  void write_list(const target& to, const json* before, const json& value, bool again);
  bool write_in_place(const target& to, const std::vector<slot_number>& now, const json* before,
                      const json& value, bool again);
  void write_elements(const target& to, const std::vector<slot_number>& now, const json* before,
                      const json& value);
  void write_text(const target& to, const json* before, const json& value, bool again);
  void write_counter(const target& to, const json* before, const json& value, bool again);
  void claim(const target& to, json_kind kind);

  static const nlohmann::json& unseen();
  const json& origin_of(const target& to, const json& value);
  bool is_second(const json* before, const json& value) const;
  bool holds(slot_number x, const json& value) const;
  std::vector<std::size_t> find(const std::vector<slot_number>& now, const json& values) const;

  draft& draft_;
  const path_store& state_;
  first_content first_;
  bool assigns_, keeps_;
  departures departed_;
  bool in_twin_ = false;  // within an element that the program and somebody else have both inserted
};

}  // namespace hearsay::detail
