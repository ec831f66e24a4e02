// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <type_traits>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/collection.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/range.hpp>

/// What `causal` needs of a store, and what a store can offer beyond that.
namespace hearsay::detail {

class dot_index;

/// The store of a causal type: its content, by dot. The unit is the *leaf*: an item with its dot, or a run of
/// dots in a counter. The dots in a store are alive.
template <class S>
concept dot_store = requires(S& store, const S& other, const typename S::leaf& leaf, replica_id by,
                             interval run, bool (*each)(interval, const typename S::leaf&),
                             void (*each_dot)(replica_id, interval), const summary_key& key,
                             size_counter& size, std::size_t max_bytes) {
  other.size();   // the number of elements, as users count them
  other.empty();  // whether there are no dots
  other.dots();   // the number of dots. It may count dead ones, but a change that removes dots lowers it.
  other.heap();   // heap memory in bytes
  // Calls `each(run, leaf)` for the dots of `by` in an interval, in ascending order, until it returns false.
  // Returns false if that happened.
  other.for_each(by, run, each);
  other.for_each_dot(each_dot);  // in any order
  // The sum of keyed hashes of the dots of `by` in an interval.
  { other.summary(by, run, key) } -> std::same_as<hearsay::summary>;
  S::same(leaf, leaf);  // whether two leaves have the same content
  // Copies a leaf of another store, whose dots are new here, and returns the copy. Strong exception
  // guarantee.
  store.insert(by, run, leaf);
  // Removes dots of a leaf. Strong exception guarantee. Removing what was inserted last needs no memory.
  store.erase(by, run, leaf);
  // Adds the estimated size of a leaf, or of as much of it as fits. Returns the last dot that was counted.
  S::measure(size, max_bytes, run, leaf);
};

/// A store whose items can lose a part and stay: the characters of a text become tombstones.
template <class S>
concept weakening = requires(S& store, replica_id by, interval run, const typename S::leaf& leaf,
                             causal_context* changes) {
  // Takes over from `theirs` what `mine` has not lost yet, and adds these dots to `changes` unless it is
  // null. Throws collision_error if the items are different.
  store.weaken(by, run, leaf, leaf, changes);
};

/// A store of which an erase leaves something: a counter notes what was erased, so that increments which the
/// erase has not seen survive.
template <class S>
concept lasting = requires(S& store, const S& other, causal_context& seen) {
  other.live();               // whether there is more than what an erase leaves
  store.cancel(seen, store);  // erases everything; `seen` and the other store are those of the delta
};

/// A store that a merge rebuilds when most of its slots are free.
template <class S>
concept shrinking = requires(const S& store) {
  store.sparse();  // whether that is so
};

/// The store of a record with `required` members.
template <class S>
concept requiring = requires(const S& store) {
  store.complete();  // whether all of them have a value
};

/// How a store is hashed. A record that gets `named_fields` gets the abilities of texts and counters, but has
/// to keep its hashes: otherwise two versions of a program with equal states would compare them for ever. So
/// this describes a store as it would be without any `named_fields` in it.
struct hashing {
  bool grows;    // it has some
  bool weakens;  // see `weakening`
  bool by_dots;  // its index is a dot_index
};

template <class S>
constexpr hashing hashing_of() {
  if constexpr (requires { S::hashed; }) {
    return S::hashed;
  } else {
    return {false, weakening<S>, std::is_same_v<typename S::index, dot_index>};
  }
}

/// The summary of a store within another one. `by_runs`: the outer one hashes runs of dots, where it can.
template <class S>
summary inner_summary(const S& store, replica_id by, interval within, const summary_key& key, bool by_runs) {
  constexpr hashing hashed = hashing_of<S>();
  if constexpr (hashed.grows) {
    return store.summary(by, within, key, by_runs && !hashed.weakens);
  } else {
    if (hashed.weakens || !by_runs) return store.summary(by, within, key);
    summary sum = 0;
    store.for_each(by, within, [&](interval run, const auto&) {
      sum += key(by.value, run.hi + 1, std::uint64_t{1}) - key(by.value, run.lo, std::uint64_t{1});
      return true;
    });
    return sum;
  }
}

/// A store with tombstones that can be removed; see hearsay::collect.
template <class S>
concept collecting = requires(S& store, causal_context& removed, collection& how) {
  store.collect(removed, how);  // adds their dots to `removed`
};

}  // namespace hearsay::detail
