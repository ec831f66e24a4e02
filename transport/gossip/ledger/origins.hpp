// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/trains.hpp"

namespace hearsay::gossip {

/// An origin that no replica has. Its sequence in a version vector is a horizon of the members. It means that
/// the objects contain everything from the origins that were forgotten up to this horizon.
inline constexpr replica_id folded_origins{};

/// A predicate on writers.
using writer_test = std::function<bool(replica_id)>;

/// Knows how far this node has the batches of each origin. It owns the version vector, and keeps the log in
/// step with it.
///
/// > For each origin, `reached <= merged <= received`. The log ends with the batch that the vector names. An
/// > origin is in the vector or folded, never both.
///
/// The entries of origins that all members have forgotten are *folded* into one. docs/internals/membership.md
/// explains why this is safe.
class origins {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    batch_log& log;
    const unfinished_trains& trains;
  };

  /// `forgotten(origin)` must be true once no member remembers that origin.
  origins(const needs& with, writer_test forgotten) : with_(with), forgotten_(std::move(forgotten)) {}

  /// The folded entry of an origin.
  struct folded {
    std::uint64_t sequence;
    std::uint64_t until;  ///< in ms since 1970, since it is saved
  };

  /// The version vector.
  const version_vector& versions() const { return versions_; }
  /// All batches that the version vector covers.
  causal_context all_batches() const { return version_vector::batches(versions_.entries()); }
  /// The origins that have changed lately; see `options::hot_window`.
  const recent_changes& recent(instant now);
  /// The sequence up to which all batches of `origin` have been added, even if its entry was folded.
  std::uint64_t reached(replica_id origin) const;
  /// The sequence up to which the objects contain the batches of `origin`, or will, if this node looks ahead.
  std::uint64_t merged(replica_id origin) const;
  /// The sequence after which this node needs batches of `origin`: `merged`, or the end of an unfinished
  /// train.
  std::uint64_t received(replica_id origin) const;
  /// This sequence for each origin.
  std::vector<version_vector::entry> received() const;
  /// True if `received` exceeds the version vector for some origin.
  bool beyond_vector() const { return !ahead_.empty() || !with_.trains.all().empty(); }
  /// Whether `batch_intake::add` would take this batch now.
  bool is_next(dot batch) const {
    const std::uint64_t known = reached(batch.by);
    return batch.counter == received(batch.by) + 1 ||
           (batch.counter == known + 1 && known < merged(batch.by));
  }
  /// True if the objects contain the batches of `origin` up to this one, or never can for lack of room.
  bool contains(const version_vector::entry& batch) const;
  /// True if the version vector has an entry of `origin`, or room for it.
  bool has_room(replica_id origin) const;

  /// Logs the next batch of an origin, or its next train, and raises the vector.
  void append(dot first, std::span<bytes> batches, instant now);
  /// Raises the vector without the batches. Peers that lack them have to compare their objects.
  void skip_to(replica_id origin, std::uint64_t sequence, instant now);
  /// Drops the batches of other origins from the log. Peers that lack them then compare their objects.
  void forget_log();

  /// Accepts batches after those in `vector`, too, since the objects in between are being copied. The version
  /// vector does not show that, because peers would take it for a claim.
  void look_ahead(std::span<const version_vector::entry> vector);
  /// Notes that such batches were merged, up to this one.
  void merged_ahead(dot last) { ahead_.at(last.by) = last.counter; }
  /// `merged` for the origins of which this node looks ahead.
  const std::map<replica_id, std::uint64_t>& ahead() const { return ahead_; }
  /// Returns the same, and from now on accepts only batches that follow on the version vector.
  std::map<replica_id, std::uint64_t> end_look_ahead() { return std::exchange(ahead_, {}); }

  /// True if no member remembers `origin`, so that its entry may be folded at any time.
  bool foldable(replica_id origin) const;
  /// Folds the entries of the origins that were foldable at the last call and still are, and calls `dropped`
  /// after each. `horizon` is the horizon of the members.
  void fold(timestamp horizon, const std::function<void(replica_id)>& dropped, instant now);
  /// Restores the folded entry of `origin`, because another node has more of its batches.
  void unfold(replica_id origin, instant now);
  /// The folded entries.
  const std::map<replica_id, folded>& all_folded() const { return folded_; }
  /// Takes over such an entry from the storage.
  void restore(replica_id origin, folded entry) { folded_[origin] = entry; }

 private:
  void raise(replica_id origin, std::uint64_t sequence, instant now);
  /// How long a change counts as recent.
  duration window() const;

  const needs with_;
  writer_test forgotten_;
  version_vector versions_;
  recent_changes recent_;
  std::map<replica_id, std::uint64_t> ahead_;  // see `look_ahead`
  std::map<replica_id, folded> folded_;
  std::vector<replica_id> foldable_;  // at the last `fold`
  timestamp horizon_;                 // at the last `fold`
};

}  // namespace hearsay::gossip
