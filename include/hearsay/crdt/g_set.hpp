// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <string>
#include <utility>

#include <hearsay/crdt/detail/growing_set.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// A grow-only set: elements can be added, but not removed.
///
///     hearsay::replica alice, bob;
///     hearsay::g_set<std::string> here, there;
///     there.merge(here.add(alice, "apple"));
///     here.merge(there.add(bob, "pear"));
///     here == there;  // {apple, pear}
///
/// Merge is the union (the G-Set of Shapiro et al., "A comprehensive study of Convergent and Commutative
/// Replicated Data Types", 2011). The set stores only its elements, and not who added them.
///
/// `T` must have a total order (total_order.hpp), be serializable with cereal, and move without throwing.
/// Its base class has `add`, `contains`, `find`, `size`, `empty`, the iterators and `merge`.
template <class T>
class g_set : public detail::growing_set<g_set<T>, T> {
  static_assert(detail::require_key<T>());

 public:
  /// See hearsay::reports_changes.
  using reports_changes = g_set;

  /// Changes whenever the state changes; see fingerprint_of. O(1).
  std::size_t fingerprint() const noexcept { return this->size(); }

  /// Encodes the elements with cereal, in ascending order.
  template <class Archive>
  void save(Archive& archive) const {
    this->save_elements(archive, "elements", false);
  }

  /// Decodes a set with cereal. If that throws, this set is unchanged.
  template <class Archive>
  void load(Archive& archive) {
    g_set fresh;
    fresh.load_elements(archive, "elements", false);
    *this = std::move(fresh);
  }
};

template <class T>
struct name_of<g_set<T>> {
  static std::string get() { return "g_set<" + type_name<T>() + ">"; }
};

}  // namespace hearsay
