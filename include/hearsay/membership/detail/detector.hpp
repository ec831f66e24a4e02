// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/membership/detail/disputes.hpp>
#include <hearsay/membership/members.hpp>
#include <hearsay/membership/message.hpp>
#include <hearsay/membership/options.hpp>
#include <hearsay/wire/codec.hpp>
#include <hearsay/wire/limits.hpp>

namespace hearsay::membership {

/// A change of a member, as this node sees it.
enum class change : std::uint8_t {
  joined,     ///< joined, or came back after it was dead
  suspected,  ///< did not answer a probe
  cleared,    ///< refuted a suspicion
  retagged,   ///< changed its tags or its endpoint
  died,       ///< is believed to be dead
  left,       ///< left the cluster on its own
  refused,    ///< has the name or address of an older member that is alive
};

/// The kinds of actions that the detector requests from its caller.
enum class action : std::uint8_t {
  announce,      ///< announce this node, with its profile
  refute,        ///< announce that this node is alive
  accuse,        ///< record that this node suspects `who`
  declare_dead,  ///< declare `who` dead
  forget,        ///< forget members that have been dead for long
  send,          ///< send a frame of `kind` with `body` to the endpoint `text`
  greet,         ///< send a hello to the endpoint `text`
  link,          ///< make `who`, at the endpoint `text`, a peer for gossip
  unlink,        ///< remove `who` from the peers for gossip
  compare,       ///< take what the ack of `who` says about `batches`
  report,        ///< report `change` to the program
};

/// What a node knows about batches. An ack contains it.
struct known_batches {
  std::uint64_t of_asker = 0;     ///< how many of the asker's batches the node keeps
  std::uint32_t vector_hash = 0;  ///< a short hash of the node's version vector
};

/// An action that the detector requests from its caller.
struct intent {
  membership::action action;    ///< the kind of the action
  replica_id who{};             ///< the member concerned
  std::string text{};           ///< an endpoint; in a report, the name of the member or a message
  membership::kind kind{};      ///< the kind of the frame
  bytes body{};                 ///< the body of the frame
  membership::change change{};  ///< the change to report
  known_batches batches{};      ///< from an ack
  std::string endpoint{};       ///< in a report, that of the member
  bool replaced = false;        ///< in a report of a death: a live member has the same name or endpoint
  bool had_vote = false;        ///< likewise: the member counted in a majority
};

/// The failure detector: decides which members are alive. It implements SWIM with Lifeguard (Dadgar, Phillips
/// and Currey, 2018): direct and indirect probes, local health, suspicions that shorten with confirmations,
/// and notice to suspects.
///
/// The detector is a state machine. It takes frames, time and changes of members, and returns intents. It
/// probes the next member on the ring of ids, so each member is probed once per interval in clusters of any
/// size. Now and then it also probes a member from a shuffled deck, so that no single link decides. The deck
/// has the members just before this node on the ring, and those that lack batches of this node. When a member
/// is suspected, its neighbours on the ring probe it at once.
///
/// A member that only dials out, a *leaf*, is on no ring. It names up to three members as its *hubs*, and
/// only a leaf and its hubs probe each other.
///
/// The class `disputes` decides which member keeps a name or an endpoint.
class detector {
 public:
  /// Creates a detector for the node `self` at `endpoint`. All randomness comes from `seed`.
  detector(const membership::options& options, replica_id self, std::string endpoint, std::uint64_t seed,
           instant now);

  /// Processes a change of the member `who` in `all`. O(log n), or O(n) for members that join or leave.
  void observe(const members& all, replica_id who, instant now);
  /// Processes a hello of `who` from `endpoint`. If another member is at this endpoint and stays there, the
  /// conflict is reported.
  void greeted(replica_id who, const std::string& endpoint, instant now) {
    extend_timers(now);
    disputes_.greeted(who, endpoint, now);
  }
  /// Restarts the timeout of `who` if it is suspect. Must be called for each frame but a hello, which even a
  /// node that receives nothing sends for ever.
  void heard(replica_id who, instant now);
  /// Notes a frame of the member `who`, and decides whether this node is a leaf. `dialled` is true if this
  /// node opened the connection, and `through_nat` if the member also sees a translated address.
  void arrived(replica_id who, bool dialled, bool through_nat, instant now);
  /// Continues at another endpoint.
  void moved(std::string endpoint, instant now);
  /// Processes the loss of a connection to `endpoint`. If a member there is a neighbour on the ring, this
  /// node probes it at once.
  void lost(const members& all, const std::string& endpoint, instant now);
  /// Removes forgotten members. Must be called when the horizon of `all` has risen. O(n log n).
  void sweep(const members& all, instant now);
  /// Processes the body of a frame. `known` is what this node knows about batches, in particular those of the
  /// sender. Throws `decode_error`.
  void receive(const members& all, kind kind, replica_id sender, std::span<const std::byte> body,
               const known_batches& known, const wire::limits& limits, instant now);
  /// Returns true if a member has not acknowledged all batches of this node. The detector probes it, too.
  std::function<bool(replica_id)> lacks_batches = [](replica_id) { return false; };
  /// Does the work that is due.
  void tick(const members& all, instant now);
  /// When `tick` must be called next. O(probes and suspicions).
  instant next() const;
  /// True if `take` would return an intent.
  bool has_intents() const { return !intents_.empty(); }
  /// Removes and returns the intents since the last call. After a call of any other function but `next`, call
  /// this until it returns none.
  std::vector<intent> take(instant now);

  /// Reports that the network is back. Contacts some members that are believed to be dead.
  void reconnect(const members& all);
  /// Sends a ping to a member, because the program waits for its ack.
  void ask(const members& all, replica_id who) {
    send_ping(all, who, static_cast<std::uint32_t>(random_()), true);
  }

  /// Begins to leave the cluster. This node suspects nobody from now on. Once it has announced that it left,
  /// it refutes nothing.
  void leave() { leaving_ = true; }
  /// True after `leave`.
  bool leaving() const { return leaving_; }
  /// True if a member has died lately. It may only be slow.
  bool recent_death(instant now) const { return died_ + options_.retry_max > now; }

  /// True if other nodes declared `who` dead without a suspicion before. It then has some time to refute
  /// that.
  bool may_refute(replica_id who) const { return refute_until_.contains(who); }
  /// The other members that are alive or suspected, and that this node probes: all but the leaves of other
  /// hubs, and on a leaf only its hubs.
  std::vector<replica_id> others() const;
  /// True if this node acts as a leaf. It may not have announced that yet.
  bool is_leaf() const { return !hubs_.empty(); }
  /// The value of this node's `hubs_tag`. Empty unless it has announced itself as a leaf.
  const std::string& via() const { return via_; }
  /// True if this node cannot learn whether `who` is alive: one of the two is a leaf whose hubs are all gone.
  bool unwatched(replica_id who) const;
  /// The hubs of a member. Empty unless it is a leaf.
  std::vector<replica_id> hubs_of(replica_id who) const {
    const auto found = seen_.find(who);
    return found == seen_.end() ? std::vector<replica_id>() : found->second.hubs;
  }
  /// True if an older member that is alive or suspected has the same name or address. O(log n).
  bool refused(const members& all, replica_id who) const { return disputes_.refused(all, who); }
  /// The local health, from 0 (good) to `options::max_health`.
  unsigned health() const { return health_; }

 private:
  enum class role : std::uint8_t {  // of another member
    none,                           // other members probe it
    ring,                           // in `ring_`
    leaf,                           // in `leaves_`
  };
  struct probe {
    std::uint32_t number;
    replica_id who;
    instant sent;
    bool indirect = false;
    bool challenge = false;  // sent because of a name conflict; no answer means death, not suspicion
    instant due;
    instant end;
    std::vector<replica_id> helpers{};
    std::size_t nacks = 0;
  };
  struct relayed {
    std::uint32_t number;
    std::uint32_t theirs;
    std::string asker;
    replica_id who;
    bool nacked = false;
    instant due;
  };
  struct suspicion {
    timestamp incarnation;
    instant since;
    std::size_t accusers = 0;
    bool own = false;
    duration extra_wait;     // extra time that a node waits if it is not an accuser
    std::int64_t pings = 0;  // to the suspect, since `since`
    instant pinged{};        // the time of the last one
    bool heard = false;      // the suspect has sent a frame, which outweighs all confirmations
    bool judged = true;      // false: this node does not probe the suspect, and leaves the decision to others
    bool patient = false;    // see `patience`
  };
  struct last_report {  // another member, as last reported
    bool here = false;
    timestamp profile_time;
    std::string name, endpoint;
    tag_map tags;
    std::vector<replica_id> hubs{};  // empty unless it is a leaf
    instant entered{0};
    detector::role role = role::none;
    std::optional<instant> orphaned{};  // since when all its hubs are gone
  };

  void extend_timers(instant now);  // if this process was suspended
  void enter(const members& all, replica_id who, const member& entry, instant now);
  void follow(const members& all, replica_id who, const member& entry, instant now);
  void release(replica_id who, const last_report& seen);
  bool await_refutation(const members& all, replica_id who, const member* entry, instant now);
  void exit(replica_id who, last_report& seen, const member* entry);
  // Processes the death or departure of a member.
  void on_gone(replica_id who, const member* entry, instant now);
  void observe_self(const members& all, const member* entry, instant now);
  void suspect(const members& all, replica_id who, const member& entry, instant now);
  void enroll(const members& all, replica_id who, instant now);
  bool is_confirmer(replica_id who) const;

  // These are in leaves.cpp.
  static std::vector<replica_id> hubs_in(const tag_map& tags);
  bool is_here(replica_id who) const;
  bool is_orphan(const last_report& seen) const;
  role role_of(replica_id who) const;
  std::int64_t patience(replica_id who) const;
  void place(replica_id who, last_report& seen, instant now);
  void set_role(replica_id who, last_report& seen, role next);
  void set_hubs(std::vector<replica_id> hubs, instant now);
  void name_hubs();
  void probe_hubs(const members& all, instant now);
  void probe_leaves(const members& all, instant now);
  void bury_orphans(instant now);

  void probe_next(const members& all, instant now);
  void shuffle();  // refills the deck
  void begin(const members& all, replica_id who, bool challenge, instant now);
  void ask_others(const members& all, probe& running);
  void fail(const probe& running);
  void answered(replica_id sender, std::uint32_t number, instant now);
  void send_ping(const members& all, replica_id who, std::uint32_t number, bool tell_endpoint);
  void send(const std::string& endpoint, kind kind, const auto& body) {
    intents_.push_back({.action = action::send, .text = endpoint, .kind = kind, .body = wire::encode(body)});
  }
  void want(membership::action action, replica_id who, std::string text = {}) {
    intents_.push_back({.action = action, .who = who, .text = std::move(text)});
  }
  void report(change what, replica_id who, std::string text) {
    intents_.push_back({.action = action::report, .who = who, .text = std::move(text), .change = what});
  }
  timestamp doubted_incarnation(const members& all, replica_id who) const;
  void worsen_health() { health_ = options_.lifeguard ? (std::min)(health_ + 1, options_.max_health) : 0; }
  duration random_up_to(duration span) {
    return duration(static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(span.count() + 1)));
  }
  duration retry_pause(instant now) const;
  duration slowed(duration span) const { return span * static_cast<std::int64_t>(health_ + 1); }
  duration timeout(const suspicion& doubt) const;
  instant due(const suspicion& doubt) const;
  bool pings_left(const suspicion& doubt) const;
  instant next_judgement() const;
  void greet_dead(const members& all, std::size_t most);

  const membership::options& options_;
  replica_id self_;
  std::string endpoint_;
  std::mt19937_64 random_;
  disputes disputes_{options_, self_};
  bool leaving_ = false;

  // These two have members that are alive or suspected, in ascending order.
  std::vector<replica_id> ring_;    // those that are no leaves; on a leaf, its hubs
  std::vector<replica_id> leaves_;  // the leaves whose hub this node is
  std::vector<replica_id> deck_;
  unsigned turn_;  // probes on the ring until the next one from the deck
  std::map<replica_id, last_report> seen_;
  std::map<replica_id, replica_id> helped_;  // which helper reached a member when this node did not
  replica_id reached_{};                     // the last member that answered

  std::vector<replica_id> hubs_;  // of this node, gone ones included; empty unless it is a leaf
  std::string via_;               // the hubs as announced
  instant name_hubs_at_ = (instant::max)();
  bool accepted_ = false;                 // a peer has connected to the present endpoint
  std::optional<instant> dialled_since_;  // all frames since then have come over this node's connections
  instant next_hub_{0};                   // when to try another member as a hub
  instant next_leaf_ = (instant::max)();  // when to probe the leaves after `last_leaf_`
  replica_id last_leaf_{};
  bool any_leaves_ = false;  // some member is a leaf, or was one

  std::vector<probe> probes_;
  std::vector<relayed> relayed_;
  std::map<replica_id, suspicion> suspicions_;
  std::map<replica_id, instant> refute_until_;  // members that may refute their death
  unsigned health_;

  instant promised_;  // when the next timer was due at the last `take`
  instant next_probe_, next_retry_, next_renewal_, next_forget_;
  instant died_;        // when a member last died
  instant entered_{0};  // when a member last joined

  std::vector<intent> intents_;
};

}  // namespace hearsay::membership
