// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include <hearsay/crdt/text.hpp>

// Functions of `text_contents` for a bare store, such as that of a text within a document.
namespace hearsay::detail {

/// See `text_contents::convert`.
std::size_t converted(const dot_text& in, std::size_t position, text_unit from, text_unit to);
/// See `text_contents::anchor`.
text_anchor anchor_in(const dot_text& in, std::size_t position, text_side side = text_side::left);
/// See `text_contents::position`.
std::optional<std::size_t> position_in(const dot_text& in, const text_anchor& anchor);

/// The length of a string, which has to be valid UTF-8.
std::size_t length_in(text_unit unit, std::string_view string);

}  // namespace hearsay::detail
