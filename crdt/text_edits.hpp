// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace hearsay::detail {

/// Replaces some bytes of a string.
struct byte_edit {
  std::size_t from, to;
  std::string_view inserted;  ///< a part of the new string

  friend bool operator==(const byte_edit&, const byte_edit&) = default;
};

/// A word is a series of letters and digits, or any other single character, such as a Chinese one.
std::vector<std::string_view> words_of(std::string_view text);

using piece_span = std::span<const std::string_view>;
/// Inserts one piece of a new series, or else erases one of the old series. Both have come up to these
/// indexes.
struct piece_edit {
  std::size_t old, fresh;
  bool inserts;
};
/// The fewest such edits, in ascending order, unless it takes some hundred.
std::optional<std::vector<piece_edit>> shortest_script(piece_span a, piece_span b);

/// The fewest edits of words that lead from one text to another, unless some hundred words differ.
std::optional<std::vector<byte_edit>> shortest_edits(std::string_view old, std::string_view fresh);
/// Those, or else one edit for all that differs.
std::vector<byte_edit> word_edits(std::string_view old, std::string_view fresh);

/// The edits of `now` that do what leads from `before` to `after`, in ascending order. They leave alone what
/// leads from `before` to `now`, and never split a character. Words that have stayed are in no edit, unless
/// some hundred words differ.
std::vector<byte_edit> text_edits(std::string_view before, std::string_view after, std::string_view now);

}  // namespace hearsay::detail
