// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include <hearsay/gossip/churn.hpp>
#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>

#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/ticket_pool.hpp"
#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// Moves tickets between the pools of two nodes. It owns the open claims of this node, and its last grants.
/// The claims are numbered. If the grants were, a server would have to remember numbers for each job.
///
/// > A ticket leaves the pool with its first grant, and enters a pool only by closing an open claim. So a
/// > repeated frame never doubles a ticket, and a lost frame at most loses it.
class ticket_exchange {
 public:
  struct needs {
    const gossip::options& options;
    peer_table::generator& random;
    const gossip::identity& identity;
    const version_vector& versions;
    ticket_pool& pool;
    own_batches& own;
    peer_table& peers;
    outbox& out;
  };

  /// A node asks this many peers for a ticket, and offers its tickets to as many.
  static constexpr std::size_t most_partners = 3;

  explicit ticket_exchange(const needs& with) : with_(with) {}

  /// Asks the next peer for a ticket, if that is due. Returns false when no peer is left.
  bool ask(instant now);

  /// Repeats the claim that has brought this node's ticket, if that is due. The answer has the current vector
  /// of the peer, in which a fold may have replaced entries of which this node will never hear.
  void ask_again(instant now);

  /// The same as `ask` for offering the spare tickets.
  bool offer(instant now);

  /// When `ask` or `offer` must be called again.
  instant next() const { return talk_.next; }

  /// Refuses all further tickets, because this process ends.
  void end();

  /// Refuses the answers to the claims so far.
  void forget_claims() { claims_.clear(); }

  /// True if a grant since `end` has had this ticket.
  bool has_granted(replica_id ticket) const { return granted_.contains(ticket); }

  /// Answers the offer of a peer that ends.
  void on_bequest(const peer& from, instant now);

  /// Grants tickets.
  void on_claim(const peer& from, const claim& body, instant now);

  /// Grants one ticket without a claim, after `end`. The caller must deliver the result at most once.
  grant grant_unasked();

  /// Takes tickets. The sender may have left the table of peers. Throws `decode_error`.
  void on_grant(replica_id sender, grant body, instant now);

 private:
  struct open_claim {
    std::uint64_t number;
    instant since;
  };
  struct talk {                    // with one peer after the other
    std::set<replica_id> tried{};  // includes the current one
    replica_id with{};             // 0 after its answer
    unsigned frames = 0;           // that were sent to it
    instant next{0};
  };

  /// The peer to which a frame is due, or null. `over` becomes true if no peer is left.
  const peer* next_partner(bool& over, instant now);
  void send_claim(const peer& to, std::size_t most, instant now);
  void take_tickets(grant& into, std::size_t most);
  std::vector<version_vector::entry> needed_batches() const;
  void send_grant(const peer& to, grant& made);
  void answered_by(replica_id peer);
  bool fetch_spares(const peer& asker, std::uint64_t number, instant now);

  const needs with_;
  talk talk_;
  bool ending_ = false;
  struct {  // of this node's ticket
    replica_id peer{};
    std::uint64_t number = 0;  // of the claim
    instant next{0};           // for `ask_again`
  } source_;
  std::map<replica_id, open_claim> claims_;  // at most one for each peer
  std::map<replica_id, grant> grants_;       // the last one to each peer, in case it was lost
  std::map<replica_id, std::pair<std::uint64_t, unsigned>>
      fetches_;  // how many each peer's last claim has caused
  std::set<replica_id> granted_;
};

}  // namespace hearsay::gossip
