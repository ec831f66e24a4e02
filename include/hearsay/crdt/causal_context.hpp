// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/small_vector.hpp>
#include <cereal/cereal.hpp>

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <utility>

#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>

#pragma push_macro("max")  // of windows.h
#undef max

namespace hearsay {

namespace detail {
class nested_change;
struct value_copy;
}  // namespace detail

/// The set of dots that a state has seen, alive or dead.
///
///     hearsay::causal_context seen;
///     seen.insert({alice.id(), 1});
///     seen.insert({alice.id(), 3});  // a gap: dot 2 has not arrived yet
///     seen.max(alice.id());          // 3
///     seen.intervals();              // 2, and 1 after dot 2 has arrived
///
/// For each replica, it stores disjoint intervals of counters with gaps between them. Without missing dots
/// this is one interval per replica, which is a version vector. The first interval of each replica is in a
/// sorted array, and the few others are in a map (the split of Almeida, Shoker and Baquero, "Delta State
/// Replicated Data Types", 2018, with intervals instead of a dot cloud). A single interval is stored in
/// place. Below, n is the number of intervals.
class causal_context {
 public:
  /// Consecutive dots of one replica.
  struct run {
    /// The dots of `id` from `lo` to `hi`, both included.
    run(replica_id id, std::uint64_t lo, std::uint64_t hi) noexcept : by(id), counters{lo, hi} {}

    replica_id by;      ///< the replica
    interval counters;  ///< the counters of the dots

    /// Whether both are the same dots.
    friend bool operator==(const run&, const run&) = default;
  };

  /// A default-constructed context is empty.
  causal_context() = default;
  causal_context(const causal_context&) = default;
  causal_context(causal_context&& other) noexcept
      : single_(take(other.single_)), body_(std::move(other.body_)) {}
  causal_context& operator=(const causal_context& other) { return *this = causal_context(other); }
  causal_context& operator=(causal_context&& other) noexcept {
    single_ = take(other.single_);
    body_ = std::move(other.body_);
    return *this;
  }

  /// Whether there are no dots. O(1).
  bool empty() const noexcept { return first().empty(); }
  /// The number of replicas. O(1).
  std::size_t replicas() const noexcept { return first().size(); }
  /// The number of those with a lower id. O(log n).
  std::size_t replicas_below(replica_id bound) const noexcept { return find(bound); }
  /// The number of intervals. O(1).
  std::size_t intervals() const noexcept { return replicas() + (body_ ? body_->rest.size() : 0); }

  /// The number of dots, or 2^64 - 1 if there are more. O(n).
  std::uint64_t dots() const;
  /// The number of dots modulo 2^64. O(1).
  std::uint64_t fingerprint() const noexcept {
    return body_ ? body_->dots : empty() ? 0 : single_.counters.hi - single_.counters.lo + 1;
  }

  /// Whether the dot is in this context. O(log n).
  bool contains(dot which) const {
    const auto found = next_interval(which);
    return found && found->by == which.by && found->counters.lo <= which.counter;
  }

  /// The highest counter of a replica, or 0 if it has no dots here. O(log n).
  std::uint64_t max(replica_id by) const {
    const auto at = find(by);
    if (!known(at, by)) return 0;
    return body_ && !body_->rest.empty() ? max_of_rest(by, first()[at].counters.hi) : first()[at].counters.hi;
  }

  /// The counter for the replica's next event. Throws exhausted_error if none is left. O(log n).
  std::uint64_t next(replica_id by) const {
    const auto last = max(by);
    if (last == counter_max)
      throw exhausted_error("causal_context: the replica has no counter left; write with a new replica");
    return last + 1;
  }

  /// Adds a dot, whose counter must not be 0. O(log n), and O(n) for a new replica. Strong exception
  /// guarantee.
  void insert(dot which) { add(which.by, which.counter, which.counter); }

  /// Adds an interval with 1 <= lo <= hi. O(log n) plus the number of intervals that it absorbs, and O(n) for
  /// a new replica. Strong exception guarantee.
  void insert(replica_id by, interval added) { add(by, added.lo, added.hi); }

  /// Adds all dots of `other`. O(m log n) for m intervals of `other`, and O(n + m log n) if it has new
  /// replicas.
  void merge(const causal_context& other) {
    if (other.body_) return merge_many(other);
    if (!other.empty())
      add(other.single_.by, load_alone(other.single_.counters.lo), other.single_.counters.hi);
  }

  /// Whether this context contains all dots of `other`. O(m log n) for m intervals of `other`.
  bool covers(const causal_context& other) const { return other.minus(*this).empty(); }

  /// The dots that are in this context and not in `other`. O(n log m) plus the size of the result, for m
  /// intervals of `other`.
  causal_context minus(const causal_context& other) const;

  /// The dots that are in both contexts. O(m log n) plus the size of the result, for m intervals of the
  /// context with fewer.
  causal_context intersection(const causal_context& other) const;

  /// Calls `f(replica_id)` for each replica, in ascending order. O(r) for r replicas.
  template <class F>
  void for_each_replica(F&& f) const {
    for (const auto& entry : first()) f(entry.by);
  }

  /// Calls `f(replica_id, interval)` for each interval, in dot order.
  template <class F>
  void for_each_interval(F&& f) const {
    // `f` is called in one place, so that the compiler inlines it only once. Both lists ascend by replica.
    later_intervals::const_iterator later, end;
    if (body_) later = body_->rest.begin(), end = body_->rest.end();
    for (const run& entry : first()) {
      for (interval counters{load_alone(entry.counters.lo), load_alone(entry.counters.hi)};; ++later) {
        f(entry.by, interval(counters));
        if (later == end || later->first.by != entry.by) break;
        counters = {later->first.counter, later->second};
      }
    }
  }

  /// The first interval in dot order that ends at or after `from`. O(log n).
  std::optional<run> next_interval(dot from) const {
    auto at = find(from.by);
    if (known(at, from.by) && first()[at].counters.hi < from.counter) {
      if (body_ && !body_->rest.empty()) {
        if (const auto later = next_of_rest(from)) return later;
      }
      ++at;
    }
    return at == replicas() ? std::nullopt : std::optional(first()[at]);
  }

  /// Splits `counters` into pieces that are in this context and pieces that are not. Calls `f(interval,
  /// known)` for each piece, in ascending order. `f` may add the piece to this context. O(log n) per piece.
  template <class F>
  void for_each_piece(replica_id by, interval counters, F&& f) const {
    for (auto lo = counters.lo;;) {
      const auto found = next_interval({by, lo});
      const bool ahead = found && found->by == by && found->counters.lo <= counters.hi;
      const bool inside = ahead && found->counters.lo <= lo;
      const auto hi = inside  ? (std::min)(found->counters.hi, counters.hi)
                      : ahead ? found->counters.lo - 1
                              : counters.hi;
      f(interval{lo, hi}, inside);
      if (hi == counters.hi) return;
      lo = hi + 1;
    }
  }

  /// Whether both contexts have the same dots. O(n).
  friend bool operator==(const causal_context& a, const causal_context& b);

  /// The approximate heap memory in bytes.
  std::size_t heap() const noexcept;

  /// Prints the intervals of each replica.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

  /// Encodes each replica's id and its run lengths: alternately the numbers of missing and of present
  /// counters.
  template <class Archive>
  void save(Archive& archive) const {
    const auto save_replicas = [&](auto& replicas_out) {
      for_each_list([&](replica_id by, auto&& each) {
        std::size_t numbers = 0;
        each([&](interval) { numbers += 2; });
        const auto save_runs = [&](auto& runs) {
          std::uint64_t last = 0;
          each([&](interval counters) {
            runs(counters.lo - last - 1, counters.hi - counters.lo + 1);
            last = counters.hi;
          });
        };
        const auto save_replica = [&](auto& fields) {
          fields(cereal::make_nvp("by", by));
          fields(cereal::make_nvp("runs", detail::saved_sequence{numbers, save_runs}));
        };
        replicas_out(detail::with_fields{save_replica});
      });
    };
    archive(cereal::make_nvp("replicas", detail::saved_sequence{replicas(), save_replicas}));
  }

  /// Decodes a context with cereal. If that throws, this context is unchanged.
  template <class Archive>
  void load(Archive& archive) {
    causal_context fresh;
    const auto load_replicas = [&](auto& in, std::uint64_t size) {
      const auto load_replica = [&](auto& fields) { fresh.load_replica(fields); };
      for (; size != 0; --size) in(detail::with_fields{load_replica});
    };
    archive(cereal::make_nvp("replicas", detail::loaded_sequence{load_replicas}));
    *this = std::move(fresh);
  }

 private:
  std::string printed() const;

  friend detail::nested_change;

  static constexpr std::size_t in_place = 2;
  using entries = boost::container::small_vector<run, in_place>;
  using later_intervals = std::map<dot, std::uint64_t>;
  struct body {
    body();
    body(const body&);
    ~body();

    entries first;           // the first interval of each replica, by ascending id
    later_intervals rest;    // all other intervals, from the first dot to the last counter
    std::uint64_t dots = 0;  // see `fingerprint`
    std::shared_ptr<const detail::value_copy> copied;  // here, so that it takes no room in each nested value
  };

  // Loads one number by itself. Compilers like to load two neighbours at once. If these have just been
  // written, the processor then waits until both stores have left its store buffer, which takes a third of
  // the time of a mutation.
  static std::uint64_t load_alone(const std::uint64_t& x) noexcept {
    return const_cast<const volatile std::uint64_t&>(x);
  }
  // Moves a run out and leaves an empty one.
  static run take(run& from) noexcept {
    return {{load_alone(from.by.value)}, load_alone(from.counters.lo), std::exchange(from.counters.hi, 0)};
  }

  static constexpr auto counter_max = (std::numeric_limits<std::uint64_t>::max)();

  std::span<const run> first() const noexcept {
    if (body_) return {body_->first.data(), body_->first.size()};
    return {&single_, single_.counters.hi == 0 ? std::size_t{0} : 1};
  }
  std::span<run> first() noexcept {
    const auto all = std::as_const(*this).first();
    return {const_cast<run*>(all.data()), all.size()};
  }

  // Calls f(replica_id, each), where each(g) calls g(interval) for each interval of that replica.
  template <class F>
  void for_each_list(F&& f) const {
    for (const auto& entry : first()) {
      f(entry.by, [&](auto&& g) {
        g(interval{load_alone(entry.counters.lo), load_alone(entry.counters.hi)});
        if (!body_) return;
        for (auto at = body_->rest.lower_bound({entry.by, 0});
             at != body_->rest.end() && at->first.by == entry.by; ++at)
          g(interval{at->first.counter, at->second});
      });
    }
  }

  // The index of the replica's first interval, or the index where it belongs.
  std::size_t find(replica_id by) const noexcept {
    const auto all = first();
    if (all.size() > 8) return find_among_many(by);
    std::size_t at = 0;
    while (at != all.size() && all[at].by < by) ++at;
    return at;
  }
  std::size_t find_among_many(replica_id by) const noexcept;
  // Whether the replica has an interval, for the result of `find`.
  bool known(std::size_t at, replica_id by) const noexcept {
    return at != replicas() && first()[at].by == by;
  }

  // These need `body_`, and look at all intervals of a replica but the first.
  std::uint64_t max_of_rest(replica_id by, std::uint64_t least) const noexcept;
  std::optional<run> next_of_rest(dot from) const noexcept;

  // Every mutation and every delta comes through here, so the rare cases are out of line. The parameters are
  // numbers and not a struct. Compilers like to store a struct of two numbers and load it back at once, which
  // waits for both stores.
  void add(replica_id by, std::uint64_t lo, std::uint64_t hi) {
    assert(1 <= lo && lo <= hi);
    const auto at = find(by);
    if (empty()) {
      single_.by = by;
      single_.counters.lo = lo;
      single_.counters.hi = hi;
      return;
    }
    if (known(at, by) && (!body_ || body_->rest.empty())) {
      auto& own = first()[at].counters;
      if (own.lo <= lo && lo - 1 <= own.hi) {
        if (hi <= own.hi) return;
        if (body_) body_->dots += hi - own.hi;
        own.hi = hi;
        return;
      }
    }
    add_anywhere(at, by, lo, hi);
  }

  void merge_many(const causal_context& other);
  void add_anywhere(std::size_t at, replica_id by, std::uint64_t lo, std::uint64_t hi);
  // Makes room for more than one interval and keeps the content.
  body& make_body();
  // Erases the intervals from `at` on that overlap or touch an interval that ends at `hi`. Returns the end of
  // the combined interval.
  std::uint64_t coalesce(replica_id by, std::uint64_t hi, later_intervals::iterator at);

  template <class Archive>
  void load_replica(Archive& archive) {
    replica_id by;
    bool valid = true;
    const auto load_runs = [&](auto& runs, std::uint64_t size) {
      valid = size != 0 && size % 2 == 0 && (empty() || first().back().by < by);
      for (std::uint64_t last = 0; valid && size != 0; size -= 2) {
        std::uint64_t missing = 0, there = 0;
        runs(missing, there);
        const auto left = counter_max - last;
        valid = (last == 0 || missing != 0) && there != 0 && missing <= left && there <= left - missing;
        if (valid) insert(by, {last + missing + 1, last + missing + there});
        last += missing + there;
      }
    };
    archive(cereal::make_nvp("by", by));
    archive(cereal::make_nvp("runs", detail::loaded_sequence{load_runs}));
    if (!valid) throw decode_error("causal context: not canonical");
  }

  run single_{{}, 0, 0};      // the only interval, if there is just one
  detail::boxed<body> body_;  // all intervals, if there are several
};

}  // namespace hearsay

#pragma pop_macro("max")
