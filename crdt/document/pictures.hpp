// SPDX-License-Identifier: BSL-1.0
//
// How undo reads a document. Its paths are strings, in which elements have their ids.
#pragma once

#include <string>

#include "undo_actions.hpp"

namespace hearsay::detail::undoing {

std::string parent_of(const std::string& path);
std::string last_step(const std::string& path);
std::string step_of(dot id);

/// The node at a path, or `no_slot`.
slot_number slot_at(const document& x, const std::string& path);
void for_each_item(const document& x, const std::string& path, function_ref<void(dot, const json_item&)> use);

picture picture_of(const document& x, const std::string& path, std::string step = {});
/// The value for `document::set`.
nlohmann::json value_of(const picture& of);

}  // namespace hearsay::detail::undoing
