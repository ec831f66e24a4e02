// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/spaces/store.hpp>

namespace hearsay::spaces {

/// Knows the latest time at which entries with a TTL have ended in a space that sleeps. A fingerprint does
/// not show such entries, so only this mark tells a corrected server that its fast clock has dropped some.
///
/// > The store gets the mark before the fingerprint of the space.
class expiry_mark {
 public:
  /// Reads the store, and throws what that throws.
  explicit expiry_mark(store& disk) : disk_(disk), until_(disk.find(name).value_or(stored_space()).bytes) {}

  /// `until` is the `gossip::engine::expired_until` of a space that goes to sleep.
  void raise(std::uint64_t until) {
    if (until > until_) disk_.write({.space = {.name = name, .bytes = until_ = until}});
  }
  /// True if any space may lack entries that are alive at `wall`.
  bool is_after(std::uint64_t wall) const { return until_ > wall + wall_clock::tolerance; }

 private:
  static constexpr const char* name = "hearsay.expired";  // a space without records, whose size is the time

  store& disk_;
  std::uint64_t until_;
};

}  // namespace hearsay::spaces
