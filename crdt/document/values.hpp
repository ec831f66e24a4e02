// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <cstdint>
#include <optional>
#include <string_view>

#include <hearsay/document/detail/path_store.hpp>

/// Conversions between JSON and what a document stores.
namespace hearsay::detail {

/// The kind that a value gets in a document. Throws std::invalid_argument for a binary value of another
/// origin.
json_kind kind_for(const nlohmann::json& value);
/// The content of `as_text`.
std::string_view characters_in(const nlohmann::json& text);
/// The content of `as_counter`.
std::int64_t amount_in(const nlohmann::json& counter);
/// The item for a scalar or an atom. Throws like `document::set`.
json_item item_for(const nlohmann::json& scalar, timestamp written);

/// `typed` keeps texts, counters and atoms apart from plain JSON.
nlohmann::json json_of(const json_item& scalar, bool typed);
/// What a node holds of one kind.
nlohmann::json json_of(const path_store& store, slot_number x, json_kind kind, bool typed);

/// The kind of the root, or of a node that shows. An empty root is a map, and an empty element is null.
json_kind shown_kind(const path_store& store, slot_number x) noexcept;
/// The value of such a node.
inline nlohmann::json json_of(const path_store& store, slot_number x, bool typed = false) {
  return json_of(store, x, shown_kind(store, x), typed);
}

}  // namespace hearsay::detail
