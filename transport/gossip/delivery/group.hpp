// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/object.hpp>
#include <hearsay/gossip/options.hpp>
#include <hearsay/membership/detail/detector.hpp>
#include <hearsay/wire/frame.hpp>

#include "transport/gossip/delivery/electorate.hpp"
#include "transport/gossip/delivery/hidden_members.hpp"
#include "transport/gossip/delivery/holders.hpp"
#include "transport/gossip/delivery/lost_members.hpp"
#include "transport/gossip/delivery/pruning.hpp"
#include "transport/gossip/delivery/reunion.hpp"
#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/peers/contacts.hpp"
#include "transport/gossip/peers/outbox.hpp"
#include "transport/gossip/peers/standings.hpp"
#include "transport/gossip/rounds/rounds.hpp"

namespace hearsay::gossip {

/// Membership of this node in its cluster. Holds the replicated list of members, and carries out the intents
/// of the failure detector. Other members become peers of the rounds.
///
/// > A group belongs to one replica id. The engine replaces it when the node takes a new id.
class group {
 public:
  struct needs {
    const gossip::options& options;
    peer_table::generator& random;
    event_list& events;
    const gossip::identity& identity;
    const object_table& objects;
    flush_queue& flushes;
    const own_batches& own;
    gossip::durability& durability;
    peer_table& peers;
    outbox& out;
    gossip::contacts& contacts;
    const gossip::standings& standings;
    gossip::rounds& rounds;
    gossip::holders& holders;
  };

  /// Joins the cluster. `list` is the open object with the members, and `own` describes this node. Throws
  /// `std::invalid_argument` if the endpoint is empty, or if the endpoint, the name or the tags are too long.
  group(const needs& with, std::shared_ptr<replicated<membership::members>> list, membership::options& own,
        instant now);
  group(const group&) = delete;
  group& operator=(const group&) = delete;
  /// Removes the listener from the list of members.
  ~group() { members_->ignore(listener_); }

  /// Everything that is known about members, including dead ones.
  const membership::members& known() const;
  /// See `engine::members`.
  std::vector<std::pair<replica_id, membership::member>> members() const;
  /// See `engine::unacknowledged`.
  std::map<replica_id, std::uint64_t> unacknowledged() const;
  /// The live members that are no earlier processes of this node.
  std::vector<replica_id> others() const;
  /// The voters that are not `known`, because their announcements wait for their time.
  std::vector<hidden_members::voter> hidden() const;
  /// The members that count in a majority.
  voter_count voters() const { return electorate_.count(known(), ago(own_.forget_after)); }
  /// True if this node knows of another member, even one that is dead or has left.
  bool remembers_others() const;
  /// The voters that have died without a successor.
  lost_members absent() const { return {known(), with_.contacts}; }
  /// True if another member is dead, and does not abstain. Unless this node plans to return itself, also if a
  /// voter has left for now.
  bool misses_others() const;
  /// True if a process has just announced that it has left. One that speaks later was removed by `forget`,
  /// and has to learn of that, so that it can refute it.
  bool has_just_left(replica_id who) const;

  /// See `engine::forget`.
  void forget(const std::string& name, instant now);

  /// Removes the processes that have left or were replaced, if there are many. `alone` is true if this node
  /// expects no peer. O(n log n).
  void prune(bool alone, instant now);

  /// Asks a member for an ack.
  void probe(replica_id who, instant now);
  /// Changes the tags of this node. Throws `std::invalid_argument` if they are too long.
  void set_tags(membership::tag_map tags, instant now);
  /// See `membership::detector::leave`.
  void leave() { detector_.leave(); }
  /// Lets `announce_leave` add that this node may start again, if it has a storage.
  void plan_return() { returns_ = with_.options.storage != nullptr; }
  bool plans_return() const { return returns_; }
  /// Announces that this node has left.
  void announce_leave(instant now);
  /// The failure detector.
  const membership::detector& detector() const { return detector_; }

  /// Processes a frame of the failure detector: a ping, ack, relay or nack.
  void receive(const wire::frame& frame, instant now);
  /// Reports any frame of a peer but a hello.
  void heard(replica_id peer, instant now) {
    detector_.heard(peer, now);
    electorate_.heard(known(), peer, now);
  }
  /// See `membership::detector::arrived`.
  void arrived(replica_id peer, bool dialled, bool through_nat, instant now) {
    detector_.arrived(peer, dialled, through_nat, now);
  }
  /// Announces the endpoint in the options, which has changed.
  void moved(instant now);
  /// Reports that a peer said hello.
  void on_hello(replica_id peer, const std::string& endpoint, instant now);
  /// Makes a member a peer again that was believed to be dead and has sent a frame. Returns null if it is
  /// unknown or has left.
  peer* restore_peer(replica_id sender, instant now);
  /// Reports that the transport lost its connection to an endpoint.
  void lost(const std::string& endpoint, instant now);
  /// Reports that the network is back.
  void reconnect();

  /// Does the work that is due.
  void tick(instant now);
  /// When `tick` must be called next: at once if a call of any other function or a change of the members has
  /// left work.
  instant next() const;
  /// Carries out the intents of the failure detector. `tick` does this by itself.
  void run_intents(instant now);

 private:
  template <class Change>
  void update(Change change, instant now);
  bool abstains() const;
  membership::profile profile() const;
  std::vector<hidden_members::voter> all_hidden() const;
  membership::tag_map with_own_tags(membership::tag_map tags) const;
  void add_tag(membership::tag_map& to, const char* name, std::string value) const;
  void bury_predecessors(instant now);
  void report(const membership::intent& wanted, instant now);
  timestamp ago(duration time) const;
  bool has_left(replica_id who) const;
  void drop_departed(const std::vector<replica_id>& changed, bool pruned, instant now);
  void mark_job(replica_id who);
  void carry_out(const membership::intent& wanted, instant now);

  const needs with_;
  membership::options& own_;
  std::shared_ptr<replicated<membership::members>> members_;
  membership::detector detector_;
  reunion reunion_;
  std::vector<replica_id> changed_;  // members that changed since the last `run_intents`
  decltype(members_->on_change({})) listener_;
  std::string failure_;  // of the peer that was unlinked last, for the report of its death
  electorate electorate_;
  mutable hidden_members hidden_;  // caches what it has decoded
  instant started_, ticked_;
  bool abstains_ = false;  // as announced
  bool returns_ = false;   // see `plan_return`
  pruning pruning_;
  timestamp horizon_;  // of the members, at the last `run_intents`
  timestamp since_;    // when this process first announced itself
};

}  // namespace hearsay::gossip
