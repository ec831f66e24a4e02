// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <list>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/postponed_deltas.hpp"
#include "transport/gossip/ledger/retention.hpp"
#include "transport/gossip/ledger/unbatched_changes.hpp"
#include "transport/gossip/peers/fragments.hpp"
#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// Answers the questions of a `comparison` on another node. An answer about a large object takes many steps,
/// and the node does its other work between them. It works on one answer for each peer at most, and keeps
/// nothing once it has sent it.
///
/// > Each update that an answer shows is in a batch that later claims name, or in `unbatched_changes`.
class answers {
 public:
  struct needs {
    const gossip::options& options;
    counters& stats;
    event_list& events;
    const gossip::identity& identity;
    const gossip::origins& origins;
    const version_vector& versions;
    const object_table& objects;
    unbatched_changes& unbatched;
    own_batches& own;
    const postponed_deltas& postponed;
    const gossip::retention& retention;
    peer_table& peers;
    outbox& out;
    gossip::fragments& fragments;
  };

  /// Creates an object without work.
  explicit answers(const needs& with);
  /// Drops unfinished answers. Their peers ask again.
  ~answers();

  /// Begins an answer, and sends it at once if it takes few steps. Throws `decode_error` if the questions are
  /// malformed.
  void on_fetch(peer& from, fetch body, instant now);
  /// Continues the oldest answer. If all took turns, all their peers could lose patience.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const;

 private:
  class finding;
  class draft;

  void work_on(std::list<draft>::iterator answer, instant now);

  const needs with_;
  std::list<draft> drafts_;
  bool stalled_ = false;  // at the last fetch; see `own_batches::is_stalled`
};

}  // namespace hearsay::gossip
