// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <string>
#include <utility>

#include <hearsay/crdt/detail/erase_matching.hpp>
#include <hearsay/crdt/detail/growing_set.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// A set whose elements can be added once and removed once. A removed element never comes back, even if it is
/// added again elsewhere. Suitable for things that happen once, such as open tickets or valid invitations.
///
///     hearsay::replica alice, bob;
///     hearsay::two_phase_set<std::string> here, there;
///     there.merge(here.add(alice, "ticket 7"));
///     here.merge(there.remove(bob, "ticket 7"));
///     here.add(alice, "ticket 7");  // does nothing: !here.contains("ticket 7")
///
/// An element is first unknown, then present, then removed. Merge takes the later of two states (the 2P-Set
/// of Shapiro et al., "A comprehensive study of Convergent and Commutative Replicated Data Types", 2011). A
/// removed element still takes memory and is still sent. Use an or_set if elements come and go.
///
/// `T` must have a total order (total_order.hpp), be serializable with cereal, and move without throwing.
/// Its base class has `add`, `contains`, `find`, `size`, `empty`, the iterators and `merge`.
template <class T>
class two_phase_set : public detail::growing_set<two_phase_set<T>, T> {
  static_assert(detail::require_key<T>());

 public:
  /// See hearsay::reports_changes.
  using reports_changes = two_phase_set;

  /// Removes an element for ever. Returns the delta, which is bottom if the element is not present: an
  /// element can only be removed after it has been seen. O(1). Strong exception guarantee.
  two_phase_set remove(replica&, const T& element) {
    return this->contains(element) ? this->write(element, true) : two_phase_set();
  }
  /// Removes the elements for which `matches(element)` is true. Returns the delta. O(n) plus the calls of
  /// `remove`. `matches` must not change the set. If it throws, nothing has changed.
  template <class Matches>
  two_phase_set erase_if(replica& by, Matches&& matches) {
    return detail::erase_matching<T>(*this, matches, [&](const T& element) { return remove(by, element); });
  }

  /// Whether the element was removed. It can then never be added again. O(1).
  bool was_removed(const T& element) const { return this->knows(element) && !this->contains(element); }

  /// Changes whenever the state changes; see fingerprint_of. O(1).
  auto fingerprint() const noexcept { return std::pair(this->known(), this->size()); }

  /// Encodes the present elements with cereal, then the removed ones, both in ascending order.
  template <class Archive>
  void save(Archive& archive) const {
    this->save_elements(archive, "elements", false);
    this->save_elements(archive, "removed", true);
  }

  /// Decodes a set with cereal. If that throws, this set is unchanged.
  template <class Archive>
  void load(Archive& archive) {
    two_phase_set fresh;
    fresh.load_elements(archive, "elements", false);
    fresh.load_elements(archive, "removed", true);
    *this = std::move(fresh);
  }
};

template <class T>
struct name_of<two_phase_set<T>> {
  static std::string get() { return "two_phase_set<" + type_name<T>() + ">"; }
};

}  // namespace hearsay
