// SPDX-License-Identifier: BSL-1.0
#include "words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <stdexcept>

namespace program {
namespace {

constexpr const char* blanks = " \t\r\v\f";

}  // namespace

std::string take_line(std::string_view& text) {
  std::size_t at = text.find_first_not_of(" \t\v\f");
  const bool comment = at != std::string::npos && text[at] == '#';
  for (; at < text.size() && text[at] != '\r'; ++at) {
    const char quote = text[at];
    const bool begins_word = at == 0 || std::strchr(blanks, text[at - 1]) != nullptr;
    if (comment || !begins_word || (quote != '"' && quote != '\'')) continue;
    std::size_t end = at + 1;
    while (end < text.size() && text[end] != quote) end += quote == '"' && text[end] == '\\' ? 2 : 1;
    if (end < text.size()) at = end;
  }
  std::string line(text.substr(0, at));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  return line;
}

std::vector<std::string> words_of(const std::string& line) {
  std::vector<std::string> words;
  for (std::size_t at = 0; (at = line.find_first_not_of(blanks, at)) != std::string::npos;) {
    const char first = line[at];
    if (words.empty() && first == '#') break;
    std::string& word = words.emplace_back();
    if (first != '"' && first != '\'') {
      const std::size_t end = std::min(line.find_first_of(blanks, at), line.size());
      word = line.substr(at, end - at);
      at = end;
      continue;
    }
    for (++at; at < line.size() && line[at] != first; ++at) {
      const bool escape = first == '"' && line[at] == '\\' && at + 1 < line.size() &&
                          (line[at + 1] == '"' || line[at + 1] == '\\');
      if (escape) ++at;
      word += line[at];
    }
    if (at == line.size())
      throw std::invalid_argument(first == '"' ? "a quotation mark is not closed"
                                               : "an apostrophe is not closed");
    if (++at < line.size() && std::strchr(blanks, line[at]) == nullptr)
      throw std::invalid_argument(fmt::format("a blank is missing after {}{}{}", first, word, first));
  }
  return words;
}

void remove_mark(std::string& first_line) {
  if (first_line.starts_with("\xef\xbb\xbf")) first_line.erase(0, 3);
  if (first_line.starts_with("\xff\xfe") || first_line.starts_with("\xfe\xff") ||
      first_line.find('\0') != std::string::npos)
    throw std::invalid_argument("these commands are in UTF-16: save them as UTF-8");
}

}  // namespace program
