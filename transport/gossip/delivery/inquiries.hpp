// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/inquiry.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/delivery/group.hpp"
#include "transport/gossip/delivery/holders.hpp"
#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/peers/outbox.hpp"
#include "transport/gossip/rounds/dead_entries.hpp"
#include "transport/gossip/rounds/joining.hpp"
#include "transport/gossip/rounds/pushes.hpp"
#include "transport/gossip/rounds/rounds.hpp"

namespace hearsay::gossip {

/// Answers other nodes that ask which of their batches this node keeps. A hub also passes on the inquiries
/// and the confirmations of its leaves. `mark_waits` is the side that asks.
///
/// > An answer waits only for what is about to arrive, and never beyond the asker's next inquiry.
class inquiries {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const gossip::origins& origins;
    gossip::durability& durability;
    peer_table& peers;
    outbox& out;
    gossip::joining& joining;
    gossip::rounds& rounds;
    gossip::pushes& pushes;
    dead_entries& dead;
    gossip::holders& holders;
    const std::unique_ptr<gossip::group>& group;
  };

  /// The most inquiries whose answers wait. Further ones are answered at once.
  static constexpr std::size_t most_unanswered = 64;

  /// `describe` adds to an answer how this node counts as a copy.
  inquiries(const needs& with, std::function<void(confirmation&)> describe)
      : with_(with), describe_(std::move(describe)) {}

  /// Answers an inquiry, or passes it on.
  void on_inquiry(replica_id sender, const inquiry& body, instant now);
  /// Passes on a confirmation that is meant for another node.
  void pass_on(replica_id sender, const confirmation& body);
  /// Answers the inquiries that need not wait any longer.
  void answer_waiting();

  /// True while inquiries wait for the storage, or for their batches.
  bool owes_answers() const { return !unanswered_.empty(); }
  /// When a peer has last asked this node.
  instant asked_at() const { return asked_at_; }

 private:
  struct open_inquiry {
    replica_id sender;  // the asker, or a hub
    inquiry body;
  };

  bool expects_more(const inquiry& asked) const;
  void answer(replica_id sender, const inquiry& asked);
  const std::string* endpoint_of(replica_id who) const;

  const needs with_;
  std::function<void(confirmation&)> describe_;
  std::map<replica_id, open_inquiry> unanswered_;  // by asker
  instant asked_at_ = instant::min();
};

}  // namespace hearsay::gossip
