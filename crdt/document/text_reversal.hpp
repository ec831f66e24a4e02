// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include <hearsay/document/document.hpp>

/// Takes back the edit of a text by the dots of its characters. A comparison of strings could not tell them
/// from equal characters of other people.
namespace hearsay::detail::undoing {

/// Neighbouring characters with consecutive dots.
struct character_run {
  replica_id by;
  std::uint64_t first, last;

  friend bool operator==(const character_run&, const character_run&) = default;
};
/// The dots of a text, in its order. Each run is as long as possible.
using character_runs = std::vector<character_run>;

/// The runs of some characters.
character_runs runs_in(const dot_text& text, std::size_t position, std::size_t count);
/// The runs of the text at a node.
character_runs runs_at(const document& x, slot_number text);

/// Erases the characters that only `after` has, and restores those that only `before` has, whose string is
/// `old`. Returns false and changes nothing if the text has lost some of these dots, because it is a copy.
bool reverse_edit(document& x, replica& by, slot_number text, std::string_view old,
                  const character_runs& before, const character_runs& after);

}  // namespace hearsay::detail::undoing
