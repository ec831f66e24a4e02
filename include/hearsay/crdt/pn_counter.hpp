// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <cstddef>
#include <cstdint>
#include <string>

#include <hearsay/crdt/detail/amount.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/two_way_sums.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// A counter that can be incremented and decremented. It holds the sum of each replica's increments and the
/// sum of its decrements.
///
///     hearsay::replica alice, bob;
///     hearsay::pn_counter here, there;
///     const auto delta = here.increment(alice, 5);
///     there.decrement(bob, 7);
///     there.merge(delta);  // there.value() == -2
///
/// Merge takes the maximum of each sum. The maximum of two values would lose updates (Shapiro et al., "A
/// comprehensive study of Convergent and Commutative Replicated Data Types", 2011). A delta holds one sum of
/// one replica. Below, n is the number of replicas that have written.
class pn_counter : public detail::assignable<pn_counter> {
 public:
  /// See hearsay::reports_changes.
  using reports_changes = pn_counter;

  /// Adds `amount`, a value of any integer type. Returns the delta, which is bottom if `amount` is 0. Throws
  /// std::invalid_argument if `amount` is negative, and std::overflow_error if the value would not fit into
  /// std::int64_t or the sum of all increments would exceed 2^64 - 1; the counter is then unchanged. O(1) for
  /// the replica that wrote last, otherwise O(log n), and O(n) for its first write.
  pn_counter increment(replica& by, detail::amount amount = 1) { return add(by, false, amount.value); }

  /// Subtracts `amount`. Otherwise the same as `increment`.
  pn_counter decrement(replica& by, detail::amount amount = 1) { return add(by, true, amount.value); }

  /// The sum of all increments minus the sum of all decrements. Throws std::overflow_error if concurrent
  /// writes took it out of the range of std::int64_t. O(1).
  std::int64_t value() const;

  /// Whether the counter has never been changed. O(1).
  bool is_bottom() const noexcept { return sums_.empty(); }
  /// Changes whenever the state changes; see fingerprint_of. O(1).
  auto fingerprint() const noexcept { return std::pair(sums_.up.total(), sums_.down.total()); }

  /// The size of the state. Each sum counts as one dot. O(n log n).
  hearsay::metrics metrics() const;

  /// Whether both states hold the same sums. O(n).
  friend bool operator==(const pn_counter&, const pn_counter&) = default;

  /// Merges `other` into this counter. O(m log n) for m replicas of `other`, O(n + m) if some of them are new
  /// here. If memory runs out, a part of `other` may have been merged. The state is then still valid.
  void merge(const pn_counter& other);

  /// Merges `delta` and returns the part of it that changed this counter: the sums that were larger than
  /// here.
  pn_counter absorb(const pn_counter& delta);

  /// Returns the next part; see hearsay::part. The increments come first, by replica id. The smallest part is
  /// one sum. `at.first` is the id of the next replica, and `at.field` is 1 if only decrements are left.
  pn_counter part(cursor& at, std::size_t max_bytes) const;

  /// See hearsay::summary_of. The sums of a replica are at the place of its id. O(log n) plus those in the
  /// range.
  hearsay::summary summary(const range& within, const summary_key& key) const;
  /// See hearsay::part.
  pn_counter part(const range& within, const summary_key&) const;

  /// See hearsay::detail::continuable.
  void for_each_total(replica_id writer, detail::total_visitor visit) {
    sums_.up.show(writer, 0, visit);
    sums_.down.show(writer, 1, visit);
  }

  /// Prints the value.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

  /// Encodes the state with cereal.
  template <class Archive>
  void save(Archive& archive) const {
    archive(cereal::make_nvp("up", sums_.up), cereal::make_nvp("down", sums_.down));
  }
  /// Decodes a state with cereal. If that throws, this counter is unchanged.
  template <class Archive>
  void load(Archive& archive) {
    pn_counter fresh;
    archive(cereal::make_nvp("up", fresh.sums_.up), cereal::make_nvp("down", fresh.sums_.down));
    *this = std::move(fresh);
  }

 private:
  std::string printed() const;

  pn_counter add(replica& by, bool down, std::uint64_t amount);

  detail::two_way_sums sums_;
};

template <>
struct name_of<pn_counter> {
  static std::string get() { return "pn_counter"; }
};

}  // namespace hearsay
