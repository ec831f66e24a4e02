// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/trains.hpp"

namespace hearsay::gossip {

/// An origin that no replica has. Members before version 0.4 fold all forgotten origins into it.
inline constexpr replica_id folded_origins{};

/// A predicate on writers.
using writer_test = std::function<bool(replica_id)>;

/// Knows how far this node has the batches of each origin. It owns the version vector, and keeps the log in
/// step with it.
///
/// > For each origin, `reached <= merged <= received`. The log ends with the batch that the vector names. An
/// > origin is in the vector or folded, never both.
///
/// An origin is *folded* if an entry of the vector stands for its batches; see `folds`. The node remembers
/// the latest folded origins, with their batches in the log, because some peers have not folded them yet.
class origins {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    batch_log& log;
    const unfinished_trains& trains;
  };

  /// A node remembers this many folded origins, or a quarter of `options::max_origins` if that is less.
  static constexpr std::size_t most_remembered = 512;
  /// For this time it remembers more, up to `options::max_origins`.
  static constexpr duration least_memory = std::chrono::seconds(30);

  /// `unfolded` is called when a folded origin has returned to the vector.
  origins(const needs& with, std::function<void(const version_vector::entry&, instant)> unfolded)
      : with_(with), unfolded_(std::move(unfolded)) {}

  /// The folded entry of an origin.
  struct folded {
    std::uint64_t sequence;
    instant since;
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
  bool beyond_vector() const { return !ahead_.empty() || !promised_.empty() || !with_.trains.all().empty(); }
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

  /// Logs the next batch of an origin, or its next train, and raises the vector. An own batch that has
  /// waited for the storage was `made` earlier.
  void append(dot first, std::span<bytes> batches, instant now, std::optional<instant> made = {});
  /// Raises the vector without the batches. Peers that lack them have to compare their objects.
  void skip_to(replica_id origin, std::uint64_t sequence, instant now);
  /// Drops the batches of other origins from the log. Peers that lack them then compare their objects.
  void forget_log();

  /// Accepts batches after those in `vector`, too, since the objects in between are being copied. The version
  /// vector does not show that, because peers would take it for a claim.
  void look_ahead(std::span<const version_vector::entry> vector);
  /// Notes that such batches were merged, up to this one.
  void merged_ahead(dot last) { merged_ahead_[last.by] = ahead_.at(last.by) = last.counter; }
  /// The last of these batches for each origin.
  const std::map<replica_id, std::uint64_t>& merged_ahead() const { return merged_ahead_; }
  /// `merged` for the origins of which this node looks ahead.
  const std::map<replica_id, std::uint64_t>& ahead() const { return ahead_; }
  /// Returns the same, and from now on accepts only batches that follow on the version vector.
  std::map<replica_id, std::uint64_t> end_look_ahead();

  /// Lets `merged` include a fold whose batches are merged, but which has to wait for a comparison.
  void promise(replica_id fold, std::span<const version_vector::entry> entries);

  /// The vector with a placeholder for each such fold, in place of the entries that it replaces. Peers may
  /// have forgotten these, and would fetch their batches again.
  std::vector<version_vector::entry> offered() const;

  /// True if `promise` was called since the last `end_look_ahead` or `end_promises`.
  bool is_promised(replica_id fold) const { return promised_.contains(fold); }

  /// Undoes `promise`.
  void end_promises() { promised_.clear(), replaced_ = {}; }

  /// Folds an origin up to this batch, unless the vector has later ones. Returns true if it has left the
  /// vector. The folds in the vector must stand for these batches.
  bool fold(const version_vector::entry& last, instant now);

  /// Restores the folded entry of `origin`, because it has more batches or a peer needs the entry.
  void unfold(replica_id origin, instant now);

  /// The sequence with which an origin in the vector was unfolded, or 0.
  std::uint64_t resumed(replica_id origin) const;

  /// The folded entries.
  const std::map<replica_id, folded>& all_folded() const { return folded_; }

  /// Forgets the oldest of these entries, and returns them.
  std::vector<version_vector::entry> forget_folded(instant now);

 private:
  void raise(replica_id origin, std::uint64_t sequence, instant now);
  /// How long a change counts as recent.
  duration window() const;

  const needs with_;
  std::function<void(const version_vector::entry&, instant)> unfolded_;
  version_vector versions_;
  recent_changes recent_;
  std::map<replica_id, std::uint64_t> ahead_, merged_ahead_;  // see `look_ahead`
  std::set<replica_id> promised_;
  version_vector replaced_;  // by these folds
  std::map<replica_id, folded> folded_;
  std::map<replica_id, std::uint64_t> resumed_;
};

}  // namespace hearsay::gossip
