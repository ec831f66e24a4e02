// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <hearsay/document/document.hpp>

/// The ids of the elements in a value, for programs that keep it as plain JSON.
///
/// A value without lists has null. A map has an object, without the keys that have null. A list has an array
/// with an entry for each element: its id, or an array of its id and the ids within it. An id is a string, or
/// the difference from the counter of the id before it in that list, if both have the same writer.
namespace hearsay::detail {

/// Throws like `document::get`.
nlohmann::json ids_within(const document_contents& state, const json_path& path);

/// Like `document::apply`. An operation with a value also has "ids", unless that is null, and one that adds
/// an element has its "id".
nlohmann::json apply_with_ids(document& state, const document& delta);

}  // namespace hearsay::detail
