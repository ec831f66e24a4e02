// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <string>

#include <hearsay/crdt/marks.hpp>
#include <hearsay/laws/alphabet.hpp>
#include <hearsay/laws/mutate.hpp>

namespace hearsay::laws {

/// @cond

/// Marks on a text that stays as it is. There is no model here, because their value depends on their text.
template <>
struct mutate<marks> {
  static marks apply(marks& x, replica& me, source& c) {
    static const text body = [] {
      replica writer(replica_id{1});
      return text().insert(writer, 0, "abcdef");
    }();
    const auto position = static_cast<std::size_t>(c.below(c.elements()) % 3);
    const auto count = static_cast<std::size_t>(1 + c.below(c.elements() + 1) % 4);
    const bool bold = c.below(c.elements()) % 2 == 0;
    const std::string name = bold ? "bold" : "link";
    const auto value = c.below(c.elements() + 1) % 3;
    if (value == 1) {
      c.note("remove({}, {}, {})", position, count, name);
      return x.remove(me, body, position, count, name);
    }
    c.note("add({}, {}, {}, {})", position, count, name, value);
    return x.add(me, body, {position, count, name, std::to_string(value), bold});
  }
};

/// @endcond
}  // namespace hearsay::laws
