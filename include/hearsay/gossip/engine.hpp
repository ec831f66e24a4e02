// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <hearsay/crdt/replica.hpp>
#include <hearsay/gossip/churn.hpp>
#include <hearsay/gossip/copy_count.hpp>
#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/peers/presence_table.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/fragment.hpp>
#include <hearsay/gossip/inquiry.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/object.hpp>
#include <hearsay/gossip/options.hpp>
#include <hearsay/gossip/status.hpp>
#include <hearsay/membership.hpp>
#include <hearsay/wire/frame.hpp>

namespace hearsay::gossip {

struct engine_parts;
class export_wait;
class opening;
class own_writes;

/// What a transport with authentication knows of the peer that sent a frame.
struct verified_peer {
  replica_id id;             ///< the sender that the frame has to name
  std::string endpoint_end;  ///< the end of every endpoint of this peer, such as its key
};

/// On which kind of connection a frame has arrived. It matters only if some nodes cannot be dialled, for
/// example behind a NAT. A transport without connections uses `accepted`.
enum class arrival : std::uint8_t {
  accepted,     ///< the sender has made the connection
  one_way,      ///< the sender has made it, and this node cannot dial the sender
  dialled,      ///< this node has made it
  through_nat,  ///< this node has made it, and the sender sees it come from another address than its endpoint
};

/// Whose id the replica of a new engine has.
enum class start : std::uint8_t {
  new_writer,  ///< one that was never used
  /// That of the last engine on `options::storage`, which did not `retire`. No other engine may ever continue
  /// from this storage or a copy of it. The engine takes a new id if the storage is damaged, or its clock
  /// went back.
  same_writer,
};

/// The gossip protocol as a state machine: bytes and time in, bytes and events out.
///
/// The engine does no I/O and starts no thread. It reads only the wall clock of its replica. After each call,
/// send the frames that `poll()` returns until it returns none. Call `tick` when the time `next_tick()` has
/// come. Only one thread may use an engine. Other threads may use the objects that were opened with a real
/// mutex.
class engine {
 public:
  /// Creates an engine for a new node. Its batches carry the id of `self`. All randomness comes from `seed`.
  /// With `options::members`, throws `std::invalid_argument` if the endpoint is empty, or if the endpoint,
  /// the name or the tags of this node are too long.
  engine(gossip::options options, replica self, std::uint64_t seed, instant now,
         gossip::start how = start::new_writer);
  engine(const engine&) = delete;
  engine& operator=(const engine&) = delete;
  /// Sends and saves nothing more; see `stop`.
  ~engine();

  /// @name What every transport calls; see docs/guide/transport.md
  /// @{
  /// Processes a frame from the network. Returns a fault if the frame was refused because of its envelope. A
  /// body that cannot be read causes the event `refused`. If the transport knows who sent the frame, it
  /// passes `from`, and the frame has to agree.
  wire::fault receive(std::span<const std::byte> frame, instant now,
                      const std::optional<verified_peer>& from = {}, arrival how = arrival::accepted);
  /// Reports that `options::storage` has confirmed writes.
  void stored(instant now);
  /// Does all work that is due: flushes, rounds, hellos and retries.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next_tick() const;
  /// Removes and returns the oldest frame that waits to be sent. Returns nothing if there is none.
  std::optional<outgoing> poll();
  /// Removes and returns the events since the last call. At most 1024 are kept.
  std::vector<event> take_events();
  /// @}

  /// @name Seeds and connections
  /// @{
  /// Adds a seed.
  void add_peer(const std::string& endpoint, instant now);
  /// Adds a seed that stands for several endpoints, such as a host name, or replaces its endpoints. Of those
  /// that have not answered, the engine tries 8 at a time. Each call replaces the ones that are silent.
  void set_seed(const std::string& seed, std::vector<std::string> endpoints, instant now);
  /// Reports whether the transport is still looking for the first endpoints of a seed.
  void resolving_seeds(bool resolving);
  /// Reports that the node `who` has answered at the endpoint of a seed, but announces another endpoint.
  void reached(const std::string& endpoint, replica_id who, instant now);
  /// Reports why the transport cannot connect to an endpoint, or has no endpoints for a seed. The messages
  /// about silent seeds and dead members end with this text.
  void unreachable(const std::string& endpoint, const std::string& why);
  /// Continues at another endpoint under the same id, and tells the peers. Throws `std::invalid_argument` if
  /// the endpoint is empty or too long.
  void set_endpoint(const std::string& endpoint, instant now);
  /// Reports that the network is back. Contacts peers and some members that are believed to be dead, and
  /// starts a round.
  void reconnect(instant now);
  /// Reports that the transport lost its connection to an endpoint. The peer there may still be alive.
  void lost(const std::string& endpoint, instant now);
  /// @}

  /// @name The end of the process
  /// @{
  /// Prepares the end of this process. Transfers this node's rights in all open objects to the peer that has
  /// answered last. Hands its writer id on to a peer, or else tells the peers that its sums are final, so
  /// that they can remove the erased ones.
  /// Keep the engine running until a peer or the storage has its batches. Later updates must use `writer()`,
  /// which has a new id and no rights.
  void retire(instant now);
  /// Announces that this process will not `retire`, because the next one continues with `start::same_writer`.
  /// It then writes under its own id. Call it before the first frame arrives.
  void keep_writer();
  /// Begins to deliver the last updates to a peer; see `node::stop`. Without a `timeout`, that goes on while
  /// a peer makes progress. Keep the engine running until `stopped`. With `for_good`, a member announces that
  /// it has left, once a peer has its updates.
  void stop(std::optional<duration> timeout, instant now, bool for_good = false);
  /// True if a peer has the last updates, or the engine has given up.
  bool stopped() const;
  /// Notes that nothing is saved or sent from now on. Returns a message if updates are lost that way.
  std::string close(instant now);
  /// @}

  /// The replica that writes for this node. After the event `id_in_use`, it is another one with a new
  /// id.
  replica& self() const { return identity_.self(); }
  /// The replica for updates. It has the id of `self()` until `retire`, but can have another `author`.
  replica& writer() const { return identity_.writer(); }
  /// The settings of this engine.
  const gossip::options& options() const { return options_; }

  /// Returns the object with the name and type of `fresh`. If the program has none open, this is `fresh`.
  /// Throws `std::invalid_argument` if the name is empty or too long, or if the object is open with another
  /// type of mutex. Throws `std::length_error` if the program has `max_objects` open objects.
  std::shared_ptr<object> open(const std::shared_ptr<object>& fresh, instant now);
  /// One step of that, which takes little time even if the object is large. Returns null while it is not open
  /// yet. Then call `opening::work`, on any thread, and this function again.
  std::shared_ptr<object> open(opening& steps, instant now);
  /// Opens the object with this name and type. Creates it if there is none. Throws like the other `open`.
  template <hearsay::detail::checked_crdt T, class Mutex = no_mutex>
  std::shared_ptr<replicated<T, Mutex>> open(const std::string& name, instant now = {}) {
    return std::static_pointer_cast<replicated<T, Mutex>>(
        open(std::make_shared<replicated<T, Mutex>>(name, options().wire), now));
  }

  /// Merges the unopened objects for which `options::make_object` has begun to return a result.
  void open_known_types(instant now);

  /// Updates an object. `change(state, writer())` must return the delta. This is for programs with one
  /// thread. Others call `replicated::update` and then `touched`.
  template <class T, class Mutex, class Change>
  void update(const std::shared_ptr<replicated<T, Mutex>>& object, Change&& change, instant now) {
    with_id([&] { object->update(writer(), change, [&] { touched(object, now); }); }, now);
  }
  /// The same for a function that returns something else than a delta. Returns a copy of that.
  template <class T, class Mutex, hearsay::detail::has_result<T, replica> Change>
  auto update(const std::shared_ptr<replicated<T, Mutex>>& object, Change&& change, instant now) {
    return hearsay::detail::with_result<T, replica>(change,
                                                    [&](auto plain) { this->update(object, plain, now); });
  }

  /// Updates two objects; see `node::update`. Calls `change(state of a, state of b, writer())`.
  template <class A, class B, class Mutex, class Change>
  void update(const std::shared_ptr<replicated<A, Mutex>>& a, const std::shared_ptr<replicated<B, Mutex>>& b,
              Change&& change, instant now) {
    with_id([&] { update_together(a, b, writer(), change, [&](const auto& each) { touched(each, now); }); },
            now);
  }
  /// Erases all objects with this name on every node. See `node::erase`. Throws `std::invalid_argument` if
  /// the name is empty, too long or reserved.
  void erase(const std::string& name, instant now);
  /// Merges the parts of one object from an export, as if this node had made them in one update.
  void import(std::vector<object_delta> parts, instant now);
  /// Replaces all objects of one name by these parts from an export, in one update of any size. Throws
  /// `std::runtime_error` if it would hide entries that the exporting node has shown, because they are in the
  /// future here. That node had accepted the stamps up to `shown`.
  void restore(std::vector<object_delta> parts, instant now, std::optional<timestamp> shown = {});
  /// Throws if `restore` would throw for this part because of its stamps. Changes no content. Like `restore`,
  /// it cannot see the stamps of a type that this node does not know.
  void check_restore(object_delta part, instant now, timestamp shown);
  /// Moves a name without content into the era that it has in an export, so that an old node cannot erase it
  /// again. Returns why that is not safe, or nothing. Call `begin_survey` some time before.
  std::string adopt_era(const std::string& name, std::uint64_t era, instant now);
  /// Like `import`, but the parts have no effect if their object was erased after they were saved.
  void take_over(std::vector<object_delta> parts, instant now);
  /// Like `import`, for a single part.
  void import(object_delta part, instant now) { import(std::vector{std::move(part)}, now); }
  /// Like `take_over`, for a single part.
  void take_over(object_delta part, instant now) { take_over(std::vector{std::move(part)}, now); }
  /// Schedules the flush of an updated object, within `options::flush_delay`.
  void touched(std::shared_ptr<object> object, instant now);
  /// The highest sequence of this node's own batches that it has put into an answer. A transport holds back
  /// writers that are far ahead of it.
  std::uint64_t own_sent() const;
  /// No flush is due before this time, so `touched` can wait until then. After it, a flush is due at once.
  instant collects_until() const;

  /// All current problems with objects, peers, members and the clock. Empty if there are none. O(objects,
  /// peers and members).
  std::vector<problem> health(instant now) const;

  /// @name The status; see `node::status`
  /// @{
  /// Asks up to 32 peers what they have, and begins to measure the largest objects. O(objects and peers).
  void begin_survey(instant now);
  /// Encodes about 64 KiB of these objects. Returns false if the measurement is over.
  bool measure(instant now);
  /// True while one of these peers has not answered.
  bool awaits_survey() const;
  /// What the engine knows by now. O(objects, peers and members).
  engine_status status(instant now);
  /// Counts the entries of changed objects once a second, for `engine_status::shrunk`. Returns when to call
  /// it next. `tick` does not do that, so that a simulation need not.
  instant count_entries(instant now);
  /// @}

  /// Continues under a new replica id and sends all objects again. Needed after an
  /// `exhausted_error`. `update` does it by itself.
  void renew_identity(instant now);

  /// True while `sync`, `leave` or `stop` waits. Each `tick` can then end the wait.
  bool waiting() const;
  /// Asks the peers what they have, and begins to wait until a copy of `options::storage`, which must be set,
  /// is a complete export. Only for hearsay itself.
  export_wait prepare_export(instant now);

  /// Puts all pending updates into batches at once. Returns false if some stay pending, because another
  /// update of their object is running.
  bool flush(instant now);
  /// Names the updates so far, for `has_flushed`.
  std::uint64_t touches() const;
  /// True if these updates are in batches.
  bool has_flushed(std::uint64_t touches) const;

  /// @name Membership. Without `options::members`, there are no members.
  /// @{

  /// The name of the object that holds the members.
  static constexpr const char* members_name = "hearsay.members";
  /// Everything that is known about members, including dead ones.
  const membership::members& known_members() const;
  /// The members that are alive or suspected, including this node. Refused members are left out. O(n log n).
  std::vector<std::pair<replica_id, membership::member>> members() const;
  /// Changes the tags of this node. Throws `std::invalid_argument` if they are too long, and
  /// `std::logic_error` without `options::members`.
  void set_tags(membership::tag_map tags, instant now);
  /// Begins to leave the cluster. This node hands over its batches and then announces that it has left.
  /// Throws `std::logic_error` without `options::members`.
  void leave(instant now);
  /// The same for a node that will start again with its storage; see `node::leave_for_now`.
  void leave_for_now(instant now);
  /// Announces that the dead member with this name has left; see `node::forget`. Throws
  /// `std::invalid_argument` if it is alive or unknown, and `std::logic_error` without `options::members`.
  void forget(const std::string& name, instant now);

  /// True if this node is leaving and enough members have all its updates.
  bool handed_over() const;
  /// True if this node can stop, because `handed_over()` is true or it has given up. See `leave_timeout` and
  /// `leave_limit`.
  bool left(instant now) const;
  /// For each other member that is alive or suspected: the number of this node's batches that it has not
  /// acknowledged.
  std::map<replica_id, std::uint64_t> unacknowledged() const;
  /// The number of batches that this node has made under its id.
  std::uint64_t sealed() const;
  /// How many of these members have acknowledged the first `sequence` batches.
  std::size_t copies(std::uint64_t sequence) const;
  /// Begins to wait until so many members keep all earlier updates; see `node::sync`. The wait ends when the
  /// result says `enough` or `discarded`, or is destroyed. The client of a space counts itself and its
  /// server. Throws `std::logic_error` for any other node without `options::members`.
  std::shared_ptr<const copy_count> sync(std::size_t copies, instant now);
  /// The same, but leaves discarded updates to `take_discarded`, as `call_roll` does.
  std::shared_ptr<const copy_count> count_copies(std::size_t copies, instant now);
  /// Flushes, and marks the beginning of a wait for all earlier updates.
  wait_start start_wait(instant now);
  /// Call it when such a wait ends. If an erasure has discarded updates of this node, returns a message with
  /// which the wait has to fail. Waits that begin afterwards do not fail for the same updates.
  std::string take_discarded(const wait_start& since);
  /// Begins to wait until the members of `call` have confirmed all earlier updates. If it is passed again
  /// with other names, it waits for the same updates. Throws `std::logic_error` without `options::members`.
  void call_roll(const std::shared_ptr<roll_call>& call, instant now);
  /// False while a seed may still tell this node of other members.
  bool knows_members() const;
  /// Like `count_copies` for a majority, but only new answers count, and the members that have left for now
  /// are voters, too. They may have started again behind a partition.
  std::shared_ptr<const copy_count> count_all_voters(instant now);
  /// Makes a batch without updates. A node that confirms it has just proved that its storage works.
  void seal_empty(instant now);
  /// The failure detector, or null without `options::members`.
  const membership::detector* detector() const;
  /// @}

  /// @name Spaces, which need `options::role`. The classes in `hearsay::spaces` call these.
  /// @{

  /// Makes the node `id` the peer at `endpoint` until `detach`, or changes its role. The transport watches
  /// the connection, so no hellos are needed. Frames of other nodes are ignored. No frame of a
  /// `role::reader` changes anything but its own presence. The log is hidden from each new client.
  void attach(const std::string& endpoint, replica_id id, role as, instant now);
  /// Drops the peer at an endpoint, if there is one. The presence of a client ends with it.
  void detach(const std::string& endpoint, instant now);
  /// Lets this peer get none of the batches so far. It copies the objects instead, and so never sees what was
  /// written and erased again.
  void hide_log(const std::string& endpoint);
  /// Forbids a client to write, or allows it again. The functions that write then throw `access_error`.
  void set_ban(write_ban cause) { identity_.set_ban(cause); }
  /// The last value of that. Any thread may call this function and the next one.
  write_ban ban() const { return identity_.ban(); }
  /// Throws `access_error` if this node may not write.
  void require_writer() const {
    if (const write_ban cause = ban(); cause != write_ban::none) throw access_error(cause);
  }
  /// The encoded size of all objects, with their names. Encodes the objects that have changed.
  std::uint64_t size(instant now);
  /// Rises at least by as much as merges and updates can have raised `size`. O(1).
  std::uint64_t growth() const;
  /// The peer whose objects this node copies at the moment, or 0.
  replica_id copies_from() const;
  /// Removes and returns the spare tickets that are ready. Requires `is_written`.
  std::vector<ticket> take_tickets();
  /// Takes these tickets. This engine must have all that the other one had, and no further one may get them.
  void add_tickets(std::vector<ticket> spares);
  /// Like `retire`, for a client that cannot wait for an answer. Returns its ticket, if it has one. Requires
  /// `is_confirmed`.
  grant retire_at_once(instant now);
  /// Takes such a result, which no further engine may get.
  void inherit(grant left, instant now);
  /// Lets a checkpoint replace the stored batches soon.
  void compact_storage();
  /// For a client whose space was deleted: empties all objects and the storage without making an update. The
  /// engine then has `write_ban::deleted`, and saves and exchanges nothing more.
  void drop_copy(instant now);
  /// Lets `sync` also wait for the updates that were made on the storage of another engine. This one must
  /// have them.
  void adopt_writes_of(const engine& other);
  /// True if a peer has confirmed all updates that this process has made.
  bool is_confirmed() const;
  /// True if the storage has got writes for all that the objects contain.
  bool is_written() const;
  /// True once a server has all that the other server at this endpoint had when it was attached.
  bool has_caught_up_with(const std::string& endpoint) const;
  /// True while a server lacks something that another server has shown.
  bool lags() const;
  /// True if a server has lost records of its storage, and no peer has replaced them yet.
  bool is_damaged() const;
  /// Lets such a server continue with what is left.
  void accept_damage(instant now);
  /// @}

  /// @name Files, whose bytes the caller keeps. A `node` does that.
  /// @{
  /// A message about a file.
  using file_message = std::variant<next_fragment, fragment>;
  /// Passes these messages on. Without a function, the engine answers that it has no file.
  void on_files(std::function<void(replica_id from, file_message)> take);
  /// Sends such a message to a peer. Does nothing if it takes no fragments, or is no peer and no member.
  void send(replica_id to, const file_message& body);
  /// @}

  /// What the nodes publish about themselves at the moment.
  presence_table& presences();

  /// A hash of all objects. Equal states have equal hashes. Nothing while an object is incomplete, unopened,
  /// in use or waiting for a flush.
  std::optional<std::uint64_t> hash() const;
  /// Entries that expire before this time are left out of the hash. It rises in steps. Hashes can be compared
  /// if the nodes left out the same.
  deadline hash_from() const;
  /// No entry with a later deadline, in milliseconds since the Unix epoch, has ended on this node.
  std::uint64_t expired_until() const;
  /// The version vector of this node.
  const version_vector& versions() const;
  /// The objects on this node.
  const object_table& objects() const;
  /// The log of recent batches.
  const batch_log& log() const;
  /// The objects that the program has written to. Only for hearsay itself.
  const own_writes& written() const;
  /// The peers that this node knows.
  const peer_table& peers() const;
  /// Statistics since the construction.
  const counters& stats() const;
  /// Throws `storage_error` if an update is neither saved nor sent: because `flush` could not encode it, or
  /// because it came after `close`.
  void require_sent() const;
  /// True if the storage has confirmed all batches of this node, so that peers may see them.
  bool published() const;
  /// True while batches of this node, or answers to peers, wait until the storage confirms writes.
  bool awaits_storage() const;
  /// False while the storage fails, or an update cannot be encoded.
  bool can_save() const;
  /// True while updates wait for a flush, or batches of this node for the storage.
  bool pending() const;
  /// True while this node compares its objects with those of a peer.
  bool transferring() const;
  /// Whether this node has the data of its cluster, and has chosen its writer id; see `node::catch_up`.
  bool caught_up() const;
  /// The same for the data of its first peer, which may be a new node, too.
  bool has_joined() const;
  /// True if this node has all that its sources offer, but cannot catch up before missing seeds answer, or
  /// before a slow clock is corrected.
  bool cannot_catch_up() const;

 private:
  // Runs an update, and again under a new id if the numbers of this one are used up.
  void with_id(const auto& update, instant now) {
    require_writer();
    try {
      update();
    } catch (const exhausted_error&) {
      renew_identity(now);
      update();
    }
  }

  gossip::options options_;
  identity identity_;  // not behind the pointer, since each update reads it
  const std::unique_ptr<engine_parts> parts_;
};

}  // namespace hearsay::gossip
