// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <concepts>
#include <cstddef>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>

namespace hearsay::detail {

/// A causal type whose mutators report, and which has no encoding of its own.
template <class T>
concept sliceable =
    causal_type<T> && reports_changes<T> && std::same_as<decltype(&T::template save<size_counter>),
                                                         decltype(&T::causal::template save<size_counter>)>;

/// The work of `slice::parts` that does not depend on the type.
class slice_cutter {
 public:
  explicit slice_cutter(std::size_t max_bytes) : max_bytes_(max_bytes) {}

  size_counter size;  ///< of the leaves in the current part

  /// Adds the dots of a leaf that `size` has counted.
  void add_live(replica_id by, interval run);
  void add_dead(replica_id by, interval run);
  /// Returns the parts of all dots.
  std::vector<causal_context> finish(const causal_context& all);

 private:
  std::size_t max_bytes_;
  std::vector<causal_context> live_{1}, dead_{1};  // the last one of each is not full
};

/// What a state holds under some of its dots. If these are the dots of the latest deltas, and nothing else
/// has changed the state since, the slice is the join of these deltas. It has the same bytes, and needs no
/// copy.
template <sliceable T>
struct slice {
  const T& state;
  const causal_context& dots;

  /// The slice as a state of its own.
  T copy() const { return causal_access::restrict(state, dots); }

  template <class Archive>
  void save(Archive& archive) const {
    causal_access::save_slice(state, archive, dots);
  }

  /// The number of leaves, counted up to `most`.
  std::size_t leaves(std::size_t most) const {
    std::size_t count = 0;
    dots.for_each_interval([&](replica_id by, interval within) {
      if (count < most)
        causal_access::store(state).for_each(by, within,
                                             [&](interval, const auto&) { return ++count < most; });
    });
    return count;
  }

  /// Divides the dots into parts of about `max_bytes` when encoded. Unless one part is enough, the live dots
  /// come first, and the dead ones in parts of their own.
  std::vector<causal_context> parts(std::size_t max_bytes) const {
    slice_cutter cutter(max_bytes);
    dots.for_each_interval([&](replica_id by, interval within) {
      const auto take = [&](interval run, const auto& leaf) {
        const interval taken{run.lo, store_of<T>::measure(cutter.size, max_bytes, run, leaf)};
        if (within.lo != run.lo) cutter.add_dead(by, {within.lo, run.lo - 1});
        cutter.add_live(by, taken);
        within.lo = taken.hi + 1;
        return taken.hi == run.hi;
      };
      // A part can end in the middle of a leaf.
      while (!causal_access::store(state).for_each(by, within, take)) {
      }
      if (within.lo - 1 != within.hi) cutter.add_dead(by, within);
    });
    return cutter.finish(dots);
  }
};

}  // namespace hearsay::detail
