// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace program {

/// Removes the first line from text without line feeds. A carriage return ends a line, except within a quoted
/// word.
std::string take_line(std::string_view& text);

/// Splits a line of `hearsay batch` into words. Blanks separate them. A word in quotation marks or
/// apostrophes can contain blanks. In quotation marks, `\"` and `\\` stand for the second character, and
/// every other backslash for itself. A line that begins with # has no words. Throws `std::invalid_argument`
/// if a word does not end.
std::vector<std::string> words_of(const std::string& line);

/// Removes the byte order mark from the first line of a file. Throws `std::invalid_argument` if the file is
/// in UTF-16.
void remove_mark(std::string& first_line);

}  // namespace program
