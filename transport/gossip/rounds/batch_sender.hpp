// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/peers/fragments.hpp"
#include "transport/gossip/peers/outbox.hpp"
#include "transport/gossip/rounds/fold_gossip.hpp"

namespace hearsay::gossip {

/// Fills exchanges with batches from the log, and sends them.
///
/// > A peer gets no more than its demand allows, except for a single batch, and no batch that is still on its
/// > way to it.
class batch_sender {
 public:
  struct needs {
    const gossip::options& options;
    counters& stats;
    const gossip::identity& identity;
    const batch_log& log;
    const gossip::origins& origins;
    const version_vector& versions;
    peer_table& peers;
    outbox& out;
    gossip::fragments& fragments;
    fold_gossip& folds;
  };

  explicit batch_sender(const needs& with) : with_(with) {}

  /// True if a peer can take more data now. `theirs` holds the sequences that it has of some origins.
  bool takes_more(const peer& to, const std::vector<version_vector::entry>& theirs, instant now) const;
  /// The bytes for batches in the answer to a demand.
  std::size_t room_for(const demand& demand) const;
  /// Adds the batches that follow those which a peer has, and reduces `left`. For a fold, it sends the list.
  /// Returns false if the peer cannot get them, and so has to compare its objects.
  bool add_run(exchange& body, const peer& to, const demand& demand, version_vector::entry has,
               std::size_t& left);
  /// Sends an exchange.
  void send(peer& to, const exchange& body, instant now);
  /// Sends this node's batches that no peer has yet, to a peer that lacks nothing else. Returns false if
  /// there is none, or the batches are large.
  bool send_unasked(instant now);
  /// Sends a peer this node's batches after the first `known`, except for those that it was sent before.
  /// Returns false if there are none, or they are large.
  bool send_own(peer& to, std::uint64_t known, instant now);
  /// Sends the batches of all origins that a peer with this vector lacks, if they are few. Returns whether it
  /// has.
  bool send_since(peer& to, const version_vector& known, instant now);
  /// When the batches that `send_own` has sent will have arrived, even on a slow link.
  instant own_arrived() const { return own_arrived_; }
  /// See `engine::own_sent`.
  std::uint64_t own_sent() const { return own_sent_.by == with_.identity.id() ? own_sent_.counter : 0; }

 private:
  void note_sent(peer& to, const exchange& body, instant now);
  std::uint64_t hash_up_to(std::uint64_t own) const;

  const needs with_;
  instant own_arrived_{0};
  dot own_sent_{};  // the latest batch of this node that a peer has been sent
};

/// The bytes of all batches in an exchange.
std::size_t payload(const exchange& body);

}  // namespace hearsay::gossip
