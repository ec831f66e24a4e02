// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <cstddef>
#include <cstdint>
#include <utility>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/int128.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/detail/stores/run_table.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>

namespace hearsay::detail {

/// The store of a resettable_counter: each dot counts 1, up or down. Consecutive dots with the same direction
/// are one run, and one leaf.
class dot_counts {
 public:
  using leaf = bool;  // whether the run counts down
  using index = run_table<slot_number>;
  using total = int128;

  dot_counts() = default;
  dot_counts(const dot_counts&) = default;
  dot_counts(dot_counts&& other) noexcept { *this = std::move(other); }
  dot_counts& operator=(const dot_counts&) = default;
  dot_counts& operator=(dot_counts&& other) noexcept {
    runs_ = std::exchange(other.runs_, {});
    total_ = std::exchange(other.total_, 0);
    return *this;
  }

  /// Counts the next `amount` dots of `by`, which must not be 0. `seen` and `delta` are the context and the
  /// store of the delta. Strong exception guarantee.
  void count(causal_context& context, replica_id by, std::uint64_t amount, bool down, causal_context& seen,
             dot_counts& delta);
  /// Removes all dots. Strong exception guarantee.
  void clear(causal_context& seen);
  /// The sum of all dots.
  total value() const noexcept { return total_; }

  /// @name See `dot_store`
  /// @{
  std::size_t size() const noexcept { return runs_.empty() ? 0 : 1; }
  bool empty() const noexcept { return runs_.empty(); }
  std::uint64_t dots() const noexcept { return runs_.dots(); }
  std::size_t heap() const noexcept { return runs_.heap(); }

  template <class F>
  bool for_each(replica_id by, interval within, F&& f) const {
    return runs_.for_each(by, within, f);
  }
  hearsay::summary summary(replica_id by, interval within, const summary_key& key) const {
    return runs_.summary(by, within, key);
  }
  template <class F>
  void for_each_dot(F&& f) const {
    runs_.for_each([&](replica_id by, interval run, bool) { f(by, run); });
  }
  static bool same(leaf a, leaf b) { return a == b; }

  leaf insert(replica_id by, interval run, leaf down);
  void erase(replica_id by, interval run, leaf down);

  struct saved {};
  struct loaded {};
  template <class Archive>
  static void save_leaf(Archive& out, saved&, interval run, leaf down) {
    out(with_fields{[&](auto& fields) {
      fields(cereal::make_nvp("more", run.hi - run.lo), cereal::make_nvp("down", down));
    }});
  }
  template <class Archive>
  std::uint64_t load_leaf(Archive& in, loaded&, replica_id by, interval run) {
    std::uint64_t more = 0;
    bool down = false;
    in(with_fields{
        [&](auto& fields) { fields(cereal::make_nvp("more", more), cereal::make_nvp("down", down)); }});
    const bool is_new =
        runs_.for_each(by, {run.lo - 1, run.lo - 1}, [&](interval, bool before) { return before != down; });
    if (more > run.hi - run.lo || !is_new) throw decode_error("resettable_counter: not canonical");
    insert(by, {run.lo, run.lo + more}, down);
    return run.lo + more;
  }
  static std::uint64_t measure(size_counter& size, std::size_t, interval run, leaf) {
    size.add(12);
    return run.hi;
  }
  /// @}

 private:
  run_table<bool> runs_;
  total total_ = 0;
};

}  // namespace hearsay::detail
