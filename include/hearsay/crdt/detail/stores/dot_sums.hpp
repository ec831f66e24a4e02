// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/detail/amount.hpp>
#include <hearsay/crdt/detail/int128.hpp>
#include <hearsay/crdt/detail/stores/dot_values.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/range.hpp>
#include <hearsay/crdt/replica.hpp>

namespace hearsay::detail {

/// What one replica has counted, and the part of it that was erased. The numbers only rise, so that merge
/// takes the maximum of each.
struct tally {
  std::uint64_t up = 0, down = 0;
  std::uint64_t erased_up = 0, erased_down = 0;
  deadline until{};
  std::uint8_t age = 0;  // calls of `collect` since everything was erased; each node counts its own

  bool erased() const noexcept { return up == erased_up && down == erased_down; }
  /// Takes over what is larger in another one. Returns false if nothing is.
  bool join(const tally& other) noexcept;

  using own_equality = void;
  friend bool operator==(const tally& a, const tally& b) noexcept {
    return a.up == b.up && a.down == b.down && a.erased_up == b.erased_up && a.erased_down == b.erased_down &&
           a.until == b.until;
  }

  template <class Archive>
  void save(Archive& archive) const {
    archive(CEREAL_NVP(up), CEREAL_NVP(down), CEREAL_NVP(erased_up), CEREAL_NVP(erased_down),
            CEREAL_NVP(until));
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(CEREAL_NVP(up), CEREAL_NVP(down), CEREAL_NVP(erased_up), CEREAL_NVP(erased_down),
            CEREAL_NVP(until));
    if ((up | down) == 0 || erased_up > up || erased_down > down)
      throw decode_error("counter: a sum is not canonical");
  }
};

/// What some tallies add up to.
struct tally_totals {
  int128 value = 0;        ///< without what was erased
  std::uint64_t dots = 0;  ///< see `dot_store`
  std::size_t sums = 0, live = 0;

  void add(const tally& each) noexcept;
  void remove(const tally& each) noexcept;
};

/// Spares a counter with many writers the walk over its sums.
struct tally_index {
  tally_totals all;
  std::map<deadline, tally_totals> by_deadline;
};

/// The store of a counter: a sum for each replica, under the dot of its first increment. An erase leaves the
/// sums and notes how much of them it has seen. So an increment that it has not seen survives, although it
/// has changed the same sum. (An erase that removed the dot would lose it, and a sum that moved to a new dot
/// with each increment would bring back what was erased.)
///
/// A sum that is erased as a whole is a tombstone. Whoever removes it also removes what its replica has
/// counted meanwhile. So `collect` waits until that replica is finished, or else for some time, in which the
/// replica begins another sum.
class dot_sums : public dot_values<tally, boxed<tally_index>> {
 public:
  using total = int128;

  /// Adds `amount`, which must not be 0, to the sum of a replica, or subtracts it. The deadline counts only
  /// if it is the first one of this counter. `seen` and `delta` are the context and the store of the delta.
  /// Throws std::overflow_error if a sum or the value would become too large. Strong exception guarantee.
  void count(causal_context& context, replica& by, std::uint64_t amount, bool down, deadline until,
             causal_context& seen, dot_sums& delta);
  /// What `count` would write, and under which dot.
  std::pair<dot, tally> counted(const causal_context& context, replica& by, std::uint64_t amount, bool down,
                                deadline until) const;
  /// The common case of `count`: the replica continues a sum, and all numbers are far from their limits.
  /// Otherwise returns false and does nothing. `seen` and `delta` must be empty.
  bool count_on(replica& by, std::uint64_t amount, bool down, causal_context& seen, dot_sums& delta) {
    constexpr std::int64_t bound = std::int64_t{1} << 61;
    dot at;
    for_each(by.author(), {1, UINT64_MAX}, [&](interval run, leaf) {
      return at = {by.author(), run.lo}, true;
    });
    if (at.counter == 0) return false;
    tally& mine = *find(at);
    if (((mine.up | mine.down | amount) >> 61) != 0 || (size() > 1 && (sum() < -bound || bound < sum())))
      return false;
    if (mine.erased() || (mine.until != deadline() && mine.until.passed(by.time().wall()))) return false;
    tally next = mine;
    (down ? next.down : next.up) += amount;
    size() > 1 ? replace(mine, next) : void(mine = next);
    seen.insert(at);
    delta.dot_values::insert(at, next);
    return true;
  }
  /// Erases everything that is here, and keeps the sums. Strong exception guarantee.
  void cancel(causal_context& seen, dot_sums& delta);
  /// The sum of what was not erased.
  total sum() const noexcept;
  /// The same. Throws std::overflow_error if it does not fit into 64 bits.
  std::int64_t value() const;
  /// Whether anything was not erased.
  bool live() const noexcept;

  /// @name See `dot_store`
  /// @{
  std::uint64_t dots() const noexcept;
  std::size_t heap() const noexcept;
  leaf insert(dot fresh, const tally& sums);
  leaf insert(replica_id by, interval run, leaf from) { return insert({by, run.lo}, *from); }
  void erase(replica_id by, interval run, leaf) noexcept;
  template <class Archive>
  std::uint64_t load_leaf(Archive& in, loaded&, replica_id by, interval run) {
    tally read;
    in(read);
    insert({by, run.lo}, read);
    return run.lo;
  }
  void expire(std::uint64_t now, causal_context& removed);
  hearsay::summary summary(replica_id by, interval within, const summary_key& key) const;
  void weaken(replica_id by, interval run, leaf, leaf theirs, causal_context* changes);
  static constexpr bool has_sums = true;
  void collect(causal_context& removed, collection& how);
  /// @}

 private:
  // Null while there are few sums, and after memory has run out.
  const tally_index* totals_index() const noexcept {
    return extra() != nullptr && *extra() ? &**extra() : nullptr;
  }
  void make_index() noexcept;
  void for_each_total(replica_id writer, total_visitor visit);
  void replace(tally& mine, const tally& next) noexcept;
};

}  // namespace hearsay::detail
