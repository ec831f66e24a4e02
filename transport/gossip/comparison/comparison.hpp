// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/comparison/compaction.hpp"
#include "transport/gossip/comparison/copies.hpp"
#include "transport/gossip/comparison/gap_review.hpp"
#include "transport/gossip/comparison/questions.hpp"
#include "transport/gossip/ledger/copy_intake.hpp"
#include "transport/gossip/ledger/direct_writes.hpp"
#include "transport/gossip/ledger/opener.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/postponed_deltas.hpp"
#include "transport/gossip/peers/fragments.hpp"
#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// Compares the objects of this node with those of a peer, and copies what this node lacks. This is how a
/// node gets what no log has any more: a new node, one that was away, and one with an incomplete object.
///
/// This node asks, and the peer keeps nothing between two answers. The peer reads its parts at different
/// times, so they can contain half an update. They wait in `copies` until this node also has the batches that
/// the peer has had meanwhile. Only at the end does this node claim to have the batches of the peer.
/// docs/internals/gossip.md gives an overview.
///
/// > At most one comparison runs, and one that is cut off leaves the version vector as it is.
class comparison {
 public:
  struct needs {
    const gossip::options& options;
    peer_table::generator& random;
    counters& stats;
    const gossip::identity& identity;
    gossip::origins& origins;
    const version_vector& versions;
    object_table& objects;
    gossip::gaps& gaps;
    const postponed_deltas& postponed;
    gossip::opener& opener;
    own_batches& own;
    direct_writes& direct;
    copy_intake& copied;
    peer_table& peers;
    outbox& out;
    const gossip::fragments& fragments;
    gossip::copies& copies;
    gossip::compaction& compaction;
    gossip::questions& questions;
    gap_review& review;
  };

  /// Creates an object without a running comparison.
  explicit comparison(const needs& with) : with_(with) {}

  /// True while this node compares its objects.
  bool active() const { return run_.has_value(); }
  /// The peer of that comparison, or 0.
  replica_id partner() const { return run_ ? run_->peer : replica_id{}; }
  /// True while a peer waits for this node to look for its dead entries; see `dead_entries`.
  bool owes_turn() const;
  /// Takes nothing more from a peer that has gone, or has become a reader.
  void leave(replica_id peer);
  /// Repairs incomplete objects at once, because the program has opened one.
  void hurry() { repair_at_ = repair_pause_ = {}; }
  /// See `compaction::on_new_peer`.
  void on_new_peer(instant now) { with_.compaction.on_new_peer(now); }

  /// Tells a peer to compare its objects with those of this node. Does nothing if it was told a moment ago.
  void offer_to(peer& to, instant now);
  /// Ends the pause between two offers, unless the storage of this node is stalled.
  void allow_offer(peer& to, instant now) const;
  /// True if a peer that `has` some batches of an origin needs no offer yet, although the log lacks the next.
  bool others_relay(const peer& to, version_vector::entry has, instant now) const;
  /// Lets the node that has missed an erasure compare all objects, if the check of a peer shows one.
  void on_fetch(peer& from, const fetch& body, instant now);
  /// For up to ten seconds, this node makes no reverse checks, and makes offers only to the first peer that
  /// it has compared with. So a single peer fetches the entries that were erased while this node was away.
  void hold_back(instant now);
  /// Begins a comparison with a peer that has more batches, or the same ones. Throws `decode_error` if the
  /// offer is malformed.
  void on_offer(const peer& from, const offer& body, instant now);
  /// Ignores the offers of peers with more batches from now on. A process that only writes and ends would
  /// otherwise make a peer hash all its objects.
  void stay_behind() { stays_behind_ = true; }
  /// True if different hashes of this peer are a reason for a comparison now. With a peer that
  /// `hashes_differently`, that is so once a minute.
  bool follows_audit(const peer& of, instant now);
  /// Begins a comparison with a peer that has the same batches, unless there is one.
  void compare(const peer& with, instant now) { begin_all(with, false, now); }
  /// The same with a peer that has more batches.
  void catch_up_with(const peer& with, instant now) { begin_all(with, true, now); }

  /// Compares the open objects with those of a peer, which then does the same in turn. Does nothing during
  /// another comparison.
  void check(const peer& with, instant now) {
    if (!run_) failed_checks_ = 0, begin({.peer = with.id, .kind = scope::check}, now);
  }
  /// The same for some objects, with a server or another machine, as soon as no other comparison runs. The
  /// peer leaves out those that it has not opened, and gets its turn only if one differs.
  void check(std::set<object_key> some) { checks_.merge(some), failed_checks_ = 0; }
  /// Ends the comparison, and drops what has not been merged.
  void stop();
  /// Whether this node waits for an answer of this peer.
  bool awaits(const peer& from) const {
    return run_ && run_->peer == from.id && run_->now_in == phase::awaiting;
  }
  /// Processes an answer. Throws `decode_error` if it is malformed.
  void on_chunk(peer& from, chunk body, instant now);
  /// Notes that batches have arrived. They may be the last ones that a comparison waits for.
  void on_batches(instant now);

  /// Asks what is next, repeats what was not answered, and begins repairs.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const;

 private:
  // asking <-> awaiting -> catching_up -> pausing -> asking
  // A comparison ends in `catching_up`, or is cut off in any phase.
  enum class phase : std::uint8_t {
    asking,       // this node composes the next fetch
    awaiting,     // it waits for the answer
    catching_up,  // the peer has answered everything; this node waits for the peer's last batches
    pausing,      // the peer has copied objects itself meanwhile, so this node will ask everything again
  };
  enum class scope : std::uint8_t {
    all,      // all objects of the peer; this node then claims to have the peer's batches
    repair,   // the open objects that are incomplete
    compact,  // unopened objects; see `compaction`
    merge,    // the open objects that the peer wants to compact
    check,    // the open objects
    reverse,  // the same, after the peer has compared its objects with this node's
  };
  struct run {
    replica_id peer;
    scope kind = scope::all;
    bool lagging = false;  // this node lacks batches of the peer; else the reason is an audit or a check
    bool missed = false;   // the peer has receipts that an object with content lacks here
    bool differs = false;  // an open object has another hash at the peer
    bool is_replacement = false;  // see `is_deserted`
    phase now_in = phase::asking;
    std::uint32_t request = 0;              // in the scopes merge and reverse; see `offer::number`
    std::vector<object_key> objects{};      // in the scopes repair, compact and merge, and in a check of some
    causal_context unlisted{};              // see `chunk::unlisted`
    std::optional<claims> first{}, last{};  // of the peer, before its first answer and after the last one
    std::optional<questions::draft> next{};  // while asking
    fetch asked{};                           // while awaiting
    std::uint64_t vector = 0;                // the hash of this node's version vector when the pass began
    unsigned tries = 0;
    unsigned passes = 0;
    unsigned restarts = 0;          // comparisons before this one that have ended in `start_over`
    instant retry{0};               // when to go on in the current phase
    instant pull = instant::max();  // while catching up: when to request the last batches again
    instant progressed{0};          // when some of them have last arrived
    std::uint64_t behind = 0;       // how many of them were missing at the last look
    replica_id successor{};         // a peer that has offered a comparison in their place
    instant began{0};               // the current pass
    duration copy_time{0};          // from then until the last answer
    instant yields_until{0};        // the peer is copying from this node, and goes first
  };

  void begin_all(const peer& with, bool lagging, instant now);
  bool is_deserted(instant now) const;
  bool has_awaited_batches(std::span<const version_vector::entry> theirs) const;
  void begin(run next, instant now);
  void begin_merge(instant now);
  const peer* peer_for_check() const;
  void enter(phase next);
  void cut_off(instant now);
  void pass(instant now);
  void proceed(instant now);
  void ask(instant now);
  void send(instant now);
  bool follow_era(piece& found, replica_id from, instant now);
  void take(piece& found, const question* asked, replica_id from, instant now);
  bool take_receipts(const piece& found, const question& asked);
  void on_other_sum(const object_key& key);
  void advance(const question& asked, const piece* found);
  void on_claims(claims told, std::uint64_t calm, instant now);
  void catch_up(instant now);
  duration patience() const;
  void start_over(instant now);
  void finish(instant now);
  void answer_turns(instant now);
  bool is_snapshot(const object_key& key) const;
  bool is_open(const object_key& key) const;
  bool is_server(replica_id who) const;
  void pull(instant now);
  void repair(instant now);

  const needs with_;
  std::optional<run> run_;
  std::map<replica_id, offer> merges_;                  // requests of peers; at most one for each peer
  std::map<replica_id, std::uint32_t> reverse_checks_;  // likewise, with `run::request`
  std::map<replica_id, std::uint32_t> finished_turns_;  // likewise; their answers wait for the end of a merge
  std::set<object_key> checks_;                         // the objects of a `check` that waits
  unsigned failed_checks_ = 0;                          // in a row
  std::uint32_t questions_ = 0;                         // so far
  std::size_t incomplete_ = 0;                          // number of incomplete objects at the last tick
  duration repair_pause_{0};
  bool may_repeat_repair_ = false;  // at once; false if the last one was such a repetition
  instant repair_at_{0};
  instant next_listing_{0};  // when a node with too many objects looks whether the others are gone
  bool stays_behind_ = false;
  version_vector before_copy_;  // until the end of the last comparison of all objects
  instant copied_at_ = instant::min();
  instant held_until_{0};       // see `hold_back`
  replica_id compared_with_{};  // the peer in the last comparison of all objects
  instant next_old_audit_{0};   // see `follows_audit`
};

}  // namespace hearsay::gossip
