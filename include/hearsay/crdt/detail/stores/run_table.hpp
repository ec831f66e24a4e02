// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <utility>

#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/range.hpp>

namespace hearsay::detail {

/// Dots with a value each. Consecutive dots with the same value are one run, which takes the same memory
/// whatever its length. Below, n is the number of runs.
template <class Value>
class run_table {
 public:
  /// Adds dots that are not in the table. Strong exception guarantee. O(log n).
  void insert(replica_id by, interval dots, Value value) {
    const auto next = runs_.upper_bound({by, dots.lo});
    auto* const before = next == runs_.begin() ? nullptr : &*std::prev(next);
    if (before && before->first.by == by && before->second.hi + 1 == dots.lo &&
        before->second.value == value) {
      before->second.hi = dots.hi;  // grows only at this end, so that undoing it needs no memory
    } else {
      runs_.emplace_hint(next, dot{by, dots.lo}, tail{dots.hi, value});
    }
    dots_ += dots.hi - dots.lo + 1;
  }

  /// Removes the dots of the interval that are in the table. Needs memory only to split a run. Strong
  /// exception guarantee. O(log n) plus the runs that it removes.
  void erase(replica_id by, interval dots) {
    auto at = first_within(by, dots.lo);
    if (at != runs_.end() && at->first < dot{by, dots.lo}) {
      auto& run = (at++)->second;
      if (run.hi > dots.hi) runs_.emplace_hint(at, dot{by, dots.hi + 1}, run);
      dots_ -= (std::min)(run.hi, dots.hi) - dots.lo + 1;
      run.hi = dots.lo - 1;
    }
    while (at != runs_.end() && at->first <= dot{by, dots.hi}) {
      dots_ -= (std::min)(at->second.hi, dots.hi) - at->first.counter + 1;
      auto gone = runs_.extract(at++);
      if (gone.mapped().hi <= dots.hi) continue;
      gone.key().counter = dots.hi + 1;
      runs_.insert(std::move(gone));
      break;
    }
  }

  /// Calls `f(interval, value)` for the dots of `by` in the interval, in ascending order and in the longest
  /// possible runs. Stops when `f` returns false, and then returns false. O(log n) plus the result.
  template <class F>
  bool for_each(replica_id by, interval within, F&& f) const {
    for (auto at = first_within(by, within.lo); at != runs_.end() && at->first <= dot{by, within.hi};) {
      interval run{(std::max)(at->first.counter, within.lo), at->second.hi};
      const auto value = at->second.value;
      while (++at != runs_.end() && at->first == dot{by, run.hi + 1} && at->second.value == value)
        run.hi = at->second.hi;
      run.hi = (std::min)(run.hi, within.hi);
      if (!f(run, value)) return false;
    }
    return true;
  }
  /// Calls `f(replica_id, interval, value)` for all runs.
  template <class F>
  void for_each(F&& f) const {
    for (const auto& [start, run] : runs_) f(start.by, interval{start.counter, run.hi}, run.value);
  }

  /// The sum of keyed hashes of the dots of `by` in an interval. It does not depend on the values.
  hearsay::summary summary(replica_id by, interval within, const summary_key& key) const {
    hearsay::summary sum = 0;
    for_each(by, within, [&](interval run, const Value&) {
      sum += key(by.value, run.hi + 1, std::uint64_t{1}) - key(by.value, run.lo, std::uint64_t{1});
      return true;
    });
    return sum;
  }

  bool empty() const noexcept { return runs_.empty(); }
  std::size_t heap() const noexcept {
    return runs_.size() * (sizeof(std::pair<const dot, tail>) + 4 * sizeof(void*));
  }
  /// The number of dots, modulo 2^64. O(1).
  std::uint64_t dots() const noexcept { return dots_; }

 private:
  struct tail {
    std::uint64_t hi;
    Value value;
  };
  using runs = std::map<dot, tail>;

  // The first run of `by` that ends at `counter` or after it, or the first run of the next replica.
  auto first_within(replica_id by, std::uint64_t counter) const {
    auto& all = const_cast<runs&>(runs_);
    const auto next = all.lower_bound({by, counter});
    if (next == all.begin()) return next;
    const auto before = std::prev(next);
    return before->first.by == by && counter <= before->second.hi ? before : next;
  }

  runs runs_;  // by the first dot
  std::uint64_t dots_ = 0;
};

}  // namespace hearsay::detail
