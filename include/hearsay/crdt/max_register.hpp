// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <string>
#include <utility>

#include <hearsay/crdt/detail/extreme_register.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The largest value that was ever written. Initially there is none.
///
///     hearsay::replica alice, bob;
///     hearsay::max_register<int> here, there;
///     const auto delta = here.raise(alice, 5);
///     there.raise(bob, 7);
///     there.merge(delta);  // *there.get() == 7
///
/// Merge keeps the larger of both values. Totally ordered values are the simplest lattice (Shapiro et al.,
/// "Conflict-free Replicated Data Types", 2011). `T` must have a total order (total_order.hpp) and move
/// without throwing. The clock and id of the writer are neither used nor stored.
template <class T>
class max_register : public detail::extreme_register<max_register<T>, T, detail::descending> {
  static_assert(detail::require_key<T>());

 public:
  /// Writes `value` if it is larger than the current one. Returns the delta, which is bottom if nothing
  /// changed. Needs one comparison if `value` loses; otherwise two, and a copy. Strong exception guarantee.
  max_register raise(replica&, T value) {
    detail::journal::require_sendable<2>(this, value);
    return this->offer(std::move(value));
  }
};

template <class T>
struct name_of<max_register<T>> {
  static std::string get() { return "max_register<" + type_name<T>() + ">"; }
};

}  // namespace hearsay
