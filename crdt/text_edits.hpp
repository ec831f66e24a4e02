// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

namespace hearsay::detail {

/// Replaces some bytes of a string.
struct byte_edit {
  std::size_t from, to;
  std::string_view inserted;  ///< a part of the new string

  friend bool operator==(const byte_edit&, const byte_edit&) = default;
};

/// The edits of `now` that do what leads from `before` to `after`, in ascending order. They leave alone what
/// leads from `before` to `now`, and never split a character. Words that have stayed are in no edit, unless
/// some hundred words differ.
std::vector<byte_edit> text_edits(std::string_view before, std::string_view after, std::string_view now);

/// The edits from one version of a text to another, in ascending order. It compares lines first, and then the
/// words of those that differ. So words stay also if thousands of others have changed.
std::vector<byte_edit> version_edits(std::string_view before, std::string_view after);

}  // namespace hearsay::detail
