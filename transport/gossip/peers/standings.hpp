// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <map>
#include <optional>

#include <hearsay/gossip/detail/peers/peers.hpp>

#include "transport/gossip/peers/outbox.hpp"
#include "transport/gossip/peers/standing.hpp"

namespace hearsay::gossip {

/// Remembers the `standing` of each peer, and announces that of this node.
class standings {
 public:
  struct needs {
    const gossip::options& options;
    peer_table& peers;
    outbox& out;
  };

  /// A peer is silent if it has sent nothing for so long after a question.
  static constexpr duration patience = std::chrono::seconds(3);

  explicit standings(const needs& with) : with_(with) {}

  /// Takes a hello. Returns true if it has changed whether the peer has caught up, is settled or is alone.
  bool on_hello(const peer& from, const hello& body);
  /// Nothing if the peer has not told it yet.
  std::optional<standing> of(const peer& remote) const;
  /// Sends a hello, whose answer has the standing of the peer.
  void ask(const peer& to, instant now);
  bool is_silent(const peer& remote, instant now) const;

  const standing& own() const { return own_; }
  /// Changes that, and tells the peers that may be waiting for it.
  void announce(const standing& own);

 private:
  struct record {
    std::optional<standing> said{};
    instant asked = instant::min();  // for the first time since its last frame
  };

  record& record_of(replica_id who);

  const needs with_;
  standing own_;
  std::map<replica_id, record> records_;  // at most twice as many as there are peers
};

}  // namespace hearsay::gossip
