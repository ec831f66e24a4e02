// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "crdt/document/text_reversal.hpp"
#include "imports.hpp"

namespace hearsay::js {

/// What JavaScript shows of a text within a document, once it has taken the steps. It finds the edits of
/// others by the dots of the characters. Only if no dot has stayed does it compare strings, for example when
/// a plain string becomes a text.
class text_view {
 public:
  using runs = detail::undoing::character_runs;

  const std::string& shown() const noexcept { return shown_; }
  /// Removes and returns the steps since the last call.
  json take_steps() { return std::exchange(steps_, json::array()); }

  /// Follows a text. Takes time for its runs, and for the characters that have changed.
  void follow(const detail::dot_text& current);
  /// Follows a plain string.
  void follow(std::string current);
  /// Notes an edit of this page, in bytes and in units of UTF-16. `dots` are those of all characters
  /// afterwards.
  void edit(std::size_t byte, std::size_t at, std::size_t count, std::string_view inserted, runs dots);

 private:
  std::string shown_;
  runs runs_;  // empty for a plain string
  json steps_ = json::array();
};

/// The beginning of a string with so many units of UTF-16. Throws std::out_of_range if there is none.
std::string_view first_units(std::string_view of, std::size_t count);

}  // namespace hearsay::js
