// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/detail/collection.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/restamping.hpp>

namespace hearsay::sim::detail {

class any_state;
using state_ptr = std::shared_ptr<any_state>;

/// A state or delta without its type. All arguments have the same type as this state.
class any_state {
 public:
  virtual ~any_state() = default;

  virtual state_ptr copy() const = 0;
  /// Without the events of other writers.
  virtual state_ptr written_by(replica_id writer) const = 0;
  virtual void merge(const any_state& other) = 0;
  /// Merges a delta. Returns the changes, or null if there are none.
  virtual state_ptr absorb(const any_state& delta) = 0;
  virtual bool equals(const any_state& other) const = 0;
  /// See hearsay::newest_deciding.
  virtual timestamp newest() const = 0;
  virtual deadline next_deadline() const = 0;
  /// Removes the entries that have ended at `wall`. Returns the delta.
  virtual state_ptr expire(std::uint64_t wall) = 0;
  /// The lww_map entries that `rule` asks for, or null if there are none.
  virtual state_ptr select(hearsay::detail::restamp_rule rule) const = 0;
  /// The delta that removes all sums that are erased.
  virtual state_ptr removal_of_sums() const = 0;
  /// See `document::has_partial_records`. False for other types.
  virtual bool has_partial_records() const = 0;
  virtual hearsay::metrics size() const = 0;
  /// What a reader sees. Empty if the type cannot be printed.
  virtual std::string print() const = 0;
};

/// A state of type `T`.
template <crdt T>
class state_of final : public any_state {
 public:
  explicit state_of(T initial) : value(std::move(initial)) {}
  static std::shared_ptr<state_of> make(T initial) { return std::make_shared<state_of>(std::move(initial)); }

  state_ptr copy() const override { return make(value); }
  state_ptr written_by(replica_id writer) const override { return make(hearsay::written_by(value, writer)); }
  void merge(const any_state& other) override { value.merge(of(other)); }
  state_ptr absorb(const any_state& delta) override {
    T changes = hearsay::absorb(value, of(delta));
    return hearsay::is_bottom(changes) ? nullptr : make(std::move(changes));
  }
  bool equals(const any_state& other) const override { return value == of(other); }
  timestamp newest() const override { return hearsay::newest_deciding(value); }
  deadline next_deadline() const override { return hearsay::next_deadline(value); }
  state_ptr expire(std::uint64_t wall) override { return make(hearsay::expire(value, wall)); }
  state_ptr select(hearsay::detail::restamp_rule rule) const override {
    T found = hearsay::detail::restamped(value, value, rule);
    return hearsay::is_bottom(found) ? nullptr : make(std::move(found));
  }
  state_ptr removal_of_sums() const override {
    T rest = value;
    hearsay::detail::collection all{.by_age = false, .finished = [](replica_id) { return true; }};
    return make(hearsay::detail::collect(rest, all));
  }
  bool has_partial_records() const override {
    if constexpr (requires { value.has_partial_records(); }) {
      return value.has_partial_records();
    } else {
      return false;
    }
  }
  hearsay::metrics size() const override { return hearsay::metrics_of(value); }
  std::string print() const override {
    if constexpr (hearsay::detail::printable<T>) {
      return hearsay::detail::to_text(value);
    } else {
      return {};
    }
  }

  T value;

 private:
  static const T& of(const any_state& other) { return static_cast<const state_of&>(other).value; }
};

}  // namespace hearsay::sim::detail
