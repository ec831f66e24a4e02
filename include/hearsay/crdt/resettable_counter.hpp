// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/amount.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_counts.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The readable part of a resettable_counter.
class resettable_counter_contents {
 public:
  /// The value. Throws std::overflow_error if concurrent changes took it out of the range of std::int64_t.
  /// O(1).
  std::int64_t value() const;

  /// Prints the value.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

 protected:
  detail::dot_counts store_;

 private:
  std::string printed() const;
};

/// A counter that can be incremented, decremented and reset to zero. A reset cancels exactly the changes that
/// it has observed. None of them comes back, and no concurrent change is lost. As a value of an or_map it
/// grows, so use an or_counter there, or a counter_map.
///
///     hearsay::replica alice, bob;
///     hearsay::resettable_counter here, there;
///     there.merge(here.increment(alice, 5));
///     const auto zero = there.reset(bob);
///     here.increment(alice, 2);  // not seen by bob
///     here.merge(zero);          // here.value() == 2
///
/// A change by `amount` takes the replica's next `amount` dots. Each live dot counts 1 up or down, and a
/// reset removes the dots that it has observed. (Sums under one dot would bring back what was reset: Baquero,
/// Almeida and Lerche, "The problem with embedded CRDT counters and a solution", 2016.)
///
/// Consecutive dots are stored as one interval, so a replica that only increments needs a single one,
/// whatever the amounts. In an or_map, all keys share the dots. Increments that alternate between keys
/// therefore take one interval each, until they are reset. Each replica can count up to 2^64 - 1 in total per
/// object, including decrements and what was reset.
class resettable_counter : public causal<resettable_counter, resettable_counter_contents> {
 public:
  /// See hearsay::reports_changes.
  using reports_changes = resettable_counter;

  /// Adds `amount`, a value of any integer type. Returns the delta, which is bottom if `amount` is 0. Throws
  /// std::invalid_argument if `amount` is negative, and std::overflow_error if the value would exceed
  /// 2^63 - 1 or the replica has too few dots left. O(log n) for n intervals. Strong exception guarantee.
  resettable_counter increment(replica& by, detail::amount amount = 1) {
    return count(by, amount.value, false);
  }
  /// Subtracts `amount`. Otherwise the same as `increment`; the lowest value is -2^63.
  resettable_counter decrement(replica& by, detail::amount amount = 1) {
    return count(by, amount.value, true);
  }

  /// Resets the counter to zero. Returns the delta, which is bottom if there was nothing to reset. O(n) for n
  /// intervals. Strong exception guarantee.
  resettable_counter reset(replica&);

 private:
  resettable_counter count(replica& by, std::uint64_t amount, bool down);
};

template <>
struct name_of<resettable_counter> {
  static std::string get() { return "resettable_counter"; }
};

}  // namespace hearsay
