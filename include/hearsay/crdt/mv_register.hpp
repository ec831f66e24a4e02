// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_values.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The readable part of an mv_register. Below, n is the number of values.
template <class T>
class mv_register_contents {
 public:
  /// The type of the values.
  using value_type = T;

  /// The values in ascending order. A value that was written several times concurrently appears as often. O(n
  /// log n).
  std::vector<T> values() const {
    std::vector<T> all;
    all.reserve(size());
    store_.for_each([&](dot, const T& value) { all.push_back(value); });
    std::ranges::sort(all, detail::ascending());
    return all;
  }
  /// The number of values. O(1).
  std::size_t size() const noexcept { return store_.size(); }
  /// Whether there is no value. O(1).
  bool empty() const noexcept { return size() == 0; }

  /// Whether the content can be printed.
  static constexpr bool prints = detail::can_print<T>;
  /// Prints the values in braces, in ascending order.
  fmt::appender print(fmt::appender out) const requires prints { return detail::print_sorted(out, values()); }

 protected:
  detail::dot_values<T> store_;
};

/// A register that keeps the values of all concurrent writes, for the user to choose from. The next write
/// replaces all values that its writer has seen.
///
///     hearsay::replica alice, bob;
///     hearsay::mv_register<std::string> here, there;
///     here.set(alice, "red");
///     there.set(bob, "blue");
///     here.merge(there);         // here.values() == {"blue", "red"}
///     here.set(alice, "violet");  // here.values() == {"violet"}
///
/// (MVRegister of Almeida, Shoker and Baquero, "Delta State Replicated Data Types", 2018.) `T` must be a
/// register_value (total_order.hpp), be serializable with cereal, and move without throwing. Below, n is the
/// number of concurrent values.
template <class T>
class mv_register : public causal<mv_register<T>, mv_register_contents<T>> {
  static_assert(detail::require_value<T>());

 public:
  /// See hearsay::reports_changes.
  using reports_changes = mv_register;

  /// Writes a value. Returns the delta. O(n). Throws exhausted_error if the replica has no counter left.
  /// Strong exception guarantee.
  mv_register set(replica& by, T value) {
    detail::journal::require_sendable<2>(this, value);
    mv_register delta;
    this->store_.write(this->context_, by.author(), std::move(value), delta.context_, delta.store_);
    return report(*this, std::move(delta));
  }

  /// Removes all values. Returns the delta, which is bottom if there are none. O(n). Strong exception
  /// guarantee.
  mv_register clear(replica&) {
    mv_register delta;
    this->store_.clear(delta.context_);
    return report(*this, std::move(delta));
  }
};

template <class T>
struct name_of<mv_register<T>> {
  static std::string get() { return "mv_register<" + type_name<T>() + ">"; }
};

}  // namespace hearsay
