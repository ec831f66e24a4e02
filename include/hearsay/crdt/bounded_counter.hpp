// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include <hearsay/crdt/detail/amount.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/two_way_sums.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// A counter that never falls below zero and needs no coordination to decrement: free seats, stock, a budget.
/// An increment gives its replica the right to decrement by the same amount. The replica uses these rights or
/// transfers them to another replica.
///
///     hearsay::replica alice, bob;
///     hearsay::bounded_counter here, there;
///     here.increment(alice, 10);
///     here.transfer(alice, bob.id(), 4);
///     there.merge(here);
///     there.decrement(bob, 3);  // there.value() == 7, there.rights(bob.id()) == 1
///     there.decrement(bob, 2);  // throws std::domain_error, though the value is 7
///
/// The state holds the sum of each replica's increments, the sum of its decrements, and for each pair of
/// replicas the sum of the rights transferred from one to the other. Merge takes the maximum of each sum
/// (Balegas et al., "Extending Eventually Consistent Cloud Databases for Enforcing Numeric Invariants", SRDS
/// 2015). A replica knows all rights that it gave away, but perhaps not yet all that it received. So it never
/// spends rights that it does not have.
///
/// Deltas can arrive out of order. The delta of a decrement or transfer therefore includes the increments
/// that its rights came from: the replica's own if these are enough, otherwise all increments known to it. So
/// in every join of states and deltas, the decrements never exceed the increments, even if some deltas were
/// lost. The only exception is a state that is sent in parts. While parts are missing, the decrements can
/// exceed the increments, and the value is then 0.
///
/// A process that starts again is a new replica, also if its node has a disk. Otherwise a copy of the disk
/// would use the same rights a second time. So a node that stops transfers its rights to a peer, or keeps
/// them for its next process with `node_options::keep_writer`. docs/operating/absence.md shows how to recover
/// the rights of a process that has crashed.
///
/// Below, n is the number of replicas with increments or decrements, and t the number of pairs with
/// transfers.
class bounded_counter : public detail::assignable<bounded_counter> {
 public:
  /// See hearsay::reports_changes.
  using reports_changes = bounded_counter;

  /// Adds `amount`, a value of any integer type, to the counter and to the replica's rights. Returns the
  /// delta, which is bottom if `amount` is 0. Throws std::invalid_argument if `amount` is negative, and
  /// std::overflow_error if the sum of all increments would exceed 2^64 - 1; the counter is then unchanged.
  /// O(1) for the replica that wrote last, otherwise O(log n), and O(n) for its first write.
  bounded_counter increment(replica& by, detail::amount amount = 1);

  /// Subtracts `amount` from the counter and from the replica's rights. Returns the delta, which is bottom if
  /// `amount` is 0. Throws std::domain_error if the replica has fewer rights, std::invalid_argument if
  /// `amount` is negative, and std::overflow_error if a sum would exceed 2^64 - 1; the counter is then
  /// unchanged. O(t + log n), and O(n) if the replica's own increments do not cover the amount.
  bounded_counter decrement(replica& by, detail::amount amount = 1);

  /// Transfers `amount` of the replica's rights to the replica `to`, which can use them once it has merged
  /// the delta. Returns the delta, which is bottom if `amount` is 0 or `to` is the replica itself. Throws and
  /// costs the same as `decrement`.
  bounded_counter transfer(replica& by, replica_id to, detail::amount amount);
  /// Transfers all rights of the replica. Otherwise the same as `transfer`.
  bounded_counter transfer_all(replica& by, replica_id to) { return transfer(by, to, rights(by.id())); }

  /// The amount that a replica may still subtract, at most 2^64 - 1. For a remote replica, this reflects only
  /// what has been merged here. O(t + log n).
  std::uint64_t rights(replica_id of) const noexcept;
  /// The replicas that have rights, including those of processes that have ended. O((n + t) log(n + t)).
  std::set<replica_id> holders() const;

  /// The sum of all increments minus the sum of all decrements; never negative. Throws std::overflow_error if
  /// concurrent increments took it above 2^64 - 1. O(1).
  std::uint64_t value() const;

  /// Whether the counter has never been changed. O(1).
  bool is_bottom() const noexcept { return sums_.empty() && transfers_.empty(); }
  /// Changes whenever the state changes; see fingerprint_of. O(1).
  auto fingerprint() const noexcept {
    return std::tuple(sums_.up.total(), sums_.down.total(), transfers_.total());
  }

  /// The size of the state. Each sum counts as one dot. O(n log n + t log t).
  hearsay::metrics metrics() const;

  /// Whether both states hold the same sums. O(n + t).
  friend bool operator==(const bounded_counter&, const bounded_counter&) = default;

  /// Merges `other` into this counter. O(m log(n + t)) for m sums of `other`, O(n + t + m) if some of them
  /// are new here. If memory runs out, a part of `other` may have been merged. The state is then still valid.
  void merge(const bounded_counter& other);

  /// Merges `delta` and returns the part of it that changed this counter: the sums that were larger than
  /// here.
  bounded_counter absorb(const bounded_counter& delta);

  /// Returns the next part; see hearsay::part. The increments come first, by replica id, then the decrements,
  /// then the transfers by giver and receiver. The smallest part is one sum. `at.field` counts these three.
  bounded_counter part(cursor& at, std::size_t max_bytes) const;

  /// See hearsay::summary_of. The sums of a replica are at the place of its id, and those that it transferred
  /// to another replica at the place of both ids. O(log n) plus those in the range.
  hearsay::summary summary(const range& within, const summary_key& key) const;
  /// See hearsay::part.
  bounded_counter part(const range& within, const summary_key&) const;

  /// Prints the value.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

  /// Encodes the state with cereal.
  template <class Archive>
  void save(Archive& archive) const {
    archive(cereal::make_nvp("up", sums_.up), cereal::make_nvp("down", sums_.down),
            cereal::make_nvp("transfers", transfers_));
  }

  /// Decodes a state with cereal. If that throws, this counter is unchanged.
  template <class Archive>
  void load(Archive& archive) {
    bounded_counter fresh;
    archive(cereal::make_nvp("up", fresh.sums_.up), cereal::make_nvp("down", fresh.sums_.down),
            cereal::make_nvp("transfers", fresh.transfers_));
    *this = std::move(fresh);
  }

 private:
  std::string printed() const;

  struct route {
    replica_id from, to;

    friend auto operator<=>(const route&, const route&) = default;
    friend place place_of(const route& key) { return {0, key.from.value, key.to.value}; }

    template <class Archive>
    void serialize(Archive& archive) {
      archive(CEREAL_NVP(from), CEREAL_NVP(to));
      if (from == to)
        throw decode_error("bounded_counter: a transfer from a replica to itself is not canonical");
    }
  };

  struct balance;
  balance balance_of(replica_id of) const noexcept;
  detail::wide_sum total() const noexcept;
  // The increments that a delta has to include if the replica spends `amount` of its rights. Throws
  // std::domain_error if it has fewer.
  bounded_counter required_increments(const replica& by, std::uint64_t amount) const;
  // The part of a delta that gives the author of `by` the rights to this amount.
  bounded_counter spend(const replica& by, std::uint64_t amount) const;
  void join(const bounded_counter& other, bounded_counter* changes);

  detail::two_way_sums sums_;
  detail::maxima<route> transfers_;
};

template <>
struct name_of<bounded_counter> {
  static std::string get() { return "bounded_counter"; }
};

}  // namespace hearsay
