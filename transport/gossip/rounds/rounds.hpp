// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/fragment.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/ledger/batch_intake.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/trains.hpp"
#include "transport/gossip/peers/fragments.hpp"
#include "transport/gossip/peers/outbox.hpp"
#include "transport/gossip/rounds/auditor.hpp"
#include "transport/gossip/rounds/batch_requests.hpp"
#include "transport/gossip/rounds/batch_sender.hpp"
#include "transport/gossip/rounds/digests.hpp"
#include "transport/gossip/rounds/fold_gossip.hpp"
#include "transport/gossip/rounds/joining.hpp"
#include "transport/gossip/rounds/newcomers.hpp"
#include "transport/gossip/rounds/old_maps.hpp"
#include "transport/gossip/rounds/peer_search.hpp"

namespace hearsay::gossip {

/// The rounds in which two nodes exchange batches.
///
/// Node A sends a digest of its version vector. Node B answers with the batches that A lacks, and requests
/// those that B lacks. This is Scuttlebutt reconciliation (van Renesse et al. 2008), with digests that list
/// only recent changes. docs/internals/gossip.md describes when rounds begin, and with which peer.
///
/// > At most one digest waits for its answer, and no contact begins while requested batches are on their way.
class rounds {
 public:
  struct needs {
    const gossip::options& options;
    peer_table::generator& random;
    counters& stats;
    event_list& events;
    const gossip::identity& identity;
    unfinished_trains& trains;
    gossip::origins& origins;
    const version_vector& versions;
    batch_intake& batches;
    peer_table& peers;
    outbox& out;
    gossip::fragments& fragments;
    gossip::comparison& comparison;
    const gossip::joining& joining;
    auditor& audit;
    gossip::old_maps& old_maps;
    peer_search& search;
    gossip::digests& digests;
    batch_sender& sender;
    batch_requests& requests;
    fold_gossip& folds;
    const gossip::newcomers& newcomers;
  };

  /// Receives the entries in which the version vector of a peer may differ from this node's, and the
  /// message with that whole vector, if there was one.
  using vector_observer = std::function<void(const peer& of, std::span<const version_vector::entry> entries,
                                             const full_vector* whole)>;

  /// For `full_vector::reader`.
  static std::uint32_t reader_tag(replica_id of) { return static_cast<std::uint32_t>(of.value) | 1; }

  /// Begins with a round at the time `now`. `forgotten(origin)` is true if no member remembers that origin.
  rounds(const needs& with, vector_observer shown, writer_test forgotten, instant now);

  /// Takes a digest as a mere request: sends what the peer lacks, and ignores what else it claims to have.
  void serve(peer& to, const digest& body, instant now);
  /// The same for a whole version vector. Throws `decode_error` if it is malformed.
  void serve(peer& to, full_vector body, instant now);

  /// Answers a digest.
  void on_digest(peer& from, const digest& body, instant now);
  /// Answers a whole version vector. Throws `decode_error` if it is malformed.
  void on_vector(peer& from, full_vector body, instant now);
  /// Adds the batches of an exchange and sends those that it requests. Throws `decode_error` if the request
  /// is malformed.
  void on_exchange(peer& from, exchange body, instant now);

  /// Takes a fold, and requests the batches that it needs. Throws `decode_error`.
  void on_fold(peer& from, fold body, instant now);

  /// Pulls a large batch that a peer has announced, if it is the next one of its origin. Throws
  /// `decode_error`.
  void on_announced(peer& from, const fragment& announced, instant now);

  /// Sends a digest outside of a round, so that the peer can request what it lacks.
  void offer_to(const peer& to, instant now);
  /// See `batch_sender::send_own`.
  void send_own(replica_id to, std::uint64_t known, instant now);
  /// Makes rounds follow each other quickly, because there are changes to spread.
  void wake(instant now);
  /// Calls `wake` if the version vector has changed since the last call. `tick` does this by itself.
  void notice(instant now);
  /// Notes that a frame of any kind arrived, so some peer is alive.
  void on_frame() { with_.search.on_frame(); }
  /// Notes that a peer said hello.
  void on_hello(replica_id peer);
  /// The peers that know later batches of this node than it has made. Either another process uses this node's
  /// id, or such a peer has a bug.
  std::set<replica_id>& id_witnesses() { return id_witnesses_; }
  /// Until the time `end`, sends this node's endpoint with each digest, since most peers do not know it yet.
  void introduce_until(instant end) { introduce_until_ = end; }
  /// Makes a peer answer with its whole version vector.
  void ask_vector(const peer& to, instant now);
  /// Notes that a peer answered a digest with an offer or a whole version vector.
  void answered_by(const peer& from);
  /// Compares the version vectors of a member and this node. `hash` is the short hash in an ack of the
  /// member.
  void compare(replica_id with, std::uint32_t hash, instant now);
  /// The short hash of this node's version vector.
  std::uint32_t short_hash() const { return static_cast<std::uint32_t>(with_.versions.hash()); }

  /// Begins the rounds that are due.
  void tick(instant now);
  /// When `tick` must be called next. A change of the version vector makes it earlier.
  instant next() const;

 private:
  struct contact {  // a digest that waits for an answer
    replica_id peer;
    std::uint32_t time;  // in the demand
    instant until;
    std::uint64_t hash;      // in the digest
    replica_id next_peer{};  // a peer with newer batches, contacted next if no answer comes
    bool fresh = false;      // true if hardly any peer can have the latest batch of this node
    bool audits = false;     // true if the digest has the hash of all states
  };

  bool all_agree() const;
  void calm_down(bool sent, instant now);
  void postpone(instant now);
  bool fills_answer() const;
  void offer_own(const peer& to, instant now);
  void begin_contact(instant now);
  void end_contact(instant now);
  bool expects_answer(instant now) const;
  bool has_changes() const { return with_.versions.hash() != spread_hash_; }
  bool may_retry() const { return has_changes() && retries_left_ > 0; }
  void try_another();
  bool compared(instant now) const;
  bool respond(peer& to, const std::vector<version_vector::entry>& theirs, std::uint8_t wishes,
               const demand& demand, bool ranked, instant now);
  void on_equal_digest(peer& from, const digest& body, instant now);
  void read_vector(peer& from, full_vector& body, instant now);
  exchange batches_for(peer& to, const std::vector<version_vector::entry>& theirs, std::uint8_t wishes,
                       const demand& demand, instant now);
  void send_answer(peer& to, exchange body, std::vector<version_vector::entry> lacking, bool ranked,
                   instant now);
  bool may_have_dropped(const peer& remote, replica_id origin) const;
  void send_vector(const peer& to, std::uint8_t wishes, instant now);

  const needs with_;
  vector_observer shown_;
  writer_test forgotten_;

  duration interval_;
  unsigned quick_contacts_ = 0;  // contacts until the interval grows
  instant next_round_;
  instant next_clock_;                   // earliest digest with this node's wall clock
  instant soonest_round_{0};             // earliest round because of changes
  instant calm_until_ = instant::max();  // latest round after changes that needed none
  instant sent_at_ = instant::min();     // of the last batch that needed no round
  instant introduce_until_{0};
  std::uint64_t flushed_bytes_ = 0;  // of this node, at the last round
  std::uint64_t noticed_own_ = 0;    // this node's sequence at the last `notice`
  std::uint64_t offered_ = 0;        // this node's sequence in the last `offer_own`
  std::uint64_t noticed_ = 0;        // hash of the version vector at the last `notice`
  std::uint64_t spread_hash_ = 0;    // hash of the last version vector that a peer is assumed to have
  std::optional<std::uint64_t> silent_hash_;  // in the last digest that got no answer
  std::uint64_t acked_hash_ = 0;              // hash of the last version vector that an ack confirmed
  instant acked_at_{0};                       // when it did
  unsigned fresh_contacts_ = 0;               // the next contacts that are `fresh`
  unsigned contacts_left_ = 0;
  unsigned retries_left_ = 0;
  std::optional<contact> contact_;
  std::set<replica_id> id_witnesses_;
};

}  // namespace hearsay::gossip
