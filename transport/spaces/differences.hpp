// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "transport/spaces/loaded_space.hpp"

namespace hearsay::spaces {

/// Knows whether the store may lack something that a partner has of one space.
///
/// > Neither time nor the sleep of the space ends a difference. Only the data on the disk does.
class differences {
 public:
  /// Notes that a partner has the space, and with which content if it rests there. With `must_wake`, this
  /// server's own fingerprint proves nothing.
  void add(server::connection partner, const std::optional<fingerprint>& theirs, bool must_wake) {
    difference& known = partners_[partner];
    known = {theirs, must_wake || known.must_wake};
  }
  void remove(server::connection partner) { partners_.erase(partner); }

  /// @name These return true if the store has just got the last of what the partners have reported.
  /// @{
  bool compare(const fingerprint& resting);
  /// `confirmed` is that of the store. If the server `has_partners`, any write may have come from them.
  bool compare(const loaded_space& awake, std::uint64_t confirmed, bool has_partners);
  /// @}

  /// True while the space has to be awake, in order to copy from a partner.
  bool need_copy() const { return !partners_.empty(); }
  bool need_copy_from(server::connection partner) const { return partners_.contains(partner); }
  /// True if a partner has the same version vector, but other states.
  bool need_audit(const fingerprint& own) const;
  /// Also true while later updates of a partner are on their way to the disk.
  bool exist() const { return need_copy() || awaited_write_ != 0; }

 private:
  static constexpr std::uint64_t unknown_write = UINT64_MAX;

  struct difference {
    std::optional<fingerprint> theirs;
    bool must_wake = false;
    std::uint64_t ends_with = unknown_write;  // the store's number of the write that completes the copy
  };

  std::map<server::connection, difference> partners_;
  std::uint64_t awaited_write_ = 0;
};

}  // namespace hearsay::spaces
