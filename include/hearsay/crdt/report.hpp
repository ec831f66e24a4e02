// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <type_traits>
#include <utility>

#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/detail/journal.hpp>

namespace hearsay {
namespace detail {

/// The work of `report`, for a mutator that returns its delta itself. That saves moving the delta, which
/// takes as long as a small mutation.
template <class T>
void report_in_place(const T& state, const T& delta) {
  if (journal::may_run() && !hearsay::is_bottom(delta)) journal::tell(state, delta, false);
}

}  // namespace detail

/// The last line of a mutator whose callers may ignore the delta: reports the delta to the update that runs
/// on the calling thread, and returns it. Declare `reports_changes` in the type if all its mutators do this:
///
///     struct tally {
///       using reports_changes = tally;
///       tally count(hearsay::replica& me) {
///         tally delta;
///         delta.counter = counter.increment(me);
///         return hearsay::report(*this, std::move(delta));
///       }
///       void merge(const tally& other) {
///         counter.merge(other.counter);
///         hearsay::report_merge(*this, other);
///       }
///       hearsay::g_counter counter;
///     };
///
/// A mutator that calls others of the same object reports what these have not reported. Outside of an update,
/// this does nothing.
template <detail::checked_if_merging T>
T report(const T& state, std::type_identity_t<T>&& delta) {
  static_assert(reports_changes<T>,
                "hearsay: a type whose mutators call `report` declares `using reports_changes = T;`");
  detail::report_in_place<T>(state, delta);
  return std::move(delta);
}
/// The same, and leaves the delta as it is.
template <detail::checked_if_merging T>
T report(const T& state, const std::type_identity_t<T>& delta) {
  return report(state, T(delta));
}

/// The first line of a mutator that stores values in plain members. Within an update, throws
/// `std::length_error` or `std::invalid_argument` if the values cannot be sent, as the mutators of hearsay
/// do.
template <detail::checked_if_merging T, class... Values>
void require_sendable(const T& state, const Values&... values) {
  detail::journal::require_sendable<1>(&state, values...);
}

/// The last line of `merge`. See `report`.
template <detail::checked_if_merging T>
void report_merge(const T& state, const T& other) {
  detail::journal::tell(state, other, true);
}

}  // namespace hearsay
