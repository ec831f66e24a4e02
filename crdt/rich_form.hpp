// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include <hearsay/crdt/detail/stores/run_table.hpp>
#include <hearsay/crdt/marks.hpp>

// What an undo and a restore have to know about the markers of docs/reference/rich-text.md. A plain text has
// none of these, apart from line ends.
namespace hearsay::detail {

inline constexpr char cell_start = '\x13';

/// The outermost tables, rows or cells in a text, each with both of its markers.
std::vector<std::string_view> frames_in(std::string_view text);

/// Takes the markers and their marks out of a step of undo, for each of its new blocks, rows, columns and
/// tables in which somebody else has typed. Without these markers, the words there would run together.
void spare_filled_frames(const text& in, run_table<bool>& inserted, std::span<const text_piece> erased,
                         std::vector<mark_change>& marked);

}  // namespace hearsay::detail
