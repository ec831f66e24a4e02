// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "transport/spaces/space_table.hpp"

namespace hearsay::spaces {

/// The spaces that this server has given up, because other servers have them now. It sends their clients on,
/// since it would show them an empty space. Unlike a deletion, this never reaches a partner or a client's
/// copy.
///
/// > The store gets the mark of a space before it erases the space.
class moved_spaces {
 public:
  /// Reads the marks.
  moved_spaces(store& disk, space_table& table);

  bool contains(const std::string& space) const { return writes_.contains(space); }
  /// See `server::erase_moved`.
  std::uint64_t add(const std::string& space, instant now);
  /// Notes that a partner shares this space. The server then keeps a copy again.
  void on_listed(const std::string& space);

 private:
  store& disk_;
  space_table& table_;
  std::map<std::string, std::uint64_t> writes_;  // the one that erases each space, or 0 after a restart
};

inline refusal has_moved() { return refusal("the space has moved to another server", reason::busy); }

}  // namespace hearsay::spaces
