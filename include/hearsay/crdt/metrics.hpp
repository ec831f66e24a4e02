// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <compare>
#include <cstddef>
#include <cstdint>

#include <hearsay/crdt/detail/print.hpp>

namespace hearsay {

/// The size of a state.
struct metrics {
  std::size_t items = 0;      ///< what a user would count: elements, live entries, one for a counter
  std::size_t dots = 0;       ///< stored units: live dots, entries with tombstones, counter entries
  std::size_t replicas = 0;   ///< writers that the state records
  std::size_t intervals = 0;  ///< intervals of the causal context; equal to `replicas` if it has no gaps
  std::size_t bytes = 0;      ///< memory, without heap memory that elements own

  /// Whether all numbers are equal.
  friend bool operator==(const metrics&, const metrics&) = default;

  /// Adds each number of `other`.
  metrics& operator+=(const metrics& other) {
    items += other.items;
    dots += other.dots;
    replicas += other.replicas;
    intervals += other.intervals;
    bytes += other.bytes;
    return *this;
  }

  /// Prints each number after its name.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

 private:
  std::string printed() const;
};

/// The position of a walk over the parts of a state; see hearsay::part. A default-constructed cursor is at
/// the beginning.
struct cursor {
  std::uint64_t first = 0;   ///< the meaning depends on the data type
  std::uint64_t second = 0;  ///< the meaning depends on the data type
  bool end = false;          ///< true if nothing is left
  /// The position within a composite type, see product. Few other types use it.
  std::uint64_t field = 0;

  /// Compares all members in order.
  friend auto operator<=>(const cursor&, const cursor&) = default;

  /// Prints `field:first.second end`. A `field` of 0 is left out, and so is `end` while something is left.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

  /// Encodes or decodes the cursor with cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(first), CEREAL_NVP(second), CEREAL_NVP(end), CEREAL_NVP(field));
  }

 private:
  std::string printed() const;
};

}  // namespace hearsay
