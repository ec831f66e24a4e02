// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_values.hpp>
#include <hearsay/crdt/optional_copy.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {
namespace detail {

/// One write of an lww_field.
template <class T>
struct field_write {
  T value{};
  timestamp written{};
  deadline until{};

  /// Of concurrent writes, the greatest one counts.
  auto rank() const noexcept { return std::tie(until, written); }

  using own_equality = void;
  friend bool operator==(const field_write& a, const field_write& b) {
    return a.written == b.written && a.until == b.until && detail::same(a.value, b.value);
  }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(value), CEREAL_NVP(written), CEREAL_NVP(until));
  }
};

/// The store of an lww_field: the concurrent writes.
template <class Write>
struct dot_writes : dot_values<Write> {
  /// Stamps a write, which replaces the others. `seen` and `delta` are the context and the store of the
  /// delta.
  void set(causal_context& context, replica& by, Write made, causal_context& seen, dot_writes& delta) {
    // The write replaces the others whatever its stamp is, so it need not follow a wrong clock.
    const timestamp replaced = newest();
    const bool wrong = replaced > by.time().last() && by.time().is_future(replaced);
    made.written = by.time().now(wrong ? timestamp{} : replaced);
    this->write(context, by.author(), std::move(made), seen, delta);
  }

  /// The write that counts, or null.
  const Write* winner() const noexcept {
    const Write* best = nullptr;
    this->for_each([&](dot, const Write& each) {
      if (best == nullptr || best->rank() <= each.rank()) best = &each;
    });
    return best;
  }
  timestamp newest() const noexcept {
    timestamp latest;
    this->for_each([&](dot, const Write& each) { latest = (std::max)(latest, each.written); });
    return latest;
  }
};

}  // namespace detail

/// The readable part of an lww_field.
template <class T>
class lww_field_contents {
 public:
  /// The type of the value.
  using value_type = T;

  /// The value, or null if there is none. Valid until the field changes. O(n) for n concurrent writes.
  const T* get() const& noexcept HEARSAY_LIFETIME_BOUND {
    const auto* const found = store_.winner();
    return found == nullptr ? nullptr : &found->value;
  }
  /// A copy, because a pointer would outlive a temporary field.
  optional_copy<T> get() const&& { return optional_copy<T>(std::as_const(*this).get()); }
  /// When the value ends.
  deadline until() const noexcept {
    const auto* const found = store_.winner();
    return found == nullptr ? deadline() : found->until;
  }
  /// Whether there is no value. O(1).
  bool empty() const noexcept { return store_.empty(); }

  /// Whether the content can be printed.
  static constexpr bool prints = detail::can_print<T>;
  /// Prints the value, or a question mark if there is none.
  fmt::appender print(fmt::appender out) const requires prints {
    return get() == nullptr ? detail::format_to(out, "?") : detail::print_value(out, *get());
  }

 protected:
  friend detail::causal_access;
  detail::dot_writes<detail::field_write<T>> store_;
};

/// A register in which the last writer wins, as a field of a `record` or a value of an or_map. In contrast to
/// an lww_register and an lww_map, it can be cleared or erased without a trace.
///
///     hearsay::replica alice, bob;
///     hearsay::or_map<std::string, hearsay::lww_field<std::string>> here, there;
///     here.update(alice, "colour", [&](auto& colour) { colour.set(alice, "red"); });
///     there.merge(here);
///     there.erase(bob, "colour");  // leaves no tombstone
///
/// A write replaces those that its writer has seen. Of concurrent writes, the one with the latest timestamp
/// counts. `T` has the same requirements as in an lww_register.
///
/// **Deadlines.** A value can end by itself: a session, or the presence of a user. To extend it, write it
/// again with a later deadline. Of concurrent writes, the one that lasts longest counts.
///
///     sessions.update(me, id, [&](auto& one) { one.set(me, user, me.time().after(30min)); });
template <class T>
class lww_field : public causal<lww_field<T>, lww_field_contents<T>> {
  static_assert(detail::require_value<T>());

 public:
  /// See hearsay::reports_changes.
  using reports_changes = lww_field;

  /// Writes a value. The write is later than every timestamp that the replica's clock has seen, and later
  /// than the writes that it replaces, unless these are far in the future (`clock::is_future`). Returns the
  /// delta. O(n) for n concurrent writes. Throws std::overflow_error if no later timestamp exists, and
  /// exhausted_error if the replica has no counter left. Strong exception guarantee.
  lww_field set(replica& by, T value, deadline until = {}) {
    detail::journal::require_sendable<3>(this, value);
    lww_field delta;
    this->store_.set(this->context_, by, {std::move(value), {}, until}, delta.context_, delta.store_);
    detail::report_in_place(*this, delta);
    return delta;
  }

  /// Removes the value. Returns the delta, which is bottom if there is none. Strong exception guarantee.
  lww_field clear(replica&) {
    lww_field delta;
    this->store_.clear(delta.context_);
    return report(*this, std::move(delta));
  }
};

template <class T>
struct name_of<lww_field<T>> {
  static std::string get() { return "lww_field<" + type_name<T>() + ">"; }
};

}  // namespace hearsay
