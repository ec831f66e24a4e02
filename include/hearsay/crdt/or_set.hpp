// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <utility>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/erase_matching.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_map.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The readable part of an or_set.
template <class T>
class or_set_contents {
 public:
  /// The element type.
  using value_type = T;
  /// Iterates over the elements, each once, in unspecified order. Valid until the set changes.
  using const_iterator = typename detail::dot_map<T, detail::dot_values<>>::const_iterator;
  /// The same as const_iterator, because elements cannot be changed in place.
  using iterator = const_iterator;

  /// Whether the element is in the set. O(1).
  bool contains(const T& element) const { return store_.get(element) != nullptr; }
  /// The same for text, without making a std::string.
  template <detail::text_for<T> Text>
  bool contains(const Text& element) const {
    return store_.get(std::string_view(element)) != nullptr;
  }
  /// The number of elements. O(1).
  std::size_t size() const noexcept { return store_.size(); }
  /// Whether the set has no elements. O(1).
  bool empty() const noexcept { return size() == 0; }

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
  detail::dot_map<T, detail::dot_values<>> store_;
};

/// An observed-remove set: elements can be added and removed any number of times. If an add and a remove are
/// concurrent, the add wins. Removed elements leave no tombstones.
///
///     hearsay::replica alice, bob;
///     hearsay::or_set<std::string> here, there;
///     there.merge(here.add(alice, "apple"));
///     const auto gone = there.remove(bob, "apple");  // removes what bob has seen
///     here.add(alice, "apple");                      // an add that bob has not seen
///     here.merge(gone);                              // here.contains("apple")
///
/// Each add creates a dot. A remove deletes the dots that it has observed (see causal for the merge rule and
/// its source). `T` must have a total order (total_order.hpp), be serializable with cereal, and move without
/// throwing. Printing needs an fmt formatter for `T`. Below, n is the number of elements.
template <class T>
class or_set : public causal<or_set<T>, or_set_contents<T>> {
  static_assert(detail::require_key<T>());

 public:
  /// See hearsay::reports_changes.
  using reports_changes = or_set;

  /// Adds an element. Returns the delta. Adding an element again makes it survive a concurrent remove. O(1).
  /// Throws exhausted_error if the replica has no counter left. Strong exception guarantee.
  or_set add(replica& by, T element) {
    detail::journal::require_sendable<2>(this, element);
    or_set delta;
    this->store_.edit(std::move(element), delta.context_, delta.store_, [&](auto& cell, auto& news) {
      cell.write(this->context_, by.author(), {}, delta.context_, news);
    });
    detail::report_in_place(*this, delta);
    return delta;
  }

  /// Removes an element. Returns the delta, which is bottom if the element is not in the set. O(1). Strong
  /// exception guarantee.
  or_set remove(replica&, const T& element) {
    or_set delta;
    this->store_.erase(element, delta.context_, delta.store_);
    return report(*this, std::move(delta));
  }

  /// Removes the elements for which `matches(element)` is true. Returns the delta. O(n) plus the calls of
  /// `remove`. `matches` must not change the set. If it throws, nothing has changed.
  template <class Matches>
  or_set erase_if(replica& by, Matches&& matches) {
    return detail::erase_matching<T>(*this, matches, [&](const T& element) { return remove(by, element); });
  }

  /// Removes all elements. Returns the delta, which is bottom if there are none. O(n). Strong exception
  /// guarantee.
  or_set clear(replica&) {
    or_set delta;
    this->store_.clear(delta.context_, delta.store_);
    return report(*this, std::move(delta));
  }
};

template <class T>
struct name_of<or_set<T>> {
  static std::string get() { return "or_set<" + type_name<T>() + ">"; }
};

}  // namespace hearsay
