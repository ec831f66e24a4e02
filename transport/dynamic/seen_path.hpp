// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <cstdint>
#include <optional>
#include <string>

#include <hearsay/document.hpp>

namespace hearsay::dynamic {

/// What an operation does at the end of its path.
enum class path_use : std::uint8_t { other, insertion, removal };

/// Where a path leads now, whose indexes are those that a program has seen earlier. `seen` has an entry for
/// each of the last steps: the id of the element, `{"like": value}` if the program knows only its value, or
/// null. An insertion names the element before which it goes.
///
/// If the last element is gone, an insertion keeps its index as far as possible, and a removal gets nothing.
/// Otherwise, throws std::out_of_range. Throws std::invalid_argument for a wrong `seen`.
std::optional<json_path> follow_seen(const document& state, const std::string& path,
                                     const nlohmann::json& seen, path_use use);

}  // namespace hearsay::dynamic
