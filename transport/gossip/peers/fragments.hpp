// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/fragment.hpp>
#include <hearsay/gossip/options.hpp>
#include <hearsay/wire/codec.hpp>

#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/trains.hpp"
#include "transport/gossip/peers/download.hpp"
#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// Moves the batches and chunks that exceed a frame, or would occupy a slow link for long. The sender only
/// announces such an item, and the receiver pulls it with a `download`.
///
/// A batch is read from the log, so its sender keeps nothing, and another peer can continue it. A chunk is
/// kept until its reader asks something else, or has asked for nothing for a minute.
///
/// > An item is passed on only when it is complete, and a batch only if its checksum is right.
class fragments {
 public:
  struct needs {
    const gossip::options& options;
    counters& stats;
    const batch_log& log;
    unfinished_trains& trains;
    const gossip::origins& origins;
    peer_table& peers;
    outbox& out;
  };

  /// How something can reach a peer.
  enum class way : std::uint8_t {
    whole,   ///< in one frame
    pulled,  ///< in fragments
    later,   ///< not now: the peer has been asked whether it takes fragments
    never,   ///< it is too large for a peer that does not
  };
  /// The most batches that arrive at a time.
  static constexpr std::size_t most_batches = 4;

  explicit fragments(const needs& with) : with_(with) {}

  /// The size limit of an encoded part of a delta or a state, which cannot be divided.
  static std::size_t largest_part(const options& limits);

  /// @name Sending
  /// @{
  /// The way for a batch or the body of a chunk with this size, in answer to a demand.
  way way_to(const peer& to, std::size_t size, const demand& demand);
  void announce(const peer& to, dot batch, std::size_t size);
  /// Keeps the body of a chunk, and announces it.
  void announce(const peer& to, bytes chunk, instant now);
  /// Answers a request for a batch or a chunk.
  void on_request(const peer& from, const next_fragment& asked, instant now);
  /// @}

  /// @name Receiving
  /// @{
  /// Begins to pull what a peer has announced, unless it is on its way or there is no room. Throws
  /// `decode_error` if it is too large.
  void pull(const peer& from, const fragment& announced, instant now);
  /// Takes an answer. Returns the whole item if that is complete now. Throws `decode_error` for a damaged
  /// batch.
  std::optional<bytes> on_fragment(peer& from, fragment answer, instant now);
  /// Whether a batch of this origin is arriving.
  bool brings_batch(replica_id origin, instant now) const;
  /// Whether a chunk of this peer is being pulled.
  bool brings_chunk(replica_id from) const;
  /// The bytes that have arrived of the items that are not complete yet.
  std::uint64_t arriving_bytes() const;
  /// @}

  /// Repeats requests, and drops what has not moved for a minute.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const;

 private:
  struct arriving {
    std::uint64_t total = 0;
    bytes data{};
    dot batch{};                       // zero for a chunk
    replica_id from{};                 // the peer of the last download
    std::optional<download> pulled{};  // nothing while no peer sends it
    instant moved{0};
  };
  struct kept_chunk {
    large_item name;
    bytes body;
    instant used;
  };

  bool make_room(const large_item& fresh, std::uint64_t size, instant now);
  void ask(arriving& item, instant now);

  const needs with_;
  std::map<large_item, arriving> arriving_;  // one chunk at most, since there is one comparison
  std::map<replica_id, kept_chunk> kept_;    // by reader
};

/// The batch that an item names. Throws `decode_error`.
dot batch_in(const large_item& item);

}  // namespace hearsay::gossip
