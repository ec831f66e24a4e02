// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <optional>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// Recent batches of all origins as bytes, for peers that lack them.
///
/// When the log is full, the oldest batch is dropped. If one origin fills more than half of the log, the
/// oldest batch of that origin is dropped instead. One busy writer thus cannot displace the batches of all
/// others. A comparison serves the peers that lack dropped batches. Joining old batches instead would decode
/// and encode them again and again, and block the node.
class batch_log {
 public:
  /// The bytes that a batch takes in addition to its body.
  static constexpr std::size_t overhead = 64;

  /// Creates an empty log. `budget` is the limit of `size_bytes()`.
  explicit batch_log(std::size_t budget) : budget_(budget) {}

  /// Appends the next batch of `origin`. Then drops batches until the log is within its budget. O(log
  /// origins), and O(1) for each batch that is dropped.
  void append(replica_id origin, std::uint64_t sequence, bytes body, instant time = {});

  /// The batch with this sequence, or null if the log does not have it. O(log origins).
  const bytes* find(replica_id origin, std::uint64_t sequence) const;

  /// When this node has got that batch, or nothing. O(log origins).
  std::optional<instant> time_of(replica_id origin, std::uint64_t sequence) const;

  /// Counts the calls of `append`.
  std::uint64_t appended() const { return appended_; }
  /// True if the log has this batch, and it is none of the first `hidden` that were appended. O(log origins).
  bool shows(replica_id origin, std::uint64_t sequence, std::uint64_t hidden) const {
    const stored* const found = locate(origin, sequence);
    return found != nullptr && found->number > hidden;
  }
  /// The log has every known batch of `origin` with a sequence above this one. O(log origins).
  std::uint64_t floor(replica_id origin) const;

  /// The last sequence of `origin` that the log has or has had, or 0. O(log origins).
  std::uint64_t last(replica_id origin) const;

  /// The size of the batches of `origin`, without `overhead`. O(log origins).
  std::size_t bytes_of(replica_id origin) const;

  /// Drops all batches of `origin`. The next one must have the number `sequence` + 1.
  void skip_to(replica_id origin, std::uint64_t sequence);

  /// Forgets `origin` and its floor.
  void drop(replica_id origin);
  /// Keeps the batches of this one origin for as long as they fill at most half of the log.
  void spare(replica_id origin) { spared_ = origin; }

  /// The size of all batches, with `overhead` for each.
  std::size_t size_bytes() const { return bytes_; }
  /// The number of batches.
  std::size_t batches() const { return order_.size(); }

 private:
  struct stored {
    replica_id origin;
    bytes body;
    instant time;
    std::uint64_t number;  // see `appended`
  };
  struct lane {
    std::deque<std::list<stored>::iterator> batches;  // from floor + 1 on, without gaps
    std::uint64_t floor = 0;
    std::size_t bytes = 0;
  };

  const stored* locate(replica_id origin, std::uint64_t sequence) const;
  void drop_oldest(lane& from);

  std::size_t budget_;
  std::size_t bytes_ = 0;
  std::uint64_t appended_ = 0;
  std::list<stored> order_;  // oldest first
  std::map<replica_id, lane> lanes_;
  replica_id spared_;
  replica_id busy_;  // the only origin that can fill more than half
};

}  // namespace hearsay::gossip
