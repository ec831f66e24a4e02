// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/erase_matching.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_map.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The readable part of an rw_set. Below, n is the number of elements, removed ones included.
template <class T>
class rw_set_contents {
  using store = detail::dot_map<T, detail::dot_values<bool>>;

 public:
  /// The element type.
  using value_type = T;

  /// Iterates over the elements in the set, each once, in unspecified order. A forward iterator, valid until
  /// the set changes.
  using const_iterator = typename store::const_iterator;
  /// The same as const_iterator, because elements cannot be changed in place.
  using iterator = const_iterator;

  /// Whether the element is in the set. O(1) if few replicas write the same element concurrently.
  bool contains(const T& element) const { return find(element) != end(); }
  /// The same for text, without making a std::string.
  template <detail::text_for<T> Text>
  bool contains(const Text& element) const {
    return find(element) != end();
  }
  /// The number of elements in the set. O(n).
  std::size_t size() const { return static_cast<std::size_t>(std::distance(begin(), end())); }
  /// Whether the set has no elements. O(n).
  bool empty() const { return begin() == end(); }

  /// An iterator to an element, or `end()` if it is not there. O(1).
  const_iterator find(const T& key) const& { return store_.at(key); }
  /// The same for text, without making a std::string.
  template <detail::text_for<T> Text>
  const_iterator find(const Text& key) const& {
    return store_.at(std::string_view(key));
  }
  /// The iterator would outlive a temporary.
  template <class Any>
  void find(const Any&) const&& = delete;

  /// An iterator to the first element.
  const_iterator begin() const { return store_.begin(); }
  /// The end of the range.
  const_iterator end() const { return store_.end(); }

  /// Whether the content can be printed.
  static constexpr bool prints = detail::can_print<T>;
  /// Prints the elements in braces, in ascending order.
  fmt::appender print(fmt::appender out) const requires prints { return detail::print_sorted(out, *this); }

 protected:
  store store_;
};

/// An observed-remove set in which the remove wins: elements can be added and removed any number of times. If
/// an add and a remove are concurrent, the element is removed.
///
///     hearsay::replica alice, bob;
///     hearsay::rw_set<std::string> here, there;
///     there.merge(here.add(alice, "apple"));
///     const auto gone = there.remove(bob, "apple");
///     here.add(alice, "apple");  // an add that bob has not seen
///     here.merge(gone);          // !here.contains("apple")
///     here.add(alice, "apple");  // here.contains("apple"): it has seen the remove
///
/// Each add and each remove creates a dot. It stays until a later add or remove that has seen it replaces it.
/// An element is in the set if all its dots are adds (RWORSet of Almeida, Shoker and Baquero, 2018). A
/// removed element therefore takes as much memory as one in the set. `T` has the same requirements as in
/// or_set. Below, n is the number of elements, removed ones included.
template <class T>
class rw_set : public causal<rw_set<T>, rw_set_contents<T>> {
  static_assert(detail::require_key<T>());

 public:
  /// See hearsay::reports_changes.
  using reports_changes = rw_set;

  /// Adds an element. Returns the delta. Adding an element that is in the set writes it again. O(1). Throws
  /// exhausted_error if the replica has no counter left. Strong exception guarantee.
  rw_set add(replica& by, T element) { return write(by, std::move(element), true); }

  /// Removes an element. Returns the delta, which is bottom if the element is not in the set. O(1). Throws
  /// exhausted_error if the replica has no counter left. Strong exception guarantee.
  rw_set remove(replica& by, const T& element) {
    return this->contains(element) ? write(by, element, false) : rw_set();
  }

  /// Removes the elements for which `matches(element)` is true. Returns the delta. O(n) plus the calls of
  /// `remove`. `matches` must not change the set. If it throws, nothing has changed.
  template <class Matches>
  rw_set erase_if(replica& by, Matches&& matches) {
    return detail::erase_matching<T>(*this, matches, [&](const T& element) { return remove(by, element); });
  }

 private:
  rw_set write(replica& by, T element, bool added) {
    detail::journal::require_sendable<3>(this, element);
    rw_set delta;
    this->store_.edit(std::move(element), delta.context_, delta.store_, [&](auto& cell, auto& news) {
      cell.write(this->context_, by.author(), added, delta.context_, news);
    });
    return report(*this, std::move(delta));
  }
};

template <class T>
struct name_of<rw_set<T>> {
  static std::string get() { return "rw_set<" + type_name<T>() + ">"; }
};

}  // namespace hearsay
