// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <vector>

#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// Finds the peers that are left when most are gone. A digest without an answer proves nothing, because a
/// peer with the same version vector is silent, too. A hello is always answered. Answering every digest
/// instead would cost a frame in each round.
class peer_search {
 public:
  struct needs {
    const gossip::options& options;
    peer_table::generator& random;
    const version_vector& versions;
    peer_table& peers;
    outbox& out;
  };

  /// Searches among the peers of an engine.
  explicit peer_search(const needs& with) : with_(with) {}

  /// Notes that a frame of any kind arrived, so some peer is alive.
  void on_frame();
  /// Notes that a peer said hello. Returns true if it is one of the few that are left.
  bool on_hello(replica_id peer);
  /// Notes that a digest got no answer. `lacked` is true if hardly any peer could have had its batches.
  void on_silence(bool lacked, instant now);
  /// Sends the hellos that go with a new contact.
  void on_contact(instant now);
  /// True while contacts should follow each other quickly.
  bool active() const;

 private:
  void call_all();
  void greet_more(instant now);
  const peer* greet_any(instant now);
  void greet(peer& remote, instant now);

  const needs with_;
  unsigned silent_contacts_ = 0;      // in a row, without a frame from any peer
  std::vector<replica_id> sample_;    // peers that got a hello, to estimate how many are alive
  instant count_at_{0};               // when their answers are counted
  std::vector<replica_id> to_greet_;  // the rest of all peers
};

}  // namespace hearsay::gossip
