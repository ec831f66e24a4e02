// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <cereal/types/optional.hpp>
#include <fmt/format.h>

#include <cstddef>
#include <optional>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/detail/continuing.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/optional_copy.hpp>
#include <hearsay/crdt/report.hpp>

namespace hearsay::detail {

/// The base of registers that keep one of all values that were written: the one that is `Better` than the
/// others. `Better` is a strict total order.
template <class Self, class T, class Better>
class extreme_register : public assignable<Self> {
  static_assert(
      (std::is_nothrow_move_constructible_v<T> && std::is_nothrow_move_assignable_v<T>) ||
          std::is_array_v<T>,  // see `require_value`
      "hearsay: the value of a register must move without throwing: make its move operations noexcept");

 public:
  /// See hearsay::reports_changes.
  using reports_changes = Self;

  extreme_register() = default;
  extreme_register(const extreme_register&) = default;
  extreme_register(extreme_register&& other) noexcept
      : assignable<Self>(std::move(other)), best_(std::exchange(other.best_, std::nullopt)) {}
  extreme_register& operator=(const extreme_register& other) { return *this = extreme_register(other); }
  extreme_register& operator=(extreme_register&& other) noexcept {
    assignable<Self>::operator=(std::move(other));
    best_ = std::exchange(other.best_, std::nullopt);
    return *this;
  }

  /// The value, or null if nothing was ever written. Valid until the register changes. O(1).
  const T* get() const& noexcept HEARSAY_LIFETIME_BOUND { return best_ ? &*best_ : nullptr; }
  /// A copy, because a pointer would outlive a temporary register.
  optional_copy<T> get() const&& { return optional_copy<T>(best_ ? &*best_ : nullptr); }
  /// Whether nothing was ever written. O(1).
  bool is_bottom() const noexcept { return !best_; }
  /// Changes whenever the state changes; see fingerprint_of.
  Self fingerprint() const { return static_cast<const Self&>(*this); }

  /// The size of the state. O(1).
  hearsay::metrics metrics() const {
    const std::size_t count = is_bottom() ? 0 : 1;
    return {count, count, 0, 0, sizeof(Self)};
  }

  /// Whether both registers have the same value.
  friend bool operator==(const extreme_register& a, const extreme_register& b) {
    return a.best_ && b.best_ ? detail::same(*a.best_, *b.best_) : !a.best_ && !b.best_;
  }

  /// Merges `other` into this register, which keeps the better value. If it throws, the register is
  /// unchanged.
  void merge(const Self& other) {
    if (!loses_to(other.best_)) return;
    journal::require_mergeable(static_cast<const Self&>(*this), other);
    best_ = std::optional<T>(other.best_);  // a copy that throws changes nothing
    report_merge(static_cast<const Self&>(*this), other);
  }

  /// Merges `delta` and returns the part of it that changed this register: the value if it won.
  Self absorb(const Self& delta) {
    if (!loses_to(delta.best_)) return {};
    journal::require_mergeable(static_cast<const Self&>(*this), delta);
    Self changes = delta;
    best_ = std::optional<T>(delta.best_);
    report_merge(static_cast<const Self&>(*this), changes);
    return changes;
  }

  /// Returns the whole register as its only part.
  Self part(cursor& at, std::size_t) const {
    return std::exchange(at.end, true) ? Self() : static_cast<const Self&>(*this);
  }

  /// Whether the content can be printed.
  static constexpr bool prints = can_print<T>;
  /// See hearsay::detail::continuable. A delta contains no earlier write of its writer.
  void for_each_total(replica_id, detail::total_visitor) const noexcept {}

  /// Prints the value, or `nothing`.
  fmt::appender print(fmt::appender out) const requires prints {
    return is_bottom() ? detail::format_to(out, "nothing") : print_value(out, *best_);
  }

  /// Encodes the register with cereal.
  template <class Archive>
  void save(Archive& archive) const {
    archive(cereal::make_nvp("value", best_));
  }
  /// Decodes a register with cereal. If that throws, this register is unchanged.
  template <class Archive>
  void load(Archive& archive) {
    std::optional<T> fresh;
    archive(cereal::make_nvp("value", fresh));
    best_ = std::move(fresh);
  }

 protected:
  // Writes a value and returns the delta. Strong exception guarantee.
  Self offer(T value) {
    Self delta;
    delta.best_ = std::move(value);
    if (!loses_to(delta.best_)) return {};
    best_ = std::optional<T>(delta.best_);
    return report(static_cast<const Self&>(*this), std::move(delta));
  }

 private:
  friend void check_values(const extreme_register& state, const component_limits& most) {
    if (state.best_) most.check(2, *state.best_);
  }

  bool loses_to(const std::optional<T>& other) const { return other && (!best_ || Better()(*other, *best_)); }

  std::optional<T> best_;
};

}  // namespace hearsay::detail
