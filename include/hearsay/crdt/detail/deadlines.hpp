// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/dot.hpp>

namespace hearsay::detail {

/// A store whose items can have a deadline.
template <class S>
concept ending = requires(S& store, const S& other, std::uint64_t now, causal_context& removed,
                          const typename S::leaf& leaf) {
  { other.next_deadline() } -> std::same_as<deadline>;  // the first one of an item
  { S::until(leaf) } -> std::same_as<deadline>;
  store.expire(now,
               removed);  // removes the items whose deadline has passed, and adds their dots to `removed`
};

/// The slots of a map by the first deadline in each. Those without a deadline take no memory.
class deadlines {
 public:
  /// Notes the deadline of a slot. If memory runs out, `next` is a deadline that has passed, until `reset`.
  void set(slot_number slot, deadline until) noexcept;
  /// The slot with the first deadline, and this deadline.
  std::pair<deadline, slot_number> next() const noexcept;
  /// Forgets everything, so that all slots can be set again.
  void reset() noexcept {
    all_.reset();
    incomplete_ = false;
  }
  /// Heap memory in bytes.
  std::size_t heap() const noexcept;

 private:
  struct body {
    std::set<std::pair<deadline, slot_number>> in_order;
    boost::unordered_flat_map<slot_number, deadline> of;
  };

  boxed<body> all_;
  bool incomplete_ = false;
};

}  // namespace hearsay::detail
