// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/continuing.hpp>

namespace hearsay::detail {

/// How often `collect` must be called until a tombstone is removed.
inline constexpr std::uint8_t calls_to_stay = 6;

/// The ages of tombstones. Element i has the dots of those that have survived more than i calls of `collect`.
using tombstone_ages = std::array<causal_context, calls_to_stay>;

/// One walk over the tombstones of texts, marks and counters: what it may remove, and what it has found. By
/// default it does what hearsay::collect describes.
struct collection {
  /// True: each tombstone grows older, and the old ones are removed.
  bool by_age = true;
  /// If set, true for the writers that cannot continue a sum unnoticed. Their erased sums are removed at
  /// once.
  std::function<bool(replica_id)> finished{};
  /// If set, the tombstones first take these ages, which an earlier process has counted.
  const tombstone_ages* earlier = nullptr;
  /// If set, receives the ages that the tombstones have afterwards.
  tombstone_ages* later = nullptr;
  /// Tells the fields of a composite type apart; see `component`.
  std::uint64_t shift = 0;
  /// About how much memory the tombstones take that the walk has left.
  std::size_t kept_bytes = 0;
  /// If set, each counter shows the totals of this writer, and does not look at its tombstones.
  std::optional<std::pair<replica_id, total_visitor>> totals{};

  /// Returns the next age of the tombstones with these dots.
  std::uint8_t age(replica_id by, interval run, std::uint8_t before) const;
};

/// Calls the member `collect` of a type, or of a component that has this `shift`. A type of a program has a
/// `collect` without arguments, which counts on time.
template <class T>
T collect(T& x, collection& how, std::uint64_t shift = 0) {
  if constexpr (requires {
                  { x.collect(how) } -> std::same_as<T>;
                }) {
    how.shift += shift;
    T delta = x.collect(how);
    how.shift -= shift;
    return delta;
  } else if constexpr (requires {
                         { x.collect() } -> std::same_as<T>;
                       }) {
    return how.by_age ? x.collect() : T{};
  } else {
    return T{};
  }
}

/// Whether a type or a store contains sums that an erase leaves behind; see `dot_sums`.
template <class T>
concept contains_sums = requires {
  requires T::has_sums;
};

}  // namespace hearsay::detail
