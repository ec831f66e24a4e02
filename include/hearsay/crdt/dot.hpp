// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The name of one event of one object: event number `counter` of the replica `by`. Counters start at 1 and
/// never repeat. Dots are ordered by replica, then by counter. This order is called dot order.
struct dot {
  replica_id by;              ///< the replica that caused the event
  std::uint64_t counter = 0;  ///< the number of the event; no event has number 0

  /// Dot order.
  friend auto operator<=>(const dot&, const dot&) = default;

  /// Prints the replica id and the counter, with a colon between them.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

  /// Encodes or decodes the dot with cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(by), CEREAL_NVP(counter));
  }

 private:
  std::string printed() const;
};

/// The dot that prints as this text, or nothing if there is none.
std::optional<dot> parse_dot(std::string_view text) noexcept;

/// The counters from `lo` to `hi`, both included.
struct interval {
  std::uint64_t lo = 0;  ///< the first counter
  std::uint64_t hi = 0;  ///< the last counter

  /// Whether the counter is in the interval.
  constexpr bool contains(std::uint64_t counter) const noexcept { return lo <= counter && counter <= hi; }

  /// Orders by `lo`, then by `hi`.
  friend auto operator<=>(const interval&, const interval&) = default;

  /// Prints the counter, or the first and the last with a hyphen between them.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

 private:
  std::string printed() const;
};

namespace detail {
/// Throws a collision_error for a dot that names two different events.
[[noreturn]] void throw_collision(dot which);
}  // namespace detail

template <>
struct name_of<dot> {
  static std::string get() { return "dot"; }
};

}  // namespace hearsay
