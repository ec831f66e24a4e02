// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include <hearsay/crdt/replica.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// Another node, as this node knows it.
struct peer {
  /// Data that was sent to the peer. Until it has arrived, the peer gets no more.
  struct shipment {
    replica_id origin;           ///< the origin of the last batch
    std::uint64_t sequence = 0;  ///< the sequence of the last batch
    instant until{0};            ///< when the data has arrived, even over a slow link
    std::uint64_t after = 0;     ///< the sequence that the peer has to have to use the data
  };

  std::string endpoint;      ///< the address of the peer
  replica_id id;             ///< the replica id, 0 until the peer has said hello
  bool seed = false;         ///< a seed is never forgotten
  bool member = false;       ///< the failure detector monitors it, so it gets no regular hellos
  bool closed = false;       ///< its connection has closed since its last frame
  instant last_heard{0};     ///< when its last frame arrived
  instant next_hello{0};     ///< when the next hello is due
  duration hello_pause{0};   ///< the pause after the next hello
  unsigned unanswered = 0;   ///< hellos since its last frame; rounds prefer peers with 0
  instant demoted_until{0};  ///< rounds leave the peer out until then
  duration rtt{0};           ///< the average time of an answer, 0 until measured
  duration shortest_trip = (duration::max)();  ///< the shortest time of an answer
  std::uint8_t room = 14;                      ///< how much data to ask it for at once; see `demand::room`
  std::uint64_t agreed = 0;                    ///< the hash of the last version vector that both nodes had
  instant next_offer{0};                       ///< when it may be told again to compare its objects
  instant next_warning{0};                     ///< when it may be warned again that its clock is ahead
  instant busy_until{0};        ///< when the data sent to it so far is used up at `options::answer_rate`
  shipment sent{};              ///< the last one
  dot own_sent{};               ///< the last batch of this node that it was sent
  replica_id served_first{};    ///< the first origin in the last answer to this peer
  std::uint64_t requested = 0;  ///< the sequence of this node after which it last requested batches
  std::optional<instant> clock_read{};  ///< when `clock` was set; a digest of version 0.2 leaves that 0
  std::uint64_t clock = 0;    ///< a time in milliseconds that its clock and this node's had both passed
  std::uint64_t strays = 0;   ///< see `fetch::checked`
  std::uint64_t pushed = 0;   ///< the hash of the version vector in the last digest of `pushes`
  std::uint64_t in_step = 0;  ///< the last of these that it had, or was sent as batches
  std::optional<std::uint16_t> origins_tag{};  ///< in its last digest that this node could not read
  std::optional<bool> takes_fragments{};       ///< from its last hello; a member may have sent none yet
  std::optional<bool> answers_inquiries{};     ///< likewise
  std::optional<bool> handles_churn{};         ///< likewise
  bool takes_updates = false;                  ///< likewise, or from its last confirmation
  bool takes_pushes = false;                   ///< likewise; also true for a client of this node
  bool is_job = false;                         ///< see `standing::is_job`
  bool joining = true;                         ///< see `newcomers`
  std::string failure{};             ///< why the transport has failed to connect to it since its last frame
  std::optional<role> attached{};    ///< see `engine::attach`; such a peer gets no regular hellos
  std::uint64_t hidden_batches = 0;  ///< see `engine::hide_log` and `batch_log::shows`
  std::set<std::pair<std::uint64_t, replica_id>> presences{};  ///< the topics and ids that a client has used

  /// True if this node is its server.
  bool is_client() const { return attached == role::writer || attached == role::reader; }

  /// True if the peer may be of version 0.2, whose digests have no clock. Such a node leaves the writers that
  /// it has forgotten out of its hashes, so these can differ although a comparison finds nothing.
  bool hashes_differently() const { return clock == 0; }
};

/// The known peers, and the shuffled deck of neighbours from which rounds draw them. Each neighbour is drawn
/// once before any is drawn again. The neighbours are some random peers, replaced one by one.
///
/// > The readers of a space are in a list of their own, from which no function chooses a peer.
class peer_table {
 public:
  /// The random number generator.
  using generator = std::mt19937_64;

  /// Creates an empty table.
  explicit peer_table(const options& options) : options_(options) {}

  /// Adds a seed that gets hellos until it answers. A known peer at this endpoint becomes a seed.
  void add_seed(const std::string& endpoint, instant now);
  /// Makes a seed an ordinary peer, or removes it if it has not said hello.
  void remove_seed(const std::string& endpoint);
  /// Notes that a peer has answered, which may be a seed whose node has another endpoint.
  void on_reached(peer& remote, instant now);
  /// Notes that a hello came from the peer `id`, which is now at `endpoint`. Returns null if the table is
  /// full and all peers in it seem to be alive. `fresh` becomes true if the peer is new, or is a new
  /// process at a known endpoint.
  peer* on_hello(replica_id id, const std::string& endpoint, instant now, bool& fresh);
  /// See `engine::attach`. `fresh` is that of `on_hello`.
  peer& attach(replica_id id, const std::string& endpoint, role as, instant now, bool& fresh);
  /// Notes that a frame came from the peer `id`, and returns the peer. Returns null if it has not said hello.
  peer* on_frame(replica_id id, instant now);
  /// The peer with this id, or null.
  peer* find(replica_id id);
  /// True if this node must neither ask the peer for data, nor believe what it says.
  bool is_reader(replica_id id) const { return readers_.contains(id); }
  /// The peer at this endpoint, or null.
  peer* at(const std::string& endpoint);
  /// Notes whether this node can reach a peer only over a connection that the peer has made.
  void set_one_way(const peer& remote, bool one_way);
  /// These peers. Rounds draw them only if there are no others, since `pushes` serves them.
  const std::set<replica_id>& one_way() const { return one_way_; }
  /// Removes the peer at this endpoint.
  void drop(const std::string& endpoint);
  /// Removes a peer whose process has ended. A seed stays in the table and gets hellos again.
  void on_ended(peer& remote, instant now);

  /// Marks the peer `id` at `endpoint` as a member. Does not add a peer if there are `most` members already.
  void link(replica_id id, const std::string& endpoint, std::size_t most, instant now);
  /// Removes a member. A seed stays in the table and gets hellos again.
  void unlink(replica_id id, instant now);

  /// Draws a peer for a round, or null if there is none. Prefers peers that are not known to have the
  /// version vector with this `hash`. Draws a peer with an unanswered hello only if all others have one, too.
  peer* draw(generator& random, std::uint64_t hash, instant now);
  /// Makes a peer a neighbour, and draws it next.
  void prefer(replica_id id) {
    for (auto* const each : {&deck_, &neighbours_}) {
      std::erase(*each, id);
      each->push_back(id);
    }
  }

  /// True once any round trip has been measured.
  bool knows_trip() const { return usual_trip_ > duration{0}; }
  /// A random peer that has answered its last hello, or null if there is none. O(n).
  const peer* random_peer(generator& random, instant now) const;

  /// The peer that has sent a frame last, of those that answer and that `fits` accepts, or null. O(n).
  const peer* latest(const std::function<bool(const peer&)>& fits = {}) const;

  /// False for a peer that may share its clock with another node: a job, a client, or a part of this node's
  /// folder. The jobs of one machine can be most peers, or all that it reaches.
  bool is_machine(const peer& remote) const;
  /// How many peers are. O(n).
  std::size_t other_machines() const;
  /// The same, with this node unless it is a job.
  std::size_t machines() const { return other_machines() + (is_job_ ? 0 : 1); }
  void set_job(bool is_job) { is_job_ = is_job; }

  /// The latest time that most machines have passed: this one with the time `own`, and the peers that have
  /// shown their clocks in the last ten minutes. 0 without two such clocks. O(n log n).
  std::uint64_t time_of_machines(std::uint64_t own, instant now) const {
    return time_of_most(own, now, false);
  }
  /// The same, but jobs can make it earlier, and stand in for missing machines.
  std::uint64_t agreed_time(std::uint64_t own, instant now) const;
  /// True if a time is further ahead of a clock than right clocks may differ.
  bool is_ahead(std::uint64_t time, std::uint64_t of_clock) const;
  /// The agreed time if `own` is ahead of it in that way, and otherwise `own`.
  std::uint64_t trusted_time(std::uint64_t own, instant now) const;

  /// Notes that the link from a peer has carried fragments with `window` bytes on their way. The peer would
  /// cut its next answer, too, unless the demand says so.
  static void on_pulled(peer& remote, std::size_t window);
  /// What a request for data from this peer demands.
  static demand demand_for(const peer& remote, instant now);
  /// Notes that a peer has answered a demand with `size` bytes of data. Next time it is asked for more if
  /// they came soon, and for less if they took long.
  void on_answer(peer& remote, std::uint32_t time, std::size_t size, instant now);
  /// How long to wait for an answer from this peer.
  duration wait_for(const peer& remote) const;

  /// True if updates or objects may be sent to this peer now. A peer that requests too much has to wait.
  bool may_answer(const peer& remote, instant now) const;
  /// Notes that `size` bytes of updates or objects were sent to a peer.
  void count_sent(peer& remote, std::size_t size, instant now) const;

  /// Returns the peers to which a hello must be sent now, and schedules their next hellos. The pause doubles
  /// while a peer does not answer. Forgets peers that have been silent for `options::forget_peer`.
  std::vector<peer*> due_for_hello(generator& random, instant now);
  /// Notes that a hello is sent to this peer now, and schedules the next one.
  void hello_sent(peer& remote, generator& random, instant now);
  /// Makes a hello to this peer due after the shortest pause.
  void schedule_hello(peer& remote, instant now);
  /// Makes a hello due now to every peer that is not a member.
  void schedule_hellos(instant now);
  /// When the next hello is due. `instant::max()` if none is.
  instant next_hello() const { return hello_at_; }

  /// All peers by endpoint.
  const std::map<std::string, peer>& all() const { return by_endpoint_; }
  /// The number of peers that count against `options::max_peers`.
  std::size_t ordinary() const { return by_endpoint_.size() - members_; }

  /// The number of the others.
  std::size_t members() const { return members_; }

  /// The number of peers that have said hello.
  std::size_t known() const { return sources_.size() + readers_.size(); }

 private:
  // Separates a peer from its process, which is at another endpoint now, or gone. Keeps only seeds.
  void detach(peer& remote, instant now);

  void forget(replica_id id);
  bool make_room(instant now);

  // Chooses the neighbours among the `fit` peers, and fills the deck.
  void shuffle(generator& random, const std::function<bool(const peer*)>& fit);

  /// The longest silence of a live peer in an idle cluster.
  duration max_silence() const;

  bool has_own_clock(const peer& remote) const;
  std::uint64_t time_of_most(std::uint64_t own, instant now, bool with_jobs) const;

  const options& options_;
  std::map<std::string, peer> by_endpoint_;
  std::map<replica_id, peer*> sources_;  // the peers with an id, except for the readers
  std::set<replica_id> one_way_;
  std::vector<replica_id> deck_;
  std::vector<replica_id> neighbours_;
  std::size_t members_ = 0;
  bool is_job_ = false;                  // this node
  instant hello_at_ = (instant::max)();  // no hello is due before
  duration usual_trip_{0};               // average round-trip time of all peers, 0 until measured
  std::map<replica_id, peer*> readers_;
};

}  // namespace hearsay::gossip
