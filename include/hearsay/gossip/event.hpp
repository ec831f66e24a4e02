// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/gossip/object_key.hpp>

namespace hearsay::gossip {

/// The kinds of events.
enum class event_kind : std::uint8_t {
  /// A new peer said hello, or a new process at a known endpoint did.
  peer_joined,
  /// A peer sent updates of an object that the program has not opened.
  unopened_object,
  /// `object` is open here as one type and elsewhere as another. `text` names both.
  type_conflict,
  /// A frame, or a batch in it, could not be read. Rounds leave out the sender of such a frame for a while.
  refused,
  /// An update of `object` was set aside because its stamps are far in the future.
  future_stamp,
  /// An update of `object` was set aside because it cannot be decoded or merged here.
  unreadable,
  /// `object` lacks updates that were dropped because of a size limit, or entries that a wrong clock has
  /// ended.
  /// This node requests them from its peers.
  incomplete,
  /// `object` has all updates again.
  repaired,
  /// Certain updates of `object` are lost. No remaining node has them, or an erasure has discarded them.
  updates_lost,
  /// Another node erased the objects with this name.
  erased,
  /// An object, an origin or a peer was rejected because a limit is reached. Or the node begins to forget
  /// which objects were erased.
  no_room,
  /// Most peers set this node's updates aside because their stamps are far ahead of the peers' clocks.
  stamps_refused,
  /// An update stays on this node because it exceeds the wire limits or cannot be encoded.
  too_large,
  /// Another process writes or has written under this node's id, so this node has taken a new id.
  id_in_use,
  /// A listener threw an exception. `text` is its message.
  listener_failed,
  /// Two live replicas use the same id. An update of one of them was not merged, or only in part.
  id_collision,
  /// A frame from a cluster with another name arrived. Reported at most once a minute, and only with
  /// `options::members`.
  other_cluster,
  /// A seed has not answered several hellos, or its name cannot be resolved. `text` says what this node has
  /// tried and what to check. It keeps trying.
  seed_silent,
  /// Another node refuses the key of this node. Reported at most once a minute. `text` names the endpoint.
  key_refused,
  /// Two members use the same key. One of them may run on a copy of the other's disk.
  key_shared,
  /// Updates cannot be written to this node's storage. `text` says why. The node continues, and tries again.
  storage_failed,
  /// Writing to the storage works again, and everything was written.
  storage_recovered,
  /// Some records of this node's storage are damaged. `text` says how many. Peers send what is missing.
  storage_damaged,
  /// This node, or one that is back, was away for longer than `keep_removals` has promised. Counts under
  /// erased keys can be lost, text that was typed within erased text can move, and a late put can undo an
  /// erase. Never reported without that option.
  storage_old,
  /// A member joined or came back. In this event and those below, `object` is the name of the member.
  member_joined,
  /// A member did not answer a probe and is suspected to be dead.
  member_suspected,
  /// A suspected member is alive.
  member_cleared,
  /// A member changed its tags or its endpoint.
  member_changed,
  /// A member is believed to be dead.
  member_died,
  /// A member left the cluster on its own.
  member_left,
  /// The name or address of a member, or of this node, belongs to an older member. See `text`.
  member_refused,
  /// A frame of a wire version that this node does not speak arrived. Reported at most once a minute. `text`
  /// names both versions.
  other_version,
  /// The clock of this node was ahead, and is right again. `text` says when other nodes see what was written
  /// meanwhile. Also: the client of a space has taken the time of its server.
  clock_corrected,
  /// The clock of this node is behind those of most machines, so it sets their updates aside. With a
  /// single peer, nobody knows which of the two clocks is wrong.
  clock_behind,
  /// An update of `object` on this node exceeds `options::update_bytes`, so other nodes can see parts of it.
  update_split,
  /// This node has merged a part of an update, or of a peer's copy of `object`, without the rest. `text` says
  /// why. The object can show half an update until the rest arrives.
  partial_copy,
  /// A table is three quarters full, and will refuse data at its limit. `text` names the option.
  nearly_full,

  /// A server has admitted this client. `text` names it.
  server_joined,
  /// The connection to a server has ended, or cannot be made. `text` says why. The client keeps trying.
  server_lost,
  /// The server refuses the token of this client, or its updates. `text` says why. The updates stay here,
  /// and arrive once the server takes them.
  server_refuses,
  /// The space was deleted on the server. This client has erased its copy, and connects no more.
  space_deleted,
  /// An erasure or a restore of `object` has arrived late, and has removed much newer writes. `text` names
  /// the file in the `data_dir` that has them, or says why the node could not write it.
  rolled_back,
  object_heard [[deprecated("it is called unopened_object")]] = unopened_object,  ///< an earlier name
  identity_taken [[deprecated("it is called id_in_use")]] = id_in_use,            ///< an earlier name
};

/// Why an event has happened, where a program may have to act on the difference.
enum class event_cause : std::uint8_t {
  none,          ///< the kind of the event says everything
  write_failed,  ///< of `storage_failed`: a write has failed, for example because the disk is full
  slow_storage,  ///< of `storage_failed`: a write takes too long, but may still succeed
};

/// An event for the program or its log.
struct event {
  event_kind kind;     ///< the kind of event
  replica_id peer;     ///< the peer or member concerned, if there is one
  std::string object;  ///< the name of the object or member, if there is one
  std::string text;    ///< a description, or the endpoint or type that the event is about
  /// Why the event has happened. Programs test this field, since the words in `text` can change.
  event_cause cause = event_cause::none;
  /// The seed that an event of the kind `seed_silent` is about.
  std::string seed{};
};

/// A current problem. See `engine::health`.
struct problem {
  /// The kinds of things that can have a problem.
  enum class subject : std::uint8_t {
    object,  ///< an object
    peer,    ///< a peer
    member,  ///< a member of the cluster
    clock,   ///< this node's clock
    storage  ///< this node's storage
  };

  subject about;     ///< what has the problem
  std::string name;  ///< the name of the object or member, or the endpoint of the peer
  std::string text;  ///< a description

  /// Compares all fields.
  bool operator==(const problem&) const = default;
};

/// An object of the cluster, as one node knows it.
struct object_info {
  std::string name;  ///< of the object
  std::string type;  ///< such as `or_set<string>`; empty if no peer has sent the name of the type yet

  /// Whether both describe the same object.
  bool operator==(const object_info&) const = default;
};

/// Collects events until the program takes them.
class event_list {
 public:
  /// The number of events that are kept. Later ones are dropped.
  static constexpr std::size_t capacity = 1024;

  /// Adds an event.
  void add(event_kind kind, replica_id peer, std::string object, std::string text) {
    add({kind, peer, std::move(object), std::move(text)});
  }
  /// Adds an event with further fields.
  void add(event happened) {
    if (events_.size() < capacity) events_.push_back(std::move(happened));
  }
  /// Removes and returns all events.
  std::vector<event> take() { return std::exchange(events_, {}); }

 private:
  std::vector<event> events_;
};

/// Statistics of an engine since its construction.
struct counters {
  std::array<std::uint64_t, kinds> frames_in{};   ///< frames received, by `gossip::kind`
  std::array<std::uint64_t, kinds> frames_out{};  ///< frames sent, by `gossip::kind`
  std::array<std::uint64_t, kinds> bytes_in{};    ///< bytes of the frames received
  std::array<std::uint64_t, kinds> bytes_out{};   ///< bytes of the frames sent

  std::uint64_t payload_in = 0;      ///< bytes of batches and chunks received, with duplicates
  std::uint64_t payload_out = 0;     ///< bytes of batches and chunks sent
  std::uint64_t flushed = 0;         ///< batches made by this node
  std::uint64_t flushed_bytes = 0;   ///< bytes of these batches
  std::uint64_t merged = 0;          ///< batches of other nodes that were processed
  std::uint64_t repeated = 0;        ///< batches received again
  std::uint64_t gaps = 0;            ///< batches ignored because an earlier one is missing
  std::uint64_t set_aside = 0;       ///< deltas that could not be merged at once
  std::uint64_t dropped = 0;         ///< deltas dropped for lack of room; their objects are incomplete
  std::uint64_t no_room = 0;         ///< batches refused because of `options::max_origins`
  std::uint64_t rounds = 0;          ///< digests sent
  std::uint64_t equal_digests = 0;   ///< digests received whose version vector equals this node's
  std::uint64_t full_vectors = 0;    ///< digests answered with the whole version vector
  std::uint64_t unequal_states = 0;  ///< digests with an equal version vector but different states
  std::uint64_t offers = 0;          ///< peers told to compare their objects
  std::uint64_t transfers = 0;       ///< comparisons of all objects that have ended
  std::uint64_t collisions = 0;      ///< deltas not fully merged because two replicas use one id
  std::uint64_t refused = 0;         ///< frames that failed a check
  /// Frames ignored because the sender never said hello, or because they are about members and this node has
  /// none.
  std::uint64_t unknown_sender = 0;
  std::uint64_t dropped_frames = 0;   ///< outgoing frames dropped because the outbox was full
  std::uint64_t unknown_kinds = 0;    ///< frames ignored because only later versions know their kind
  std::uint64_t partial_answers = 0;  ///< times that an answer had no room for all batches of an origin
  std::uint64_t trains = 0;           ///< updates of this node that took several batches
  std::uint64_t changes = 0;          ///< times that a merge or a deadline has changed an object
  std::uint64_t folds = 0;            ///< times that one entry has replaced others in the version vector
  std::uint64_t tickets_used = 0;     ///< 1 if this process has continued the writer of another one
};

}  // namespace hearsay::gossip
