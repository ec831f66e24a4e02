// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace hearsay {

/// The kinds of an `any_object`. The first six stand for the types of the same names in hearsay/common.hpp.
enum class kind : std::uint8_t {
  counter,       ///< a number that goes up and down
  counters,      ///< counters by key
  set,           ///< a set of strings
  map,           ///< strings by key
  text,          ///< a text with marks
  expiring_map,  ///< strings by key, each with an optional lifetime
  document,      ///< any JSON value: `hearsay::document`
  tree,          ///< a tree of JSON values: `hearsay::tree<hearsay::document>`
};

/// All kinds, in the order above.
inline constexpr std::array all_kinds{kind::counter, kind::counters,     kind::set,      kind::map,
                                      kind::text,    kind::expiring_map, kind::document, kind::tree};

/// The name of the enumerator.
std::string_view to_string(kind which) noexcept;
/// The kind with this name, or nothing if there is none.
std::optional<kind> kind_named(std::string_view name) noexcept;
/// The kind of a type as `node::objects` names it, such as "or_set<string>". Nothing for any other type.
std::optional<kind> kind_of_type(std::string_view type);

}  // namespace hearsay
