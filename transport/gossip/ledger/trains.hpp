// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include <hearsay/crdt/dot.hpp>
#include <hearsay/gossip/detail/ledger/delta_parts.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// Consecutive batches of one origin that a node merges and saves together. Most have a single batch.
struct train {
  dot first;                          ///< the origin, and the sequence of the first batch
  std::vector<bytes> batches{};       ///< the encoded batches
  std::vector<whole_delta> deltas{};  ///< their contents
  std::size_t size = 0;               ///< of `batches`, in bytes
  bool headless = false;              ///< true if the first batch continues one that is not here
  bool finished = true;               ///< false if the last batch says that more follows

  /// The sequence of the last batch.
  std::uint64_t last() const { return first.counter + batches.size() - 1; }
  /// Appends a batch. `contents` is the decoded `body`.
  void add(bytes body, batch contents);
};

/// The size limit of a train. It leaves room for the earlier updates that were joined with a large one, and
/// for the overhead of the batches.
constexpr std::size_t train_bytes(const options& limits) {
  return limits.update_bytes + limits.update_bytes / 8;
}

/// What a part adds to the size of a batch.
std::size_t size_in_batch(const object_delta& part);

/// Cuts parts into batches of about `options::flush_bytes`, and marks those that form a train. Begins a
/// further train if one would exceed `train_bytes`.
std::vector<batch> make_batches(std::vector<object_delta> parts, const options& limits);

/// The trains of which a node has received the first batches, at most one for each origin. They are outside
/// of its objects, log, disk and version vector, so it may drop them at any time.
class unfinished_trains {
 public:
  /// A train is given up if no batch of it has arrived for this time.
  static constexpr duration patience = std::chrono::seconds(30);
  /// If there is no room for another train, it is given up after this time.
  static constexpr duration patience_without_room = std::chrono::seconds(5);

  /// There is room for this many trains.
  static constexpr std::size_t most = 256;

  /// A train that waits for its next batch.
  struct waiting {
    gossip::train train;          ///< the batches so far
    instant begun{0};             ///< when its first batch arrived
    instant moved{0};             ///< when its last batch arrived
    bool merged_by_peer = false;  ///< true if a peer has merged a part of it, as nodes of version 0.2 do
  };

  /// The train of an origin, or null.
  const waiting* find(replica_id origin) const;
  /// True if the train of `origin` may grow by `size` bytes while all trains have `room`. The oldest train
  /// may always grow, so that one of them ends. Drops older trains that make no progress.
  bool make_room(replica_id origin, std::size_t size, std::size_t room, instant now);
  /// Appends a batch to the train of its origin, or begins a train with it.
  train& add(dot name, bytes body, batch contents, instant now);
  /// Notes that a peer has the batches of `origin` up to `sequence` in its version vector.
  void merged_by_peer(replica_id origin, std::uint64_t sequence);
  /// Removes and returns the train of an origin. It has no batches if there is none.
  train take(replica_id origin);
  /// Notes that the next batch of a train is arriving.
  void still_arriving(replica_id origin, instant now);
  /// Removes and returns the trains that have waited for longer than `patience`.
  std::vector<waiting> take_stalled(instant now);
  /// When `take_stalled` must be called next. O(trains).
  instant next() const;

  /// All trains by origin.
  const std::map<replica_id, waiting>& all() const { return trains_; }

 private:
  std::map<replica_id, waiting> trains_;
};

}  // namespace hearsay::gossip
