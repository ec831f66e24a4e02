// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/small_vector.hpp>
#include <cereal/cereal.hpp>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <limits>
#include <new>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/detail/causal_access.hpp>
#include <hearsay/crdt/detail/collection.hpp>
#include <hearsay/crdt/detail/deadlines.hpp>
#include <hearsay/crdt/detail/derived_writers.hpp>
#include <hearsay/crdt/detail/dot_store.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/crdt/detail/key_collector.hpp>
#include <hearsay/crdt/detail/nested_change.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/range.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/strips.hpp>

namespace hearsay {

namespace detail {
/// The estimated size of an encoded interval: an id, or two long varints.
inline constexpr std::size_t interval_bytes = 12;

/// Calls `f(writer, interval)` for the dots of a context within a range, in dot order, until it returns
/// false. Returns false if that happened.
bool for_each_interval(const causal_context& context, const range& within,
                       function_ref<bool(replica_id, interval)> f);
}  // namespace detail

/// The base of all observed-remove types: a causal context and a store of the current content. Each item in
/// the store is kept under the dot of the event that wrote it. The dots in the store are *alive*. They are a
/// subset of the context. All other dots in the context are *dead*: the state has seen these events, and what
/// they wrote has been removed or overwritten.
///
/// `Contents` is a base class with the store, a protected member `store_`, and the functions that read it. An
/// or_map exposes only the `Contents` of its values, because they share the context of the map.
///
/// Merge keeps a dot if both sides hold it, or if one side has never seen it (the optimized OR-set of
/// Bieniusa et al., 2012, as the causal CRDT of Almeida, Shoker and Baquero, "Delta State Replicated Data
/// Types", 2018). It takes time proportional to the size of the delta, because stores find their items by
/// dot.
///
/// Every type with this base can be a value of an or_map.
template <class Self, class Contents>
class causal : public detail::assignable<Self>, public Contents {
 protected:
  using Contents::store_;

 private:
  using store = decltype(causal::store_);

 public:
  /// The part of the state that can be read without a context.
  using contents = Contents;
  /// Whether an erase leaves the sums of a counter in the state.
  static constexpr bool has_sums = detail::contains_sums<store>;

  /// A default-constructed state is bottom.
  causal() = default;
  [[gnu::noinline]] causal(const causal& other)
      : detail::assignable<Self>(other), Contents(other), context_(other.context_) {
    if (other.is_nested()) detail::nested_change::note_copy(context_);
  }
  causal(causal&& other) noexcept
      : detail::assignable<Self>(std::move(other)),
        Contents(std::move(other)),
        context_(std::move(other.context_)) {
    if (lacks_context() && detail::nested_change::refuses_move(other.self())) [[unlikely]]
      other.store_ = std::move(store_);
  }
  causal& operator=(const causal& other) {
    detail::nested_change::require_none(self());
    if (this != &other) *this = causal(other);
    return *this;
  }
  causal& operator=(causal&& other) noexcept {
    if (detail::nested_change::refuses_move(self()) || detail::nested_change::refuses_move(other.self()))
      return *this;
    detail::assignable<Self>::operator=(std::move(other));
    Contents::operator=(std::move(other));
    context_ = std::move(other.context_);
    return *this;
  }

  /// The dots of all events that this state has seen, alive or dead.
  const causal_context& context() const noexcept { return context_; }

  /// Whether this state has seen no event. O(1).
  bool is_bottom() const noexcept { return context_.empty(); }

  /// The part of this state that the owner of the context `seen` lacks: the events that it has not seen,
  /// alive or dead. Removals of events that it has seen are not included, because a context does not show
  /// which dots are alive. Sums of counters are always included. Takes time proportional to the result, plus
  /// O(r log r) for r replicas.
  Self missing_from(const causal_context& seen) const {
    causal_context wanted = context_.minus(seen);
    if constexpr (detail::lasting<store>) {  // a sum can have risen since its dot was seen
      store_.for_each_dot([&](replica_id by, interval run) { wanted.insert(by, run); });
    }
    return restrict(wanted);
  }

  /// The size of the state. O(n).
  hearsay::metrics metrics() const {
    return {store_.size(), count_leaves().leaves, context_.replicas(), context_.intervals(),
            sizeof(Self) + context_.heap() + store_.heap()};
  }

  /// Changes whenever the state changes; see hearsay::fingerprint_of. Every change either adds dots to the
  /// context or only removes live ones.
  std::pair<std::uint64_t, std::uint64_t> fingerprint() const {
    return {context_.fingerprint(), store_.dots()};
  }

  /// Whether both states have seen the same events and hold the same items. O(n).
  friend bool operator==(const causal& a, const causal& b) {
    if (a.context_ != b.context_ || a.count_leaves().dots != b.count_leaves().dots) return false;
    return a.for_each_leaf([&](replica_id by, interval run, const auto& mine) {
      bool same = false;
      b.store_.for_each(by, run, [&](interval here, const auto& theirs) {
        same = here == run && store::same(mine, theirs);
        return false;
      });
      return same;
    });
  }

  /// Merges `other` into this state. Takes time proportional to the size of `other`, not of this state.
  /// Throws collision_error if a dot names different items in the two states. If it throws, a part of `other`
  /// may have been merged. The state is then still valid.
  ///
  /// A nested value takes only what concerns it: the items of `other`, and the removals of its own items. It
  /// throws std::invalid_argument if such an item has the dot of another value, and changes nothing if it
  /// throws that or collision_error.
  void merge(const Self& other) {
    if (is_nested()) return void(absorb(other));
    prepare_merge(other);
    join(other, nullptr);
    report_merge(self(), other);
  }

  /// Merges `delta` and returns the part of it that changed this state: new events, and removals of items
  /// that were alive here.
  Self absorb(const Self& delta) {
    prepare_merge(delta);
    if (is_nested()) return absorb_nested(delta);
    causal_context changes;
    join(delta, &changes);
    report_merge(self(), delta);
    return delta.restrict(changes);
  }

  /// Returns the next part in dot order; see hearsay::part. The cursor holds the replica id and the counter
  /// of the next dot. The smallest part is one dot, alive or dead. The events in `seen` are left out.
  Self part(cursor& at, std::size_t max_bytes, const causal_context& seen = {}) const {
    Self out;
    detail::size_counter size;
    std::size_t intervals = 0;
    const auto take = [&](replica_id by, interval within) {
      std::tie(at.first, at.second) = std::pair(by.value, within.lo);
      if (intervals != 0 && size.bytes() + intervals * detail::interval_bytes >= max_bytes) return false;
      ++intervals;
      const auto last = std::exchange(within.hi, max_bytes == 0 ? within.lo : within.hi);
      store_.for_each(by, within, [&](interval run, const auto& leaf) {
        const auto end = store::measure(size, max_bytes, run, leaf);
        if (size.bytes() >= max_bytes) within.hi = end;
        return size.bytes() < max_bytes;
      });
      out.adopt(by, within, *this);
      at.second = within.hi + 1;
      return within.hi == last;
    };
    at.end = at.end || detail::for_each_interval(
                           context_, {{0, at.first, at.second}}, [&](replica_id by, interval within) {
                             bool go_on = true;
                             seen.for_each_piece(by, within, [&](interval piece, bool known) {
                               if (!known) go_on = go_on && take(by, piece);
                             });
                             return go_on;
                           });
    return out;
  }

  /// See hearsay::comparable. An event is a dot.
  void add_events(cursor& at, causal_context& to) const {
    to.merge(context_);
    at.end = true;
  }
  /// See hearsay::comparable. `at.first` is the next piece, and `at.second` the next dot in it, or 0.
  void add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to, timestamp,
                const summary_key& key) const {
    for (std::size_t leaves = leaves_at_once; at.first < to.size(); ++at.first, at.second = 0) {
      const auto piece = static_cast<std::size_t>(at.first);
      auto [by, within] = all.piece(piece);
      within.lo = (std::max)(within.lo, at.second);
      const std::uint64_t last = end_of_step(by, within, leaves);
      to[piece].add(live_sum(by, {within.lo, last}, all.endings_from, key));
      at.second = last + 1;
      if (last != within.hi) return;
    }
    at.end = true;
  }
  /// See hearsay::comparable. Returns the dots that are dead here, since the asker has seen all the others.
  /// `at.first` is the next piece.
  Self difference(cursor& at, const strips& all, std::vector<strips::tally>& unequal, timestamp,
                  const summary_key&) const {
    constexpr std::uint64_t step = 1 << 17;  // dots
    constexpr std::uint64_t always = 64;     // this many dots, or runs of dead ones, are always sent
    Self out;
    for (std::uint64_t looked = 0; at.first < unequal.size(); ++at.first) {
      const auto piece = static_cast<std::size_t>(at.first);
      if (unequal[piece].sum == 0) continue;
      const auto [by, within] = all.piece(piece);
      if ((context_.max)(by) == 0) continue;
      const std::uint64_t size = within.hi - within.lo;
      if (looked != 0 && looked + size >= step) return out;
      looked += detail::weakening<store> ? (std::min)(size, always) * always + 1 : (std::min)(size, step) + 1;
      if (detail::weakening<store> && size < always) {  // what is alive can differ, too
        detail::for_each_interval(context_, {{0, by.value, within.lo}, {0, by.value, within.hi + 1}},
                                  [&](replica_id writer, interval seen) {
                                    out.adopt(writer, seen, *this);
                                    return true;
                                  });
        continue;
      }
      const auto dead = detail::weakening<store> || size >= step
                            ? std::nullopt
                            : dead_dots(by, within, size < always ? size : always);
      unequal[piece].open = !dead;
      if (dead) out.context_.merge(*dead);
    }
    at.end = true;
    return out;
  }
  /// See hearsay::take_removals.
  Self take_removals() {
    require_context();
    causal_context alive;
    add_alive(context_, alive);
    Self removals;
    removals.context_ = context_.minus(alive);
    context_ = std::move(alive);
    return removals;
  }

  /// See hearsay::summary_of. The place of an event is its dot.
  hearsay::summary summary(const range& within, const summary_key& key) const {
    hearsay::summary sum = 0;
    detail::for_each_interval(context_, within, [&](replica_id by, const interval& seen) {
      sum +=
          key(by.value, seen.hi + 1) - key(by.value, seen.lo);  // adjacent intervals cancel out at the border
      sum += live_sum(by, seen, within.endings_from, key);
      return true;
    });
    return sum;
  }
  /// The same in steps. The cursor holds the replica id and the counter of the next dot.
  hearsay::summary summary(cursor& at, range within, const summary_key& key) const {
    within.from = (std::max)(within.from, place{0, at.first, at.second});
    std::size_t leaves = leaves_at_once;
    at.end = detail::for_each_interval(context_, within, [&](replica_id by, const interval& seen) {
      const std::uint64_t last = end_of_step(by, seen, leaves);
      std::tie(at.first, at.second) = std::pair(by.value, last + 1);
      return last == seen.hi;
    });
    if (!at.end) within.to = {0, at.first, at.second};
    return summary(within, key);
  }
  /// See hearsay::part. Takes time proportional to the result, plus O(log n) for each interval.
  Self part(const range& within, const summary_key&) const {
    Self out;
    detail::for_each_interval(context_, within, [&](replica_id by, const interval& seen) {
      out.adopt(by, seen, *this);
      return true;
    });
    return out;
  }

  /// Calls `f(replica_id, alive)` for each replica in the context. `alive` is true if any of its dots is
  /// alive. O(r log n) for r replicas.
  template <class F>
  void for_each_writer(F&& f) const {
    context_.for_each_replica([&](replica_id by) { f(by, any_alive(by)); });
  }

  /// See hearsay::written_by.
  Self written_by(replica_id writer) const {
    causal_context own;
    own.insert(writer, {1, (std::numeric_limits<std::uint64_t>::max)()});
    return restrict(own);
  }

  /// Removes every replica from the context that has no live dot and for which `gone(replica_id)` is true.
  /// See hearsay::forget_writers for when this is safe. O(r log n).
  template <class Gone>
  void forget_writers(const Gone& gone) {
    require_context();
    if (is_nested()) detail::nested_change::refuse();  // the context is that of the container
    causal_context kept;
    context_.for_each_interval([&](replica_id by, interval seen) {
      if (!gone(by) || any_alive(by)) kept.insert(by, seen);
    });
    context_ = std::move(kept);
  }

  /// See hearsay::detail::continuable. O(n) for a type with counters.
  void for_each_total([[maybe_unused]] replica_id writer, [[maybe_unused]] detail::total_visitor visit) {
    if constexpr (has_sums) {
      detail::collection walk{.by_age = false, .totals = {{writer, visit}}};
      causal_context removed;
      store_.collect(removed, walk);
    }
  }

  /// See hearsay::collect.
  Self collect() {
    detail::collection by_age;
    return collect(by_age);
  }
  /// The same, as a node does it.
  Self collect([[maybe_unused]] detail::collection& how) {
    require_context();
    Self delta;
    if constexpr (detail::collecting<store>) store_.collect(delta.context_, how);
    report_merge(self(), delta);
    return delta;
  }

  /// See hearsay::next_deadline. O(1).
  deadline next_deadline() const requires detail::ending<store> { return store_.next_deadline(); }
  /// See hearsay::expire.
  Self expire(std::uint64_t now) requires detail::ending<store> {
    require_context();
    Self delta;
    store_.expire(now, delta.context_);
    report_merge(self(), delta);
    return delta;
  }
  /// The largest timestamp in the state, or zero if there is none. O(n).
  timestamp newest() const requires detail::stamped<store> { return store_.newest(); }
  /// See hearsay::newest_deciding.
  timestamp newest_deciding() const noexcept { return {}; }
  /// See hearsay::forget_removals.
  void forget_removals(const Self& removals) requires detail::ending<store> {
    const causal_context common = context_.intersection(removals.context_);
    causal_context alive;
    common.for_each_interval([&](replica_id by, interval within) {
      for (const store* each : {&std::as_const(store_), &removals.store_}) {
        each->for_each(by, within, [&](interval run, const auto&) { return alive.insert(by, run), true; });
      }
    });
    if (common != alive) context_ = context_.minus(common.minus(alive));
  }

  /// Encodes the context, then which of its dots are alive, then the live items in dot order. For each
  /// interval of the context, the numbers of consecutive live and dead dots alternate. The first number is
  /// that of live dots, possibly 0.
  template <class Archive>
  void save(Archive& archive) const {
    require_context();
    save_slice(archive, context_);
  }

  /// Decodes a state with cereal. If that throws, this state is unchanged.
  template <class Archive>
  void load(Archive& archive) {
    const auto require = [](bool canonical) {
      if (!canonical) throw decode_error("causal state: not canonical");
    };
    Self fresh;
    auto& context = fresh.context_;
    std::vector<causal_context::run> alive;
    const auto load_runs = [&](auto& in, std::uint64_t size) {
      context.for_each_interval([&](replica_id by, interval left) {
        bool is_alive = true;
        for (auto next = left.lo; next - 1 != left.hi; is_alive = !is_alive) {
          std::uint64_t length = 0;
          require(size-- != 0);
          in(length);
          require(length == 0 ? is_alive && next == left.lo : length - 1 <= left.hi - next);
          if (is_alive && length != 0) alive.emplace_back(by, next, next + length - 1);
          next += length;
        }
      });
    };
    typename store::loaded loaded;
    const auto load_items = [&](auto& in, std::uint64_t size) {
      if constexpr (requires { fresh.store_.reserve(0); })
        fresh.store_.reserve(static_cast<std::size_t>(size));
      for (auto& [by, run] : alive) {
        for (auto end = run.lo - 1; end != run.hi; run.lo = end + 1) {
          require(size-- != 0);
          end = fresh.store_.load_leaf(in, loaded, by, run);
        }
      }
      require(size == 0);
    };
    archive(cereal::make_nvp("context", context));
    archive(cereal::make_nvp("alive_dead", detail::loaded_sequence{load_runs, ~std::uint64_t{0}}));
    archive(cereal::make_nvp("items", detail::loaded_sequence{load_items}));
    if constexpr (requires { loaded.finish(archive, fresh.store_); }) loaded.finish(archive, fresh.store_);
    static_cast<Self&>(*this) = std::move(fresh);
  }

 protected:
  /// The part of this state that belongs to the dots in `among`: those that it has seen, and their items.
  /// Takes time proportional to the result, plus O(log n) for each interval.
  [[gnu::noinline]] Self restrict(const causal_context& among) const {
    Self out;
    context_.intersection(among).for_each_interval(
        [&](replica_id by, interval within) { out.adopt(by, within, *this); });
    return out;
  }

  /// The first line of each mutator of a container. Throws std::logic_error while one of its values is being
  /// changed.
  void require_context() const {
    if (lacks_context()) detail::nested_change::refuse();
  }

  causal_context context_;

 private:
  friend detail::causal_access;
  static_assert(detail::dot_store<store>);

  const Self& self() const noexcept { return static_cast<const Self&>(*this); }

  // True while a value has the context, and for a copy from that time.
  bool lacks_context() const noexcept { return context_.empty() && !store_.empty(); }
  bool is_nested() const noexcept { return detail::nested_change::lender_of(context_) != nullptr; }

  void prepare_merge(const Self& other) {
    require_context();
    other.require_context();
    detail::journal::require_mergeable(self(), other);
    detail::nested_change::note_merge(context_);
  }

  [[gnu::noinline]] void add_alive(const causal_context& among, causal_context& to) const {
    for_each_leaf(among, [&](replica_id by, interval run, const auto&) { return to.insert(by, run), true; });
  }

  // Two documents can have the same derived writer. As values of one container, they must not.
  void nest_writers([[maybe_unused]] Self& other) const {
    if constexpr (detail::weakening<store>) {
      if (!detail::has_unnested_writers(other.context_)) return;
      const detail::nesting where = detail::nested_change::nesting_of(context_);
      const bool unknown = where.is == detail::nesting::state::unknown;
      const detail::renaming names{detail::renaming::scope::nesting,
                                   unknown ? replica_id::random().value : where.hash};
      Self renamed;
      detail::copy_renamed(other.store_, other.context_, names, renamed.store_);
      detail::add_renamed(other.context_, other.context_, names, renamed.context_);
      other = std::move(renamed);
    }
  }

  [[gnu::noinline]] Self absorb_nested(const Self& other) {
    if (detail::weakening<store> && detail::has_unnested_writers(other.context_)) {
      Self renamed = other;
      nest_writers(renamed);
      return absorb_nested(renamed);
    }
    causal_context mine, theirs, changes;
    add_alive(other.context_, mine);
    other.add_alive(other.context_, theirs);
    const Self relevant = other.restrict(
        detail::nested_change::lender_of(context_)->dots_to_merge(&self(), other.context_, theirs, mine));
    if (!mine.empty()) restrict(mine).join(relevant, nullptr);  // finds a collision before anything changes
    join(relevant, &changes);
    Self news = relevant.restrict(changes);
    report_merge(self(), news);
    return news;
  }

  // Encodes what `restrict(dots)` would return, for dots that this state has seen.
  template <class Archive>
  void save_slice(Archive& archive, const causal_context& dots) const {
    std::size_t leaves = 0;
    const auto save_runs = [&](auto& out) {
      dots.for_each_interval([&](replica_id by, interval within) {
        interval alive{within.lo, within.lo - 1};  // the last run of live dots
        store_.for_each(by, within, [&](interval run, const auto&) {
          if (run.lo - 1 != alive.hi) {
            out(alive.hi + 1 - alive.lo, run.lo - 1 - alive.hi);
            alive.lo = run.lo;
          }
          alive.hi = run.hi;
          ++leaves;
          return true;
        });
        out(alive.hi + 1 - alive.lo);
        if (alive.hi != within.hi) out(within.hi - alive.hi);
      });
    };
    typename store::saved saved;
    const auto save_items = [&](auto& out) {
      for_each_leaf(dots, [&](replica_id, interval run, const auto& leaf) {
        store::save_leaf(out, saved, run, leaf);
        return true;
      });
    };
    archive(cereal::make_nvp("context", dots));
    archive(cereal::make_nvp("alive_dead", detail::saved_sequence{0, save_runs, true}));
    archive(cereal::make_nvp("items", detail::saved_sequence{leaves, save_items}));
    if constexpr (requires { saved.finish(archive); }) saved.finish(archive);
  }

  // Counters, texts and entries with deadlines are hashed one by one. A step takes less than a millisecond.
  static constexpr std::size_t leaves_at_once = 1024;

  // The last dot of an interval that a step reaches, which may still hash `left` leaves.
  std::uint64_t end_of_step(replica_id by, interval within, std::size_t& left) const {
    std::uint64_t last = within.hi;
    if constexpr (detail::weakening<store> || detail::ending<store>) {
      store_.for_each(by, within, [&](interval run, const auto&) {
        if (left != 0) --left;
        if (left == 0) last = run.hi;
        return left != 0;
      });
    }
    return last;
  }

  // The summary of what is alive in an interval, and does not end before a time.
  hearsay::summary live_sum(replica_id by, interval within, deadline from, const summary_key& key) const {
    hearsay::summary sum = store_.summary(by, within, key);
    if constexpr (detail::ending<store>) {
      if (from <= store_.next_deadline()) return sum;
      store_.for_each(by, within, [&](interval run, const auto& leaf) {
        if (store::until(leaf) < from) sum -= store_.summary(by, run, key);
        return true;
      });
    }
    return sum;
  }

  // Calls `f(replica_id, run, leaf)` for all leaves in dot order, until it returns false. Returns false if
  // that happened.
  template <class F>
  bool for_each_leaf(F&& f) const {
    return for_each_leaf(context_, f);
  }
  template <class F>
  bool for_each_leaf(const causal_context& among, F&& f) const {
    bool go_on = true;
    among.for_each_interval([&](replica_id by, interval within) {
      go_on = go_on &&
              store_.for_each(by, within, [&](interval run, const auto& leaf) { return f(by, run, leaf); });
    });
    return go_on;
  }
  // See `detail::journal_of`.
  template <std::same_as<Self> T>
  friend void adapt_assigned(T& assigned, const T& nested_value) {
    static_cast<const causal&>(nested_value).nest_writers(assigned);
  }
  // See `detail::merge_and_tell`. A type with its own `absorb` relies on being asked.
  template <std::same_as<Self> T>
  friend bool merge_news(
      T& state, const T& delta) requires std::same_as<decltype(&T::absorb), Self (causal::*)(const Self&)> {
    causal_context changes;
    static_cast<causal&>(state).join(delta, &changes);
    return !changes.empty();
  }
  friend void check_values(const causal& state, const detail::component_limits& most) {
    constexpr std::size_t stamp_bytes =
        64;  // the limit leaves room for dots and stamps, so they do not count
    typename store::saved saved;
    state.for_each_leaf([&](replica_id, interval run, const auto& leaf) {
      detail::wire_size size;
      store::save_leaf(size, saved, run, leaf);
      size.bytes -= (std::min)(size.bytes, stamp_bytes);
      most.check_size(2, size);
      return true;
    });
  }
  struct leaf_count {
    std::size_t leaves = 0;
    std::uint64_t dots = 0;  // that are alive
  };
  [[gnu::noinline]] leaf_count count_leaves() const {
    leaf_count found;
    for_each_leaf([&](replica_id, interval run, const auto&) {
      found = {found.leaves + 1, found.dots + (run.hi - run.lo + 1)};
      return true;
    });
    return found;
  }

  // The dots in an interval that are dead. Nothing if these are more than `most` + 1 runs.
  std::optional<causal_context> dead_dots(replica_id by, interval within, std::uint64_t most) const {
    causal_context dead;
    bool few = true;
    const auto add = [&](std::uint64_t lo, std::uint64_t end) {
      if (lo != end) dead.insert(by, {lo, end - 1});
      return few = few && dead.intervals() <= most + 1;
    };
    context_.for_each_piece(by, within, [&](interval piece, bool seen) {
      if (!seen || !few) return;
      store_.for_each(by, piece, [&](interval run, const auto&) {
        return add(std::exchange(piece.lo, run.hi + 1), run.lo);
      });
      if (few) add(piece.lo, piece.hi + 1);
    });
    return few ? std::optional(std::move(dead)) : std::nullopt;
  }

  bool any_alive(replica_id by) const {
    return !store_.for_each(by, {1, (std::numeric_limits<std::uint64_t>::max)()},
                            [](interval, const auto&) { return false; });
  }

  // The merge rule: a dot survives if both sides hold it, or if one side has never seen it. Removes before it
  // adds, so that a set never holds an element twice that was written again.
  void join(const Self& other, causal_context* changes) {
    if (this == &other) return;
    if (is_bottom() && detail::key_collector::of(&store_) == nullptr) {
      if (changes != nullptr) *changes = other.context_;
      static_cast<Self&>(*this) = other;
      return;
    }
    const auto walk = [&](bool removes, bool adds) {
      other.context_.for_each_interval([&](replica_id by, interval dots) {
        context_.for_each_piece(by, dots, [&](interval piece, bool seen) {
          if (seen && removes) retain(by, piece, other, changes);
          if (!seen && adds) {
            if (changes != nullptr) changes->insert(by, piece);
            adopt(by, piece, other);
          }
        });
      });
    };
    const bool at_once = other.context_.intervals() == 1;  // it ascends, so the newest dot comes last
    walk(true, at_once);
    if (!at_once) walk(false, true);
    if constexpr (detail::shrinking<store>) {
      if (store_.sparse()) shrink();
    }
  }

  // Moves the items into a new store, which frees the slots of those that were removed.
  [[gnu::cold]] void shrink() {
    try {
      Self dense = restrict(context_);
      store_ = std::move(dense.store_);
    } catch (const std::bad_alloc&) {  // the old store still works
    }
  }

  // Removes the dots of an interval that are alive here and not in `other`.
  [[gnu::noinline]] void retain(replica_id by, interval within, const Self& other, causal_context* removed) {
    using leaf_type = typename store::leaf;
    boost::container::small_vector<std::pair<interval, leaf_type>, 1> dead;
    [[maybe_unused]] std::conditional_t<
        detail::weakening<store>,
        boost::container::small_vector<std::tuple<interval, leaf_type, leaf_type>, 1>, bool>
        common{};
    store_.for_each(by, within, [&](interval mine, const auto& leaf) {
      auto next = mine.lo;
      other.store_.for_each(by, mine, [&](interval both, const auto& theirs) {
        if constexpr (detail::weakening<store>) {
          common.emplace_back(both, leaf, theirs);
        } else {
          if (!store::same(leaf, theirs)) detail::throw_collision({by, both.lo});
        }
        if (next != both.lo) dead.push_back({{next, both.lo - 1}, leaf});
        next = both.hi + 1;
        return true;
      });
      if (next - 1 != mine.hi) dead.push_back({{next, mine.hi}, leaf});
      return true;
    });
    if constexpr (detail::weakening<store>) {
      for (const auto& [run, mine, theirs] : common) store_.weaken(by, run, mine, theirs, removed);
    }
    while (
        !dead.empty()) {  // the last one first, since earlier characters of a text are parents of later ones
      const auto [run, leaf] = dead.back();
      dead.pop_back();
      if (removed != nullptr) removed->insert(by, run);
      store_.erase(by, run, leaf);
    }
  }

  // Takes over an interval that this state has not seen. If that fails, it has seen a part of it.
  void adopt(replica_id by, interval unseen, const causal& other) {
    if constexpr (requires { store_.reserve(0); }) {
      const auto most = std::min<std::uint64_t>(unseen.hi - unseen.lo, other.store_.size());
      if (most > 64) store_.reserve(static_cast<std::size_t>(most));
    }
    auto next = unseen.lo;
    other.store_.for_each(by, unseen, [&](interval run, const auto& leaf) {
      const auto copy = store_.insert(by, run, leaf);
      try {
        context_.insert(by, {next, run.hi});
      } catch (...) {
        store_.erase(by, run, copy);
        throw;
      }
      next = run.hi + 1;
      return true;
    });
    if (next - 1 != unseen.hi) context_.insert(by, {next, unseen.hi});
  }
};

}  // namespace hearsay
