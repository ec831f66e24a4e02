// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>

#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/wire/frame.hpp>

namespace hearsay {

/// What the transport of a node has done since the start.
struct transport_counters {
  std::uint64_t frames_sent = 0;      ///< frames handed to ZeroMQ, which may still lose them
  std::uint64_t bytes_sent = 0;       ///< bytes of these frames
  std::uint64_t frames_received = 0;  ///< received frames, including refused ones
  std::uint64_t bytes_received = 0;   ///< bytes of all received messages

  std::uint64_t dropped_waiting = 0;    ///< outgoing frames replaced before the connection was up
  std::uint64_t dropped_full = 0;       ///< outgoing frames for which the connection had no room
  std::uint64_t dropped_oversized = 0;  ///< outgoing frames longer than `gossip.wire.frame_bytes`
  std::uint64_t dropped_endpoint = 0;   ///< outgoing frames to an endpoint that is invalid or not allowed

  std::array<std::uint64_t, 8> refused{};  ///< refused frames by `wire::fault`; index 0 stays 0
  std::uint64_t multipart = 0;             ///< received messages dropped because they had several parts
  std::uint64_t failed = 0;                ///< received frames whose processing threw

  std::uint64_t dials = 0;          ///< attempts to connect
  std::uint64_t connects = 0;       ///< attempts that succeeded
  std::uint64_t dial_failures = 0;  ///< attempts that failed
  std::uint64_t open_failures = 0;  ///< failed attempts for which this node could not open the socket
  std::uint64_t disconnects = 0;    ///< established connections that broke
  std::uint64_t stalled = 0;        ///< connections closed after `stall_timeout`; `disconnects` includes them
  std::uint64_t evicted = 0;        ///< connections closed to make room in the pool

  std::uint64_t dropped_events = 0;  ///< events dropped because `callback_queue` others waited for `on_event`
  std::uint64_t dropped_lines = 0;   ///< log lines dropped because `callback_queue` others waited for `log`

  std::uint64_t accepted = 0;           ///< incoming connections
  std::uint64_t closed = 0;             ///< incoming connections that ended, also after an oversized message
  std::uint64_t handshakes_failed = 0;  ///< incoming connections without a ZeroMQ handshake in time
  std::uint64_t untrusted = 0;          ///< connections and frames refused because their key is not trusted
  std::uint64_t greedy = 0;             ///< connections closed because their peer took too much

  /// The number of frames refused because of `fault`.
  std::uint64_t refused_for(wire::fault fault) const { return refused[static_cast<std::size_t>(fault)]; }
};

/// What `node::sync` waits for.
enum class sync_scope : std::uint8_t {
  everything,     ///< all updates, and the bytes of the `files` that this process has put
  without_files,  ///< only the updates, which include the names of files
};

/// The result of `node::sync`.
struct saved_copies {
  std::size_t members = 0;  ///< how many members have the updates on their disks
  bool enough = false;      ///< whether these are as many as were asked for
};

/// A snapshot of a node.
struct node_stats {
  hearsay::gossip::counters gossip;  ///< counters of the gossip engine
  transport_counters transport;      ///< counters of the transport
  std::size_t peers = 0;             ///< known peers that said hello or are members
  std::size_t objects = 0;           ///< objects that were opened here or came from peers
  std::size_t origins = 0;           ///< entries of the version vector
  std::uint64_t versions_hash = 0;   ///< hash of the version vector; equal on nodes with the same batches
  std::size_t log_bytes = 0;         ///< size of the log of batches
  std::size_t log_batches = 0;       ///< number of batches in the log
  std::size_t log_intervals = 0;     ///< the same under its earlier name, which is deprecated
  bool transferring = false;         ///< whether this node compares its objects with a peer
  unsigned detector_health = 0;      ///< local health of the failure detector, from 0 (good) to `max_health`
  /// How far behind each member is. See `node::unacknowledged`.
  std::map<replica_id, std::uint64_t> unacknowledged{};
};

}  // namespace hearsay
