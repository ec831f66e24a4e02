// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <bit>
#include <compare>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/detail/byte_archive.hpp>
#include <hearsay/crdt/detail/int128.hpp>
#include <hearsay/crdt/metrics.hpp>

namespace hearsay {

/// A place in the content of a state. Each type has its own order: a causal type is ordered by dot, a counter
/// by replica, an lww_map by the stamps of its entries, and a set without dots by the hashes of its elements.
/// Other types have all their content at the first place.
struct place {
  std::uint64_t field = 0;   ///< the field of a composite type
  std::uint64_t first = 0;   ///< the replica id, the timestamp, or one half of the hash
  std::uint64_t second = 0;  ///< the counter, the replica id, or the other half

  /// Compares the members in order.
  friend auto operator<=>(const place&, const place&) = default;
};

/// The content of a state from one place up to another one, which is not included. By default, this is all
/// content.
struct range {
  place from{};                                                 ///< the first place
  place to{(std::numeric_limits<std::uint64_t>::max)(), 0, 0};  ///< the place after the last one
  /// Tombstones that were written earlier are left out. Nodes remove them at different times.
  timestamp tombstones_from{};
  /// So are entries whose deadline is earlier.
  deadline endings_from = deadline::from_milliseconds(0);

  /// Whether the place is in this range.
  bool contains(const place& at) const noexcept { return from <= at && at < to; }

  /// The part of this range within `count` fields, the first of which has the number `first`. The result
  /// counts the fields from 0.
  range within(std::uint64_t first, std::uint64_t count) const noexcept {
    const auto moved = [&](const place& at) {
      if (at.field < first) return place{};
      return at.field - first < count ? place{at.field - first, at.first, at.second} : place{count, 0, 0};
    };
    return {moved(from), moved(to), tombstones_from, endings_from};
  }
};

/// A sum of keyed hashes, modulo 2^128. It stands for the content of a range: equal contents have equal
/// summaries, and different ones have different summaries, but for a negligible chance. The summaries of
/// adjacent ranges add up to that of both. It is `unsigned __int128`, or a class with the same operators
/// except division if the compiler lacks that type.
using summary = detail::uint128;

static_assert(std::endian::native == std::endian::little,
              "hearsay: big-endian machines are not supported. Summaries hash numbers as they lie in memory, "
              "so such a machine would never agree with the others.");

/// The secret of the nodes that compare summaries. Someone without it cannot choose contents that differ and
/// have the same summary.
class summary_key {
 public:
  /// Derives the key from a secret of any length.
  explicit summary_key(std::span<const std::byte> secret);

  /// A hash of some numbers.
  template <std::same_as<std::uint64_t>... Numbers>
  summary operator()(Numbers... numbers) const {
    const std::array all{numbers...};
    return of_bytes(all.data(), sizeof all);
  }
  /// A hash of some bytes.
  summary of_bytes(const void* data, std::size_t size) const;
  /// A hash of everything that cereal saves of a value.
  template <class T>
  summary of_value(const T& value) const {
    hasher to(*this);
    to(value);
    return to.hash;
  }

 private:
  struct hasher : detail::byte_archive<hasher> {
    explicit hasher(const summary_key& k) : key(k) {}
    void take(const void* data, std::size_t size) { add(key.of_bytes(data, size)); }
    void take_size(std::uint64_t number) { add(number); }
    void add(summary next) {
      const std::array both{hash, next};
      hash = key.of_bytes(both.data(), sizeof both);
    }

    const summary_key& key;
    summary hash = 0;
  };

  std::array<std::uint64_t, 24> secret_;
};

namespace detail {
/// The whole summary of a type that computes it in steps.
summary summary_of_all_steps(const auto& state, const range& within, const summary_key& key) {
  summary sum = 0;
  for (cursor at; !at.end;) sum += state.summary(at, within, key);
  return sum;
}
}  // namespace detail

}  // namespace hearsay
