// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/range.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/strips.hpp>

namespace hearsay {

/// The contract of every data type, in the library and in user code:
///
/// - A CRDT is a regular value. The default-constructed value is bottom.
/// - `merge` is the join of a lattice: commutative, associative and idempotent, with bottom as its identity.
/// - A mutator takes the writing `replica&` first, changes the state and returns the delta. The delta is a
///   small state. Merging it has the full effect of the mutation, on every replica, in any order and any
///   number of times. A mutator that has nothing to do returns bottom. (The mutators of `product` and
///   `lexicographic` take no replica. They call mutators of their components.)
///
/// To be sent over the network, a type also needs cereal's `serialize`, or `save` and `load`, and a stable
/// name (type_name.hpp). Everything below is optional. Each free function calls the matching member function
/// if the type has one, and otherwise uses a default.
template <class T>
concept crdt = requires {
  sizeof(T);
}
&&std::regular<T>&& std::swappable<T>&& requires(T& x, const T& other) { x.merge(other); };

/// Whether the mutators of `T` report their changes. A function that is passed to `update` may then return
/// nothing, and call several mutators. True for all data types of the library. For types of your own, see
/// `report` (report.hpp).
template <class T>
concept reports_changes = std::same_as<typename T::reports_changes, T>;

/// Merges `delta` into `x` and returns the part of it that changed `x`, or bottom if nothing changed. Without
/// a member `absorb`, it compares `x` before and after the merge, and returns the whole delta if they differ.
template <crdt T>
T absorb(T& x, const T& delta) {
  if constexpr (requires {
                  { x.absorb(delta) } -> std::same_as<T>;
                }) {
    return x.absorb(delta);
  } else {
    T after = x;
    after.merge(delta);
    if (after == x) return T{};
    T changes = delta;
    std::swap(x, after);
    return changes;
  }
}

namespace detail {

/// A type that is meant to be a CRDT.
template <class T>
concept has_merge = requires(T& x, const T& other) {
  x.merge(other);
};

/// Does not compile unless `T` is a CRDT. The message names the first thing that it lacks.
template <class T>
constexpr void require_crdt() {
  if constexpr (!requires { sizeof(T); }) {
    static_assert(crdt<T>, "hearsay: include <hearsay/crdt.hpp>, or the header of this data type");
  } else if constexpr (!has_merge<T>) {
    static_assert(
        crdt<T>,
        "hearsay: nodes share data types that can be merged, not plain values. Use an "
        "lww_register<T> for a value, a pn_counter for a number that is counted, or an or_set<T> or "
        "lww_map<K, T> for several values. A CRDT of your own needs a public member "
        "`void merge(const T& other)` (docs/reference/types.md)");
  } else if constexpr (!std::equality_comparable<T>) {
    static_assert(crdt<T>,
                  "hearsay: a CRDT needs ==, which tells whether a merge has changed it. Add "
                  "`bool operator==(const T&) const = default;` to the type, and to each struct within it");
  } else if constexpr (!std::default_initializable<T>) {
    static_assert(
        crdt<T>,
        "hearsay: a CRDT needs a default constructor, which makes its empty state. Add `T() = default;`");
  } else {
    static_assert(crdt<T>,
                  "hearsay: a CRDT has to be copied and assigned. Remove members that prevent this, such as "
                  "a mutex, a std::unique_ptr, a reference or a const member");
  }
}

/// The same as `crdt`, but any other type is an error with a message. For templates without overloads.
template <class T>
concept checked_crdt = crdt<T> ||(require_crdt<T>(), false);

/// The same, but only a type with `merge` is an error. For overloads, and for templates that have a message
/// of their own for plain values.
template <class T>
concept checked_if_merging = crdt<T> ||(has_merge<T>&& checked_crdt<T>);

/// A type with timestamps in it.
template <class T>
concept stamped = requires(const T& x) {
  { x.newest() } -> std::convertible_to<timestamp>;
};

}  // namespace detail

/// The largest timestamp in `x`, or zero for types without timestamps.
template <crdt T>
timestamp newest(const T& x) {
  if constexpr (detail::stamped<T>) {
    return x.newest();
  } else {
    return {};
  }
}

/// The largest timestamp in `x` that decides which of two writes wins, even if one of them has seen the
/// other. A node holds a delta back while this timestamp is far in the future. It is zero for causal types,
/// where a write replaces what it has seen, and by default the same as `newest`.
template <crdt T>
timestamp newest_deciding(const T& x) {
  if constexpr (requires { x.newest_deciding(); }) {
    return x.newest_deciding();
  } else {
    return hearsay::newest(x);
  }
}

/// Whether `x` is bottom: equal to a default-constructed value.
template <crdt T>
bool is_bottom(const T& x) {
  if constexpr (requires {
                  { x.is_bottom() } -> std::same_as<bool>;
                }) {
    return x.is_bottom();
  } else {
    return x == T{};
  }
}

/// Returns the next part of `x`, about `max_bytes` long when encoded. Each call moves `at` on, and sets
/// `at.end` if nothing is left. The join of all parts is `x`. If `x` changes between the calls, the join
/// still includes everything that `x` held at the first call. Without a member `part`, the only part is `x`
/// itself.
///
/// If `max_bytes` is 0, each part is as small as possible, which means that it is not the join of smaller
/// states: one dot, one sum of a counter with what was erased of it, one element of a grow-only set, or one
/// entry of an lww_map. (Together these parts are the join decomposition of Enes et al., "Efficient
/// Synchronization of State-based CRDTs", ICDE 2019.) There can be very many: a resettable_counter has one
/// dot for each unit counted.
template <crdt T>
T part(const T& x, cursor& at, std::size_t max_bytes) {
  if constexpr (requires {
                  { x.part(at, max_bytes) } -> std::same_as<T>;
                }) {
    return x.part(at, max_bytes);
  } else {
    return std::exchange(at.end, true) ? T{} : x;
  }
}

/// A type whose states two nodes can compare piece by piece. All sets, maps and composite types are.
/// `add_events` adds the events that a state has seen to a context: the other node can leave out what they
/// wrote. `add_sums` adds what is alive in each piece of some strips, and `difference` returns what the asker
/// lacks in those that are unequal. They look at a part of a large state in each call, and set `at.end` with
/// the last one.
template <class T>
concept comparable = requires(const T& x, cursor& at, causal_context& seen, const strips& all,
                              std::vector<strips::tally>& tallies, const summary_key& key) {
  x.add_events(at, seen);
  x.add_sums(at, all, tallies, timestamp{}, key);
  { x.difference(at, all, tallies, timestamp{}, key) } -> std::same_as<T>;
};

/// The next part of `x` without the events in `seen`, as far as the type can leave them out.
template <crdt T>
T part(const T& x, cursor& at, std::size_t max_bytes, const causal_context& seen) {
  if constexpr (comparable<T>) {
    return x.part(at, max_bytes, seen);
  } else {
    return hearsay::part(x, at, max_bytes);
  }
}

/// Removes from a part of a state what only says that something was removed or overwritten, and returns it.
/// Whoever copies a state in parts merges this last: what replaced it may be in another part. Returns bottom
/// for most types.
template <crdt T>
T take_removals(T& x) {
  if constexpr (requires { x.take_removals(); }) {
    return x.take_removals();
  } else {
    return T{};
  }
}

/// The entries of `x` that compete with entries of `other`, so that a merge would keep only one of each pair.
/// A comparison uses it to compute sums as if `other` were merged already. Returns bottom for most types.
template <crdt T>
T overlap(const T& x, const T& other) {
  if constexpr (requires { x.overlap(other); }) {
    return x.overlap(other);
  } else {
    return T{};
  }
}

/// All parts of `x`, each about `max_bytes` long when encoded, or as small as possible if `max_bytes` is 0.
/// Bottom has no parts.
template <crdt T>
std::vector<T> split(const T& x, std::size_t max_bytes) {
  std::vector<T> parts;
  if (x == T{}) return parts;
  for (cursor at; !at.end;) parts.push_back(hearsay::part(x, at, max_bytes));
  return parts;
}

/// How many fields the places of `T` distinguish: 1, except for composite types.
template <class T>
inline constexpr std::uint64_t place_fields = 1;
template <class T>
requires requires { T::place_fields; }
inline constexpr std::uint64_t place_fields<T> = T::place_fields;

/// The summary of what `x` holds within a range; see range.hpp. Two nodes compare the summaries of smaller
/// and smaller ranges to find out where their states differ. For causal types, this takes time proportional
/// to the number of live dots divided by 64, and to that of the intervals of the context. Other types read
/// all entries.
///
/// A dot or stamp stands for what was written with it. So a summary does not show that two replicas used the
/// same id.
template <crdt T>
summary summary_of(const T& x, const range& within, const summary_key& key) {
  if constexpr (requires { x.summary(within, key); }) {
    return x.summary(within, key);
  } else {
    return !within.contains({}) || is_bottom(x) ? 0 : key.of_value(x);
  }
}

/// The same in steps: returns the summary of the next entries of a large state, and moves `at` on.
template <crdt T>
summary summary_of(const T& x, cursor& at, const range& within, const summary_key& key) {
  if constexpr (requires { x.summary(at, within, key); }) {
    return x.summary(at, within, key);
  } else {
    at.end = true;
    return summary_of(x, within, key);
  }
}

/// What `x` holds within a range, as a state. The join of the parts of adjacent ranges is the part of both.
/// Parts with different summaries are different.
template <crdt T>
T part(const T& x, const range& within, const summary_key& key) {
  if constexpr (requires { x.part(within, key); }) {
    return x.part(within, key);
  } else {
    return within.contains({}) ? x : T{};
  }
}

/// Calls `f(replica_id, alive)` at least once for each replica whose events `x` has seen. `alive` is true if
/// anything that these events wrote is left. Does nothing for types without this member function, such as
/// g_counter.
template <crdt T, class F>
void for_each_writer(const T& x, F&& f) {
  if constexpr (requires { x.for_each_writer(f); }) x.for_each_writer(f);
}

/// The part of `x` without the dots of other writers, alive or dead. All of `x` for types without dots.
template <crdt T>
T written_by(const T& x, replica_id writer) {
  if constexpr (requires { x.written_by(writer); }) {
    return x.written_by(writer);
  } else {
    return x;
  }
}

/// Removes every writer that has no live events left in `x` and for which `gone(replica_id)` is true.
///
/// This is not a lattice operation. If a state or delta that still contains removed items of such a writer is
/// merged later, these items come back. Use it only for writers that will never write again, and only when no
/// replica holds such a state.
template <crdt T, class Gone>
void forget_writers(T& x, const Gone& gone) {
  if constexpr (requires { x.forget_writers(gone); }) x.forget_writers(gone);
}

/// A type that keeps tombstones, such as an lww_map or a product that contains one.
template <class T>
concept keeps_tombstones = requires(T& x, timestamp before) {
  x.forget_tombstones(before);
};

/// Removes the tombstones in `x` that were written earlier than `before`. Other types stay as they are.
///
/// This is not a lattice operation. A write from before an erase brings the key back if it arrives after the
/// tombstone was removed. Use it only when no replica can still hold such a write.
template <crdt T>
void forget_tombstones(T& x, timestamp before) {
  if constexpr (keeps_tombstones<T>) x.forget_tombstones(before);
}

/// Removes old tombstones of types whose replicas all have to remove them, such as a text. Returns the delta.
/// Call it at intervals of half the longest time that a replica can be away. A tombstone is removed
/// at the sixth call, unless something depends on it. Other types stay as they are.
///
/// A replica that was away for longer loses no text. But what was written there beside a removed tombstone is
/// then at the end of the text. The same can happen to what is typed into a decoded `text` before its first
/// `collect`, unless the text is a part of another type or of a node.
template <crdt T>
T collect(T& x) {
  if constexpr (requires {
                  { x.collect() } -> std::same_as<T>;
                }) {
    return x.collect();
  } else {
    return T{};
  }
}

/// A type in which replicas hold rights, such as a bounded_counter or a product that contains one.
template <class T>
concept holds_rights = requires(T& x, replica& by, replica_id to) {
  { x.transfer_all(by, to) } -> std::same_as<T>;
};

/// Transfers all rights that a replica holds in `x` to another one. Returns the delta. A node does this when
/// it stops. Other types stay as they are.
template <crdt T>
T transfer_all(T& x, replica& by, replica_id to) {
  if constexpr (holds_rights<T>) {
    return x.transfer_all(by, to);
  } else {
    return T{};
  }
}

/// The first deadline of an entry in `x`, or never. See `deadline`.
template <crdt T>
deadline next_deadline(const T& x) {
  if constexpr (requires { x.next_deadline(); }) {
    return x.next_deadline();
  } else {
    return {};
  }
}

/// Removes the entries whose deadline has passed at `now`, in milliseconds since the Unix epoch. Returns the
/// delta, which others do not need: every replica does this by its own clock. O(log n) for each entry.
template <crdt T>
T expire(T& x, std::uint64_t now) {
  if constexpr (requires { x.expire(now); }) {
    return x.expire(now);
  } else {
    return T{};
  }
}

/// Makes `x` forget the events that are removed both in `x` and in `removals`, as if it had never seen them.
/// A merge can then bring them back. A node uses this to keep the result of `expire` to itself, in case its
/// clock is wrong. Does nothing for types without this member function.
///
/// This is not a lattice operation. A replica must not write to `x` again if `x` has forgotten one of its
/// events.
template <crdt T>
void forget_removals(T& x, const T& removals) {
  if constexpr (requires { x.forget_removals(removals); }) x.forget_removals(removals);
}

/// The size of `x`. For a type without a member `metrics`, this is one item of sizeof(T) bytes.
template <crdt T>
metrics metrics_of(const T& x) {
  if constexpr (requires {
                  { x.metrics() } -> std::same_as<metrics>;
                }) {
    return x.metrics();
  } else {
    return {.items = 1, .bytes = sizeof(T)};
  }
}

/// The fingerprint of types that have none. It equals nothing, not even itself.
struct no_fingerprint {
  /// Always false.
  friend constexpr bool operator==(no_fingerprint, no_fingerprint) { return false; }
};

/// A small value that changes with every mutation or merge that changes `x`. To detect changes, compare it
/// with an earlier fingerprint of the same object. O(1), or O(r) for r replicas.
template <crdt T>
auto fingerprint_of(const T& x) {
  if constexpr (requires { x.fingerprint(); }) {
    return x.fingerprint();
  } else {
    return no_fingerprint();
  }
}

}  // namespace hearsay
