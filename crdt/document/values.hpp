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
/// Whether a value is the result of `as_text`, `as_counter`, or for `scalar`, of `as_atom`.
bool is_wrapped(const nlohmann::json& value, json_kind kind);
/// The content of `as_text`.
std::string_view characters_in(const nlohmann::json& text);
/// The content of `as_counter`.
std::int64_t amount_in(const nlohmann::json& counter);
/// Whether a value is a string that needs a `json_item::heading`. Throws like `document::set` if it is.
bool is_long_string(const nlohmann::json& value);
/// The item for any other scalar, or for an atom. Throws like `document::set`.
json_item item_for(const nlohmann::json& scalar, timestamp written);

/// A value without `as_text`, `as_counter` or `as_atom` around it.
nlohmann::json unwrapped(const nlohmann::json& binary);

/// A scalar of a node. `typed` keeps texts, counters and atoms apart from plain JSON.
nlohmann::json json_of(const path_store& store, slot_number x, const json_item& scalar, bool typed);
/// What a node holds of one kind.
nlohmann::json json_of(const path_store& store, slot_number x, json_kind kind, bool typed);

/// See element_ids.hpp.
nlohmann::json ids_within(const path_store& store, slot_number x);

/// The kind of the root, or of a node that shows. An empty root is a map, and an empty element is null.
json_kind shown_kind(const path_store& store, slot_number x) noexcept;
/// The value of such a node.
inline nlohmann::json json_of(const path_store& store, slot_number x, bool typed = false) {
  return json_of(store, x, shown_kind(store, x), typed);
}

}  // namespace hearsay::detail
