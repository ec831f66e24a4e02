// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <stdexcept>

namespace hearsay::gossip {

/// What a node is in a *space*: a small cluster whose clients talk only to servers. See
/// docs/internals/spaces.md.
enum class role : std::uint8_t {
  server,  ///< keeps the space, and passes updates on
  writer,  ///< a client that may change the space
  reader,  ///< a client that may not
  /// Only for `engine::attach`: another client of the same user on the same device, such as a tab of the
  /// browser. It exchanges updates, but counts as no copy.
  sibling,
};

/// Why a client may not change its space.
enum class write_ban : std::uint8_t {
  none,
  reader,      ///< its token only allows to read
  other_user,  ///< its data belong to another user than its token
  deleted,     ///< the space was deleted
};

/// A client has tried to change a space that it may not change.
class access_error : public std::runtime_error {
 public:
  /// The message names the cause, and what to do.
  explicit access_error(write_ban cause = write_ban::reader) : std::runtime_error(text_of(cause)) {}

 private:
  static const char* text_of(write_ban cause) {
    if (cause == write_ban::deleted)
      return "the space of this node was deleted: use a space with another name";
    if (cause == write_ban::other_user)
      return "the data of this node belong to another user than its token: give each user a folder of their "
             "own";
    return "this node may only read its space, unless that was deleted: get a token with the access 'write'";
  }
};

}  // namespace hearsay::gossip
