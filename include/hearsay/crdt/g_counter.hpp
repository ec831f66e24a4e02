// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>

#include <hearsay/crdt/detail/amount.hpp>
#include <hearsay/crdt/detail/maxima.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// A counter that only grows. It holds the sum of each replica's increments, and its value is the total.
///
///     hearsay::replica alice, bob;
///     hearsay::g_counter here, there;
///     const auto delta = here.increment(alice, 5);
///     there.increment(bob);
///     there.merge(delta);  // there.value() == 6
///
/// Merge takes the larger sum of each replica (Shapiro et al., "A comprehensive study of Convergent and
/// Commutative Replicated Data Types", 2011). A delta holds one replica's sum, so it also replaces all
/// earlier deltas of that replica. Below, n is the number of replicas that have incremented.
class g_counter : public detail::assignable<g_counter> {
 public:
  /// See hearsay::reports_changes.
  using reports_changes = g_counter;

  /// Adds `amount`, a value of any integer type. Returns the delta, which is bottom if `amount` is 0. Throws
  /// std::invalid_argument if `amount` is negative, and std::overflow_error if the value would exceed
  /// 2^64 - 1; the counter is then unchanged. O(1) for the replica that incremented last, otherwise O(log n),
  /// and O(n) for its first increment.
  g_counter increment(replica& by, detail::amount amount = 1);

  /// The sum of all increments. Throws std::overflow_error if concurrent increments took it above 2^64 - 1.
  /// O(1).
  std::uint64_t value() const {
    if (sums_.total() > detail::max_sum) throw std::overflow_error("g_counter: the value exceeds 2^64 - 1");
    return static_cast<std::uint64_t>(sums_.total());
  }

  /// Whether the counter has never been incremented. O(1).
  bool is_bottom() const noexcept { return sums_.empty(); }
  /// Changes whenever the state changes; see fingerprint_of. O(1).
  auto fingerprint() const noexcept { return sums_.total(); }

  /// The size of the state. Each replica's sum counts as one dot. O(1).
  hearsay::metrics metrics() const;

  /// Whether both states hold the same sums. O(n).
  friend bool operator==(const g_counter&, const g_counter&) = default;

  /// Merges `other` into this counter. O(m log n) for m replicas of `other`, O(n + m) if some of them are new
  /// here. If memory runs out, a part of `other` may have been merged. The state is then still valid.
  void merge(const g_counter& other);

  /// Merges `delta` and returns the part of it that changed this counter: the sums that were larger than
  /// here.
  g_counter absorb(const g_counter& delta);

  /// Returns the next part, by replica id; see hearsay::part. `at.first` is the id of the next replica.
  g_counter part(cursor& at, std::size_t max_bytes) const;

  /// See hearsay::summary_of. The sums of a replica are at the place of its id. O(log n) plus those in the
  /// range.
  hearsay::summary summary(const range& within, const summary_key& key) const;
  /// See hearsay::part.
  g_counter part(const range& within, const summary_key&) const;

  /// See hearsay::detail::continuable.
  void for_each_total(replica_id writer, detail::total_visitor visit) { sums_.show(writer, 0, visit); }

  /// Prints the value.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

  /// Encodes or decodes the state with cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(cereal::make_nvp("sums", sums_));
  }

 private:
  std::string printed() const;

  detail::maxima<replica_id> sums_;
};

template <>
struct name_of<g_counter> {
  static std::string get() { return "g_counter"; }
};

}  // namespace hearsay
