// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include <hearsay/crdt/concepts.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

class any_value;

/// The secret of hashes that no other cluster compares.
inline const summary_key& plain_key() {
  static const summary_key key({});
  return key;
}

/// What nodes remove from objects, each at its own time, so that hashes leave it out.
struct cutoffs {
  timestamp tombstones_before{};                               ///< tombstones that were written earlier
  deadline deadlines_before = deadline::from_milliseconds(0);  ///< entries with an earlier deadline
  const summary_key* key = &plain_key();                       ///< the secret of the cluster, for hashes
  duration keep{0};                                            ///< see `options::keep_removals`
  std::uint64_t wall = 0;                                      ///< the time in milliseconds
  replica_id writer{};                                         ///< the id under which the node writes
  std::span<const replica_id> tickets{};  ///< further ids under which no other node can write
  bool may_write = true;                  ///< false if the node must not make an update of what it removes
};

/// Tombstones of an lww_map before this time have expired at `wall`. It rises in steps, so that two nodes
/// hardly ever hash with different times. `keep` is `options::keep_removals`.
timestamp tombstones_before(std::uint64_t wall, duration keep);
/// The size of these steps, in milliseconds.
std::uint64_t cutoff_step(duration keep);

/// The hash of a state without what has expired, made in steps. Equal states have equal hashes.
class state_hash {
 public:
  /// The hash of a state without content.
  static constexpr std::uint64_t no_content = 1;

  /// Hashes the next entries. Begins anew if something else has expired since the last step. `version` must
  /// change whenever the state does.
  void step(const any_value& state, std::uint64_t version, const cutoffs& expired);

  /// The version of the state at the first step.
  std::optional<std::uint64_t> version() const { return version_; }
  /// The hash, after the last step.
  std::optional<std::uint64_t> value() const {
    if (!at_.end) return std::nullopt;
    return total_ == 0 ? no_content : static_cast<std::uint64_t>(total_ >> 64);
  }

 private:
  struct terms {
    const summary_key* key = nullptr;
    timestamp tombstones_from{};
    deadline endings_from{};

    bool operator==(const terms&) const = default;
  };

  static terms terms_of(const any_value& state, const cutoffs& expired);

  summary total_ = 0;
  terms terms_;
  std::optional<std::uint64_t> version_;
  cursor at_;
};

}  // namespace hearsay::gossip
