// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <fmt/format.h>

#include <string>
#include <utility>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/detail/extreme_register.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

namespace detail {

template <class T>
struct stamped_value {
  T value{};
  stamp written;

  using own_equality = void;
  friend bool operator==(const stamped_value& a, const stamped_value& b) {
    return a.written == b.written && detail::same(a.value, b.value);
  }

  static constexpr bool prints = can_print<T>;
  fmt::appender print(fmt::appender out) const requires prints { return print_value(out, value); }

  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(value), CEREAL_NVP(written));
  }
};

struct later_write {
  bool operator()(const auto& a, const auto& b) const {
    if (a.written == b.written && !detail::same(a.value, b.value)) {
      throw collision_error(
          fmt::format("lww_register: two different values have the stamp {}: two replicas use the same id; "
                      "give one of them a new id",
                      a.written));
    }
    return a.written > b.written;
  }
};

}  // namespace detail

/// A register in which the latest write wins. Writes are ordered by their stamps: first by the writer's
/// hybrid logical clock, then by replica id. Initially there is no value.
///
///     hearsay::replica alice, bob;
///     hearsay::lww_register<std::string> here, there;
///     there.merge(here.set(alice, "red"));
///     there.set(bob, "blue");  // later than the write it replaces, even if bob's clock is slow
///     here.merge(there);       // *here.get() == "blue"
///
/// This is the LWW-register of Shapiro et al., "A comprehensive study of Convergent and Commutative
/// Replicated Data Types", 2011, with hybrid clocks (Kulkarni et al., 2014). Of several concurrent writes,
/// only one is kept. Use an mv_register if that matters. `T` must be a register_value (total_order.hpp) and
/// move without throwing.
template <class T>
class lww_register
    : public detail::extreme_register<lww_register<T>, detail::stamped_value<T>, detail::later_write> {
  static_assert(detail::require_value<T>());
  using base = detail::extreme_register<lww_register, detail::stamped_value<T>, detail::later_write>;

 public:
  /// Writes a value. The write is later than every timestamp that the replica's clock has seen, and later
  /// than the write that it replaces. Returns the delta. O(1). Throws std::overflow_error if no later
  /// timestamp exists. Strong exception guarantee.
  lww_register set(replica& by, T value) {
    detail::journal::require_sendable<3>(this, value);
    return this->offer({std::move(value), {by.time().now(newest()), by.id()}});
  }

  /// The value, or null if nothing was ever written. Valid until the register changes. O(1).
  const T* get() const& noexcept HEARSAY_LIFETIME_BOUND {
    return base::get() ? &base::get()->value : nullptr;
  }
  /// A copy, because a pointer would outlive a temporary register.
  optional_copy<T> get() const&& { return optional_copy<T>(std::as_const(*this).get()); }
  /// The timestamp of the value, or zero if nothing was ever written. O(1).
  timestamp newest() const noexcept { return fingerprint().time; }
  /// Changes whenever the state changes; see fingerprint_of. O(1).
  stamp fingerprint() const noexcept { return base::get() ? base::get()->written : stamp{}; }

  /// The size of the state, which records the writer of the value. O(1).
  hearsay::metrics metrics() const {
    auto size = base::metrics();
    size.replicas = size.items;
    return size;
  }
};

template <class T>
struct name_of<lww_register<T>> {
  static std::string get() { return "lww_register<" + type_name<T>() + ">"; }
};

}  // namespace hearsay
