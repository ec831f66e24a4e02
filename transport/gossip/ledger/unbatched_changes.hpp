// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstdint>

#include <hearsay/gossip/message.hpp>

namespace hearsay::gossip {

/// Counts the changes of objects that the version vector does not show: a part of a peer's copy, or a delta
/// that was set aside and is merged later. Frames call them *strays*.
///
/// > The count rises with each such change, so a peer that reads an object in parts notices it.
class unbatched_changes {
 public:
  /// The number of such changes.
  std::uint64_t count() const { return count_; }
  /// Notes such a change of an object. A peer that is reading it has to begin again.
  void add(const object_key& key) { last_in_group_[stray_group(key.name)] = ++count_; }
  /// The same for all objects.
  void add() { last_in_group_.fill(++count_); }
  /// See `chunk::calm`.
  std::uint64_t calm_since(std::uint64_t strays) const;
  /// Continues above the count of an earlier process with this id. A peer that has read a part from that
  /// process must not continue with its cursor.
  void continue_from(timestamp start) { last_in_group_.fill(count_ = start.value); }

 private:
  std::uint64_t count_ = 0;
  std::array<std::uint64_t, 64> last_in_group_{};  // by `stray_group`
};

}  // namespace hearsay::gossip
