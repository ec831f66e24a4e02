// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/small_vector.hpp>
#include <cereal/cereal.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/stores/dot_index.hpp>
#include <hearsay/crdt/detail/value_order.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>

namespace hearsay {

/// The value of a dot that has none.
struct nothing {
  friend auto operator<=>(nothing, nothing) = default;
  template <class Archive>
  void serialize(Archive&) {}
};

namespace detail {

/// The store of a register or a flag: the few values that were written concurrently, in dot order. It is also
/// what a set keeps for each element. A single value is stored in place.
/// A derived class can keep an `Extra` for as long as there are several values.
template <class Payload = nothing, class Extra = nothing>
class dot_values {
  static_assert((std::is_nothrow_move_constructible_v<Payload> &&
                 std::is_nothrow_move_assignable_v<Payload>) ||
                    std::is_array_v<Payload>,  // see `require_value`
                "values must move without throwing: make their move operations noexcept");
  static constexpr bool ends = requires(const Payload& payload) { payload.until; };

 public:
  using leaf = const Payload*;
  using index = dot_index;

  dot_values() = default;
  dot_values(const dot_values&) = default;
  dot_values(dot_values&& other) noexcept
      : one_{std::exchange(other.one_.which, {}), std::move(other.one_.payload)},
        many_(std::move(other.many_)) {}
  dot_values& operator=(const dot_values& other) { return *this = dot_values(other); }
  dot_values& operator=(dot_values&& other) noexcept {
    if (this == &other) return *this;
    one_ = {std::exchange(other.one_.which, {}), std::move(other.one_.payload)};
    many_ = std::move(other.many_);
    return *this;
  }

  /// Replaces all values by one with the next dot of `by`. `seen` and `delta` are the context and the store
  /// of the delta. Strong exception guarantee.
  void write(causal_context& context, replica_id by, Payload payload, causal_context& seen,
             dot_values& delta) {
    const dot fresh{by, context.next(by)};
    delta.one_ = {fresh, payload};
    seen.insert(fresh);
    for_each([&](dot old, const Payload&) { seen.insert(old); });
    context.insert(fresh);
    one_ = {fresh, std::move(payload)};
    many_.reset();
  }
  /// Removes all values. Strong exception guarantee.
  void clear(causal_context& seen) {
    for_each([&](dot old, const Payload&) { seen.insert(old); });
    *this = {};
  }

  /// Calls `f(dot, value)` for each value, in dot order.
  template <class F>
  void for_each(F&& f) const {
    if (many_) {
      for (const auto& [which, payload] : *many_) f(which, payload);
    } else if (one_.which.counter != 0) {
      f(one_.which, one_.payload);
    }
  }
  /// Whether a set has the element with these values. In an rw_set the payload of an add is true, and that of
  /// a remove is false and wins.
  bool live() const noexcept {
    bool all = true;
    if constexpr (std::is_same_v<Payload, bool>) for_each([&](dot, bool added) { all = all && added; });
    return all;
  }

  /// @name See `dot_store`
  /// @{
  std::size_t size() const noexcept { return many_ ? many_->size() : one_.which.counter == 0 ? 0 : 1; }
  bool empty() const noexcept { return size() == 0; }
  std::uint64_t dots() const noexcept { return size(); }
  std::size_t heap() const noexcept {
    constexpr auto node = sizeof(typename values::value_type) + 4 * sizeof(void*);
    return many_ ? sizeof(values) + many_->size() * node : 0;
  }

  template <class F>
  bool for_each(replica_id by, interval within, F&& f) const {
    if (!many_) {
      const auto counter = one_.which.counter;
      return one_.which.by != by || !within.contains(counter) || f(interval{counter, counter}, &one_.payload);
    }
    const auto end = many_->upper_bound({by, within.hi});
    for (auto at = many_->lower_bound({by, within.lo}); at != end; ++at) {
      if (!f(interval{at->first.counter, at->first.counter}, &at->second)) return false;
    }
    return true;
  }
  hearsay::summary summary(replica_id by, interval within, const summary_key& key) const {
    hearsay::summary sum = 0;
    for_each(by, within, [&](interval at, leaf) {
      sum += index::summary(by, at.lo / 64, std::uint64_t{1} << at.lo % 64, key);
      return true;
    });
    return sum;
  }
  template <class F>
  void for_each_dot(F&& f) const {
    for_each([&](dot which, const Payload&) { f(which.by, interval{which.counter, which.counter}); });
  }
  static bool same(leaf a, leaf b) { return detail::same(*a, *b); }

  leaf insert(replica_id by, interval run, leaf from) { return insert({by, run.lo}, *from); }
  void erase(replica_id by, interval run, leaf) noexcept {
    const dot which{by, run.lo};
    if (!many_) {
      if (one_.which == which) one_ = {};
      return;
    }
    if (const auto gone = many_->extract(which)) forget_end(gone.mapped());
    if (many_->size() > 1) return;
    one_ = {many_->begin()->first, std::move(many_->begin()->second)};
    many_.reset();
  }

  struct saved {};
  struct loaded {};
  template <class Archive>
  static void save_leaf(Archive& out, saved&, interval, leaf at) {
    if constexpr (std::is_empty_v<Payload>) {
      out(false);  // each leaf takes a byte, so that the size of the input limits their number
    } else {
      out(*at);
    }
  }
  template <class Archive>
  std::uint64_t load_leaf(Archive& in, loaded&, replica_id by, interval run) {
    Payload payload{};
    if constexpr (std::is_empty_v<Payload>) {
      bool byte = false;
      in(byte);
      if (byte) throw decode_error("causal state: not canonical");
    } else {
      in(payload);
    }
    insert({by, run.lo}, std::move(payload));
    return run.lo;
  }
  static std::uint64_t measure(size_counter& size, std::size_t, interval run, leaf at) {
    size(*at);
    return run.hi;
  }

  deadline next_deadline() const noexcept requires ends {
    return many_ ? many_->first_end : empty() ? deadline() : one_.payload.until;
  }
  static deadline until(leaf at) requires ends { return at->until; }
  void expire(std::uint64_t now, causal_context& removed) requires ends {
    boost::container::small_vector<dot, 1> over;
    for_each([&](dot which, const Payload& payload) {
      if (payload.until.passed(now)) over.push_back(which);
    });
    for (const dot which : over) removed.insert(which);
    // The latest first, so that the first deadline changes only once.
    std::ranges::sort(over, std::greater(), [this](dot which) { return find(which)->until; });
    for (const dot which : over) {
      erase(which.by, {which.counter, which.counter}, nullptr);
    }
  }
  /// @}

  /// Adds a value whose dot is new. Strong exception guarantee.
  leaf insert(dot fresh, Payload payload) {
    if (many_) return note_end(many_->emplace(fresh, std::move(payload)).first->second);
    if (one_.which.counter == 0) {
      one_ = {fresh, std::move(payload)};
      return &one_.payload;
    }
    boxed<values> grown;
    const auto added = grown.make().emplace(fresh, std::move(payload)).first;
    const auto earlier = grown->emplace(one_.which, std::move(one_.payload)).first;
    one_.which = {};
    many_ = std::move(grown);
    note_end(earlier->second);
    return note_end(added->second);
  }

 protected:
  Extra* extra() noexcept { return many_ ? &many_->extra : nullptr; }
  const Extra* extra() const noexcept { return many_ ? &many_->extra : nullptr; }
  Payload* find(dot which) noexcept {
    if (!many_) return one_.which == which ? &one_.payload : nullptr;
    const auto found = many_->find(which);
    return found == many_->end() ? nullptr : &found->second;
  }

 private:
  leaf note_end(const Payload& added) noexcept {
    if constexpr (ends) many_->first_end = (std::min)(many_->first_end, added.until);
    return &added;
  }
  void forget_end([[maybe_unused]] const Payload& gone) noexcept {
    if constexpr (ends) {
      if (gone.until != many_->first_end) return;
      many_->first_end = {};
      for (auto each = many_->rbegin(); each != many_->rend() && many_->first_end != gone.until; ++each)
        note_end(each->second);
    }
  }

  // With a sorted array, overwriting a key that many replicas have written takes quadratic time.
  struct values : std::map<dot, Payload> {
    [[no_unique_address]] Extra extra{};
    [[no_unique_address]] std::conditional_t<ends, deadline, std::false_type> first_end{};
  };
  struct value {
    dot which;
    [[no_unique_address]] Payload payload;
  };

  value one_{};
  boxed<values> many_;  // all values, if there are several
};

}  // namespace detail
}  // namespace hearsay
