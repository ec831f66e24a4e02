// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <functional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/detail/component.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/fields.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/lww_register.hpp>
#include <hearsay/crdt/max_register.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/min_register.hpp>
#include <hearsay/crdt/optional_copy.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// Whether the states of `T` form a chain: of any two states, one contains the other, so merge returns one of
/// the two. True for max_register, min_register and lww_register. A type of your own declares it with a
/// member `static constexpr bool is_chain = true`. The compiler cannot check this.
template <class T>
inline constexpr bool is_chain = requires {
  requires T::is_chain;
};
template <class T>
inline constexpr bool is_chain<max_register<T>> = true;
template <class T>
inline constexpr bool is_chain<min_register<T>> = true;
template <class T>
inline constexpr bool is_chain<lww_register<T>> = true;

/// A pair in which the first component takes precedence. Merge keeps the state with the larger first
/// component, together with its second component. If the first components are equal, it merges the second
/// ones.
///
///     // A vote count that starts again with each term.
///     hearsay::replica alice, bob;
///     hearsay::lexicographic<hearsay::max_register<std::uint64_t>, hearsay::g_counter> here, there;
///     const auto vote = here.update([&](auto& votes) { votes.increment(alice); });
///     there.advance([&](auto& term) { term.raise(bob, 2); });  // a new term, no votes
///     there.merge(vote);  // a vote of the old term: there.second().value() == 0
///
/// This is the lexicographic product of Baquero et al., "Composition of State-Based CRDTs", 2015. `A` must be
/// a chain (see is_chain), and `B` can be any CRDT. If `A` were not a chain, neither of two states might be
/// the larger one. Their join would then have a new first component and an empty second one, and updates
/// would be lost although no replica advanced past them.
///
/// Whenever the first component grows, the second one restarts at bottom, including its causal context. This
/// is sound, because second components that belong to different first components are never merged.
template <class A, class B>
class lexicographic : public detail::assignable<lexicographic<A, B>> {
  static_assert(detail::checked_if_merging<A> && detail::checked_if_merging<B>,
                "lexicographic<A, B>: A and B have to be CRDTs (concepts.hpp)");
  static_assert(!detail::open_ended<A> && !detail::open_ended<B>,
                "hearsay: a product with named_fields cannot be a part of another type. Use a record there");
  static_assert(hearsay::is_chain<A>,
                "lexicographic<A, B>: A has to be a chain, which means that of any two states one contains "
                "the other, as in max_register and lww_register. Otherwise updates of B would be lost. If A "
                "is a chain, declare `static constexpr bool is_chain = true` in it.");

 public:
  /// See hearsay::reports_changes.
  using reports_changes = lexicographic;
  /// The pair is a chain if its second component is one.
  static constexpr bool is_chain = hearsay::is_chain<B>;

  /// A default-constructed pair is bottom.
  lexicographic() = default;
  lexicographic(const lexicographic&) = default;
  lexicographic(lexicographic&&) = default;
  lexicographic& operator=(const lexicographic& other) {
    detail::nested_change::require_none(*this);
    return *this = lexicographic(other);
  }
  lexicographic& operator=(lexicographic&& other) noexcept(
      std::is_nothrow_move_assignable_v<A>&& std::is_nothrow_move_assignable_v<B>) {
    if (detail::nested_change::refuses_move(*this) || detail::nested_change::refuses_move(other))
      return *this;
    detail::assignable<lexicographic>::operator=(std::move(other));
    first_ = std::move(other.first_);
    second_ = std::move(other.second_);
    return *this;
  }

  /// The first component.
  const A& first() const noexcept HEARSAY_LIFETIME_BOUND { return first_; }
  /// The second component.
  const B& second() const noexcept HEARSAY_LIFETIME_BOUND { return second_; }

  /// Changes the first component with `change(first)`, which calls its mutators. Resets the second component,
  /// unless nothing has changed. Returns the delta of the pair. Has the cost and the exceptions of `change`.
  /// What it has changed before an exception stays.
  template <class Change>
  lexicographic advance(Change&& change) {
    detail::nested_change::require_none(*this);
    return detail::change_field(*this, first_, change, detail::journal::limits_of(this).within(1, 0),
                                [&, fresh = B{}, before = first_](A news) mutable {
                                  lexicographic delta;
                                  if (first_ == before)
                                    return delta;  // `change` may have returned the state all the same
                                  delta.first_ = std::move(news);
                                  second_ = std::move(fresh);
                                  return report(*this, std::move(delta));
                                });
  }

  /// Changes the second component with `change(second)`, which calls its mutators. Returns the delta of the
  /// pair, which is bottom if nothing has changed. Otherwise the same as `advance`, but also copies the first
  /// component.
  template <class Change>
  lexicographic update(Change&& change) {
    detail::nested_change::require_none(*this);
    return detail::change_field(*this, second_, change, second_limits(detail::journal::limits_of(this)),
                                [&, present = first_](B news) mutable {
                                  lexicographic delta;
                                  delta.second_ = std::move(news);
                                  if (!hearsay::is_bottom(delta.second_)) delta.first_ = std::move(present);
                                  return report(*this, std::move(delta));
                                });
  }

  /// Whether both components are bottom.
  bool is_bottom() const { return hearsay::is_bottom(first_) && hearsay::is_bottom(second_); }
  /// Changes whenever the state changes; see fingerprint_of.
  auto fingerprint() const { return std::pair(fingerprint_of(first_), fingerprint_of(second_)); }

  /// The largest timestamp in either component.
  timestamp newest() const requires(detail::stamped<A> || detail::stamped<B>) {
    return (std::max)(hearsay::newest(first_), hearsay::newest(second_));
  }
  /// See hearsay::newest_deciding.
  timestamp newest_deciding() const {
    return (std::max)(hearsay::newest(first_), hearsay::newest_deciding(second_));
  }

  /// The sum of both components' metrics.
  hearsay::metrics metrics() const {
    auto sum = metrics_of(first_);
    return sum += metrics_of(second_);
  }

  /// Whether both components are equal.
  friend bool operator==(const lexicographic&, const lexicographic&) = default;

  /// Merges `other` into this pair. Costs a merge and a comparison of the first components, and a merge or a
  /// copy of the second one.
  void merge(const lexicographic& other) {
    detail::nested_change::require_none(*this);
    detail::journal::require_mergeable(*this, other);
    if (first_ == other.first_) {
      second_.merge(other.second_);
    } else {
      merge_unequal(other);
    }
    report_merge(*this, other);
  }

  /// Merges `delta` and returns the part of it that changed this pair. This is bottom if the first component
  /// of `delta` is smaller, and all of `delta` if it is larger.
  lexicographic absorb(const lexicographic& delta) {
    detail::nested_change::require_none(*this);
    detail::journal::require_mergeable(*this, delta);
    lexicographic changes;
    if (first_ == delta.first_) {
      A present = first_;
      changes.second_ = hearsay::absorb(second_, delta.second_);
      if (!hearsay::is_bottom(changes.second_)) changes.first_ = std::move(present);
    } else if (auto copy = delta; merge_unequal(delta)) {
      changes = std::move(copy);
    }
    report_merge(*this, changes);
    return changes;
  }

  /// Returns the next part: a part of the second component with the whole first one; see hearsay::part. The
  /// cursor is that of the second component. If the first component grows during the walk, the next part is
  /// larger than the whole earlier state.
  lexicographic part(cursor& at, std::size_t max_bytes, const causal_context& seen = {}) const {
    lexicographic out;
    if (at.end) return out;
    detail::size_counter used;
    used(first_);
    const auto left =
        max_bytes > used.bytes() ? max_bytes - used.bytes() : std::min<std::size_t>(max_bytes, 1);
    out.second_ = seen.empty() ? hearsay::part(second_, at, left) : component().part(at, left, seen);
    out.first_ = first_;
    return out;
  }

  /// See hearsay::comparable. Pairs with different first components have no event in common.
  void add_events(cursor& at, causal_context& to) const { component().add_events(at, to); }
  /// See hearsay::comparable.
  void add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to, timestamp tombstones_from,
                const summary_key& key) const {
    component().add_sums(at, all, to, tombstones_from, key);
  }
  /// See hearsay::comparable.
  lexicographic difference(cursor& at, const strips& all, std::vector<strips::tally>& unequal,
                           timestamp tombstones_from, const summary_key& key) const {
    return with_first(component().difference(at, all, unequal, tombstones_from, key));
  }
  /// See hearsay::take_removals.
  lexicographic take_removals() { return with_first(hearsay::take_removals(second_)); }

  /// See hearsay::place_fields.
  static constexpr std::uint64_t place_fields = 1 + hearsay::place_fields<B>;
  /// See hearsay::summary_of. The first component is at the first place, and the second one after it. The
  /// summary of the second one also depends on the first, because its parts include that.
  hearsay::summary summary(const range& within, const summary_key& key) const {
    return detail::summary_of_all_steps(*this, within, key);
  }
  /// The same in steps.
  hearsay::summary summary(cursor& at, const range& within, const summary_key& key) const {
    const auto first = summary_of(first_, {}, key);
    const auto second = summary_of(second_, at, within.within(1, place_fields - 1), key);
    return (at.end && within.contains({}) ? first : 0) + (first << 1 | 1) * second;
  }
  /// See hearsay::part. A part of the second component includes the whole first one.
  lexicographic part(const range& within, const summary_key& key) const {
    lexicographic out;
    out.second_ = hearsay::part(second_, within.within(1, place_fields - 1), key);
    if (within.contains({}) || !hearsay::is_bottom(out.second_)) out.first_ = first_;
    return out;
  }

  /// See hearsay::for_each_writer.
  template <class F>
  void for_each_writer(F&& f) const {
    hearsay::for_each_writer(first_, f);
    hearsay::for_each_writer(second_, f);
  }
  /// See hearsay::written_by.
  lexicographic written_by(replica_id writer) const {
    lexicographic out;
    out.first_ = first_;
    out.second_ = hearsay::written_by(second_, writer);
    return out;
  }
  /// See hearsay::detail::continuable. The totals get other names when the first component advances.
  void for_each_total(replica_id writer,
                      detail::total_visitor visit) requires detail::continuable<A> && detail::continuable<B> {
    detail::for_each_total(second_, writer, visit, component().shift);
  }
  /// See hearsay::forget_writers.
  template <class Gone>
  void forget_writers(const Gone& gone) {
    hearsay::forget_writers(first_, gone);
    hearsay::forget_writers(second_, gone);
  }
  /// See hearsay::forget_tombstones.
  void forget_tombstones(timestamp before) requires(keeps_tombstones<A> || keeps_tombstones<B>) {
    hearsay::forget_tombstones(first_, before);
    hearsay::forget_tombstones(second_, before);
  }
  /// See hearsay::detail::restamped. The entries of a delta with another first component meet no others.
  lexicographic restamped(const lexicographic& delta, detail::restamp_rule rule, std::uint64_t field) const
      requires(!keeps_tombstones<A> && detail::restampable<B>) {
    if (first_ == delta.first_) return with_first(second_.restamped(delta.second_, rule, field + 1));
    A top = first_;
    top.merge(delta.first_);
    return top == first_ ? lexicographic() : delta.with_first(B().restamped(delta.second_, rule, field + 1));
  }

  /// See hearsay::transfer_all.
  lexicographic transfer_all(replica& by, replica_id to) requires holds_rights<B> {
    return report(*this, with_first(second_.transfer_all(by, to)));
  }

  /// Whether an erase leaves the sums of a counter in the second component.
  static constexpr bool has_sums = detail::contains_sums<B>;
  /// See hearsay::collect.
  lexicographic collect() {
    detail::collection by_age;
    return collect(by_age);
  }
  /// The same, as a node does it.
  lexicographic collect(detail::collection& how) {
    lexicographic delta = with_first(detail::collect(second_, how, component().shift));
    report_merge(*this, delta);
    return delta;
  }

  /// See hearsay::next_deadline. Only entries of the second component end.
  deadline next_deadline() const { return hearsay::next_deadline(second_); }
  /// See hearsay::expire.
  lexicographic expire(std::uint64_t now) {
    lexicographic delta = with_first(hearsay::expire(second_, now));
    report_merge(*this, delta);
    return delta;
  }
  /// See hearsay::forget_removals.
  void forget_removals(const lexicographic& removals) {
    if (first_ == removals.first_) hearsay::forget_removals(second_, removals.second_);
  }

  /// Whether the content can be printed.
  static constexpr bool prints = detail::can_print<A, B>;
  /// Prints both components as `(first: second)`.
  fmt::appender print(fmt::appender out) const requires prints {
    out = detail::print_value(detail::format_to(out, "("), first_);
    return detail::format_to(detail::print_value(detail::format_to(out, ": "), second_), ")");
  }

  /// Encodes the first component with cereal, then the second.
  template <class Archive>
  void save(Archive& archive) const {
    archive(cereal::make_nvp("first", first_), cereal::make_nvp("second", second_));
  }

  /// Decodes a pair with cereal. If that throws, this pair is unchanged.
  template <class Archive>
  void load(Archive& archive) {
    lexicographic fresh;
    archive(cereal::make_nvp("first", fresh.first_), cereal::make_nvp("second", fresh.second_));
    *this = std::move(fresh);
  }

 private:
  // Each value of the second component is sent with the whole first one.
  detail::component_limits second_limits(const detail::component_limits& most) const {
    return most.within(1, most.check(1, first_));
  }
  friend void check_values(const lexicographic& state, const detail::component_limits& most) {
    state.second_limits(most).check_state(state.second_);
  }

  detail::component<B> component() const {
    static const summary_key key({});
    // The shifts of nested pairs add up, so each depth hashes in its own way.
    const auto first = static_cast<std::uint64_t>(summary_of(first_, {}, key));
    return {second_, static_cast<std::uint64_t>(key(place_fields, first))};
  }

  // A part of the second component as a part of this pair.
  lexicographic with_first(B part) const {
    lexicographic out;
    out.second_ = std::move(part);
    if (!hearsay::is_bottom(out.second_)) out.first_ = first_;
    return out;
  }

  // Merges a pair with a different first component. Returns false if this pair does not change.
  bool merge_unequal(const lexicographic& other) {
    A top = first_;
    top.merge(other.first_);
    if (top == first_) return false;
    // In a chain, `top` is the first component of `other`. Otherwise it is new, and nothing belongs to it
    // yet.
    B under = top == other.first_ ? other.second_ : B{};
    first_ = std::move(top);
    second_ = std::move(under);
    return true;
  }

  A first_{};
  B second_{};
};

template <detail::has_name A, detail::has_name B>
struct name_of<lexicographic<A, B>> {
  static std::string get() { return "lexicographic<" + type_name<A>() + "," + type_name<B>() + ">"; }
};

}  // namespace hearsay
