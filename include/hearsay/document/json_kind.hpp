// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <cstdint>
#include <string_view>

#include <hearsay/document/detail/json_version.hpp>

namespace hearsay {

/// What a value of a document is, and so how it merges. If replicas write different kinds to one path at the
/// same time, the last of this list shows.
enum class json_kind : std::uint8_t {
  absent,   ///< nothing is at the path
  scalar,   ///< null, a boolean, a number, a string or an atom; the latest write wins
  counter,  ///< a number to which everybody adds
  text,     ///< a string that everybody edits
  list,     ///< a JSON array
  map,      ///< a JSON object
};

/// The name of the enumerator.
std::string_view to_string(json_kind which) noexcept;

/// @name Values that merge in another way than their JSON type suggests
/// Put them anywhere into a value that you write to a document. They are binary values of nlohmann json,
/// which JSON text cannot contain. A document returns them as plain JSON.
/// @{

/// A string that several people edit with `document::splice`.
nlohmann::json as_text(std::string_view characters = {});
/// A number that several people change with `document::increment`.
nlohmann::json as_counter(std::int64_t start = 0);
/// An array or object that is only replaced as a whole, such as a point or a colour. Throws like
/// `document::set`.
nlohmann::json as_atom(const nlohmann::json& value);
/// @}

}  // namespace hearsay
