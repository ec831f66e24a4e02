// SPDX-License-Identifier: BSL-1.0
//
// New lists of equally many numbers share their elements, so that two points are never joined. A replica that
// has missed an erase thus writes to elements that are gone, and a repair copies its numbers to the next
// *generation* of these elements.
#pragma once

#include <nlohmann/json.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "draft.hpp"

namespace hearsay::detail {

/// Whether a value is an array of one number or more.
bool is_list_of_numbers(const nlohmann::json& value);

/// Writes the elements as the derived `writer`, and the numbers as the replica. Returns false, and writes
/// nothing, if the context has 64 generations of them.
bool write_numbers(draft& change, replica_id writer, const draft::target& to, const nlohmann::json& numbers);

/// Makes that repair.
class number_rescue {
 public:
  /// `is_gone` tells which events are removed once the merge is done.
  number_rescue(const path_store& store, const causal_context& seen, function_ref<bool(dot)> is_gone,
                path_store::repair& to)
      : store_(store), seen_(seen), is_gone_(is_gone), made_(to) {}

  /// Copies the numbers of an element if its erase cannot have seen their list.
  void rescue(slot_number element);

 private:
  void copy(slot_number element, dot value, const json_item& number);
  const std::string& place_of(dot id);

  const path_store& store_;
  const causal_context& seen_;
  function_ref<bool(dot)> is_gone_;
  path_store::repair& made_;
  std::map<replica_id, std::vector<std::string>> places_;  // by the counter within a generation
};

}  // namespace hearsay::detail
