// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <charconv>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>

namespace hearsay::websocket {

/// The path and the query of a request, with `%XX` decoded.
struct target {
  /// Throws `std::invalid_argument`.
  explicit target(std::string_view text) : path(decoded(take(text, '?'))) {
    while (!text.empty()) {
      std::string_view pair = take(text, '&');
      std::string name = decoded(take(pair, '='));
      query[std::move(name)] = decoded(pair);
    }
  }

  std::string path;
  std::map<std::string, std::string> query;

  /// Replaces each `%XX`. Throws `std::invalid_argument`.
  static std::string decoded(std::string_view text) {
    std::string made;
    for (std::size_t i = 0; i < text.size(); ++i) {
      unsigned code = static_cast<unsigned char>(text[i]);
      if (code == '%') {
        const char* const first = text.data() + i + 1;
        if (text.size() - i < 3 || std::from_chars(first, first + 2, code, 16).ptr != first + 2)
          throw std::invalid_argument("two hexadecimal digits must follow each % in the address");
        i += 2;
      }
      made += static_cast<char>(code);
    }
    return made;
  }

 private:
  static std::string_view take(std::string_view& from, char until) {
    const std::string_view front = from.substr(0, from.find(until));
    from.remove_prefix(std::min(front.size() + 1, from.size()));
    return front;
  }
};

}  // namespace hearsay::websocket
