// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "transport/spaces/link.hpp"
#include "transport/spaces/space_storage.hpp"

namespace hearsay::spaces {

/// Knows the size of a loaded space, and decides whether what a client has sent fits into it.
///
/// > No client takes a space beyond `overdraft` times its base. The base is the limit of that client, or the
/// > size that the space had when it was first found above a limit. It is saved, so that no load raises it.
class size_limit {
 public:
  /// What a client may do.
  struct writer {
    std::uint64_t limit = 0;
    bool overdraws = false;  ///< true while the server copies its objects; see the message `retry`
  };

  /// A comparison merges the new entries first, and the removals last. So there is room for the old entries,
  /// for the new ones, and for those of another client that has lost its connection halfway.
  static constexpr std::uint64_t overdraft = 3;

  /// Measures the objects.
  size_limit(gossip::engine& engine, space_storage& storage, instant now);

  /// Calls `work`, which uses the engine. `by` is empty if what it merges counts against no limit. If the
  /// result does not fit, returns the size that the space may have.
  std::optional<std::uint64_t> step(const std::optional<writer>& by, const std::function<void()>& work,
                                    instant now);
  /// At least the size of the objects.
  std::uint64_t bound() const { return measured_ + unmeasured(); }

 private:
  std::uint64_t unmeasured() const { return engine_.growth() - measured_growth_; }
  std::optional<std::uint64_t> count_entries() const;
  std::uint64_t measure(instant now);
  bool fits_above_limit(const writer& by, std::uint64_t allowed, std::uint64_t grown, instant now);

  gossip::engine& engine_;
  space_storage& storage_;
  std::uint64_t measured_ = 0;         // the size at the last `measure`
  std::uint64_t measured_growth_ = 0;  // `engine::growth` then
  std::uint64_t entries_ = 0;          // of all objects then
  std::uint64_t permitted_ = 0;        // the part of `unmeasured` that had the right to add to the size
  std::uint64_t credit_ = 0;           // the bytes that a full space takes until the next `measure`
};

}  // namespace hearsay::spaces
