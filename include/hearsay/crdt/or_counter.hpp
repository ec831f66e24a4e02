// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/detail/amount.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_sums.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The readable part of an or_counter.
class or_counter_contents {
 public:
  /// The value. Throws std::overflow_error if concurrent changes took it out of the range of std::int64_t.
  /// O(1).
  std::int64_t value() const { return store_.value(); }

  /// Prints the value.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

 protected:
  detail::dot_sums store_;

 private:
  std::string printed() const;
};

/// A counter as a field of a `record` or a value of an or_map. It can be incremented, decremented, and reset
/// to zero. A reset, and an erase of the map or the record, cancels exactly the changes that it has observed.
///
///     hearsay::replica alice, bob;
///     hearsay::or_counter here, there;
///     there.merge(here.increment(alice, 5));
///     const auto zero = there.reset(bob);
///     here.increment(alice, 2);  // not seen by bob
///     here.merge(zero);          // here.value() == 2
///
/// It keeps a sum for each replica that has counted. So its size does not depend on the number of changes,
/// while a resettable_counter in a map grows with each increment that alternates between keys. For counters
/// by key, a `counter_map` is simpler. Its documentation says how long a reset counter takes memory.
class or_counter : public causal<or_counter, or_counter_contents> {
 public:
  /// See hearsay::reports_changes.
  using reports_changes = or_counter;

  /// Adds `amount`, a value of any integer type. Returns the delta, which is bottom if `amount` is 0. Throws
  /// std::invalid_argument if `amount` is negative, and std::overflow_error if the value would leave the
  /// range of std::int64_t. O(log n) for n replicas. Strong exception guarantee. `until` is the deadline of
  /// the counter if nobody has counted yet.
  or_counter increment(replica& by, detail::amount amount = 1, deadline until = {}) {
    return count(by, amount.value, false, until);
  }
  /// Adds 1 to a counter that ends at a deadline.
  or_counter increment(replica& by, deadline until) { return increment(by, 1, until); }
  /// Subtracts `amount`. Otherwise the same as `increment`.
  or_counter decrement(replica& by, detail::amount amount = 1, deadline until = {}) {
    return count(by, amount.value, true, until);
  }

  /// Resets the counter to zero. Returns the delta, which is bottom if there was nothing to reset. O(n) for n
  /// replicas. Strong exception guarantee.
  or_counter reset(replica&);

 private:
  or_counter count(replica& by, std::uint64_t amount, bool down, deadline until);
};

template <>
struct name_of<or_counter> {
  static std::string get() { return "or_counter"; }
};

}  // namespace hearsay
