// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/replica.hpp>
#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/ledger/own_writes.hpp>
#include <hearsay/gossip/detail/ledger/recorder.hpp>
#include <hearsay/gossip/detail/ledger/trains.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// An origin that no replica has. Its sequence in a version vector is a horizon of the members. It means that
/// the objects contain everything from the origins that were forgotten up to this horizon.
inline constexpr replica_id folded_origins{};

/// A predicate on writers.
using writer_test = std::function<bool(replica_id)>;

/// The state of a node that must survive a restart: its replica, its objects, its version vector and its log
/// of recent batches. They have one invariant:
///
/// > Where the vector has `n` for an origin, each delta in that origin's batches 1 to n is merged into its
/// > object, or set aside for it, or that object is incomplete.
///
/// So the vector always advances, and no object waits for another one. It advances by whole trains.
class ledger {
 public:
  /// Creates the ledger of a new node. `forgotten(origin)` must be true once no member remembers that origin.
  ledger(const gossip::options& options, replica self, writer_test forgotten, counters& stats,
         event_list& events);
  ledger(const ledger&) = delete;
  ledger& operator=(const ledger&) = delete;

  /// Reads the state that an earlier process has left in `options::storage`. Its batches are relayed like
  /// those of other origins. Does nothing without a storage. If `self()` has the id of that process, pass
  /// `new_id`: the ledger continues under this id if it can, and otherwise takes a new one. Returns what
  /// `save_contacts` has saved.
  saved_contacts load(instant now, const std::function<replica_id()>& new_id = {});
  /// Saves the contacts of this node, if there is a storage.
  void save_contacts(const saved_contacts& all) {
    if (recorder_) recorder_->save(all);
  }
  /// Publishes the batches of this node that the storage has confirmed.
  void publish(instant now);
  /// Continues a checkpoint, or begins one that is due; see `recorder`. Must not be called during a transfer.
  void checkpoint(bool expects_peers, instant now);

  /// The replica of this node. Its id is the origin of the node's batches. Any thread may call this.
  replica& self() const { return *self_.load(); }
  /// The replica for the program's updates. It is `self()` until `retire`. Any thread may call this.
  replica& writer() const { return *writer_.load(); }
  /// See `engine::retire`. Later updates are written under the id `next`.
  void retire(replica_id next, replica_id heir, instant now);
  /// True if this process continues the id of an earlier one, although this open object may lack events of
  /// it.
  bool may_reuse_dots(const object_key& key) const;
  /// Continues under a new id, because another process writes under the old one. Sends all objects to the
  /// peers again. Earlier batches are relayed like those of any other origin.
  void renew(replica_id id, instant now);
  /// True if this node's stamps are in the future, because its wall clock was set back. Peers refuse them.
  bool clock_is_ahead() const { return self().time().is_future(self().time().last()); }
  /// Continues under a new id with stamps of the present.
  void correct_clock(replica_id id, instant now);
  /// Continues under a new id with the same clock.
  void rename(replica_id id, instant now) { become(replica(id, self().time().successor()), now); }

  /// See `object_table::open_known_types`.
  void open_known_types(instant now) { objects_.open_known_types(self().time(), now); }
  /// See `object_table::open`.
  std::shared_ptr<object> open(const std::shared_ptr<object>& fresh, instant now);
  /// Opens the object with this name and type.
  template <crdt T, class Mutex>
  std::shared_ptr<replicated<T, Mutex>> open(const std::string& name, instant now) {
    return std::static_pointer_cast<replicated<T, Mutex>>(
        open(std::make_shared<replicated<T, Mutex>>(name, options_.wire), now));
  }

  /// @name This node's updates
  /// @{

  /// Schedules the flush of an updated object, within `flush_delay`.
  void touched(std::shared_ptr<object> object, instant now);
  /// Erases the objects with this name on this node, and with the next flush on all others.
  void erase(const std::string& name, instant now);
  /// Merges the parts of one object from elsewhere, as if this node had made them in one update. Does nothing
  /// if this node is known to have them already, unless `even_if_known`. They belong to the current era of
  /// their name.
  void import(std::vector<object_delta> parts, instant now, bool even_if_known);
  /// The same for parts that keep their era, so they have no effect if their object was erased since.
  void take_over(std::vector<object_delta> parts, instant now, bool even_if_known = false);
  /// Puts all pending updates into batches. Those of objects with a running update stay pending.
  void flush(instant now);
  /// Locks an object, and flushes its updates. Whoever reads an object in several turns needs this: an update
  /// between two turns is then in a batch, which completes the half that the parts have. Null if the object
  /// is busy, or tied to one that is.
  [[nodiscard]] object::turn sealed_turn(const std::shared_ptr<object>& state, instant now);
  /// When `flush` must be called next. `instant::max()` if no update is pending.
  instant flush_at() const { return flush_at_; }
  /// Until this time, updates wait for more.
  instant collects_until() const { return next_flush_; }
  /// True while updates wait for a flush.
  bool pending() const { return flush_at_ != instant::max(); }
  /// Counts the calls of `touched`.
  std::uint64_t touches() const { return touches_; }
  /// True if the updates of so many calls are in batches. Under steady writes, some later ones always wait.
  bool has_flushed(std::uint64_t touches) const;
  /// The number of this node's batches that the storage has not confirmed. Peers do not see these yet.
  std::size_t unconfirmed() const { return unconfirmed_.size(); }
  /// The number of batches that this node has made under its id.
  std::uint64_t sealed() const { return sealed_; }
  /// The last batch of this node's id, and of the earlier ids under which the program has written.
  std::vector<version_vector::entry> own_batches() const;
  /// What the program has written.
  const own_writes& written() const { return written_; }
  /// True if writes may have to outlive an erasure without the log, which a restart or later writes empty.
  /// The node then has to learn their eras before it merges a batch.
  bool needs_eras(instant now);
  /// Notes that a peer has told the eras of all writes so far. `of_all` is true if it has told all eras.
  void eras_known(bool of_all);
  /// @}

  /// @name Batches of other nodes
  /// @{

  /// The result of `add`.
  enum class outcome : std::uint8_t {
    added,       ///< this node has the batch now
    known,       ///< this node had the batch already
    gap,         ///< the batch before it is missing
    no_room,     ///< its origin is new, and the version vector has `max_origins` entries; or its train has to
                 ///< wait
    unreadable,  ///< the batch cannot be decoded
  };
  /// Adds a batch that `sender` has sent. The batches of a train take effect with the last one. A batch that
  /// cannot be decoded counts as empty if its origin sent it. Another sender may have damaged it, so this
  /// node waits for a copy from elsewhere.
  outcome add(replica_id origin, std::uint64_t sequence, bytes body, replica_id sender, instant now);
  /// Drops the batches of other origins from the log. Peers that lack them then compare their objects.
  void forget_log();
  /// Continues merges, and gives up trains, when that is due.
  void retry(instant now);
  /// When `retry` must be called next.
  instant next_retry() const { return std::min(objects_.next_retry(), trains_.next()); }
  /// The sequence after which this node needs batches of `origin`: `merged`, or the end of an unfinished
  /// train.
  std::uint64_t received(replica_id origin) const;
  /// This sequence for each origin.
  std::vector<version_vector::entry> received() const;
  /// True if `received` exceeds the version vector for some origin.
  bool beyond_vector() const { return !ahead_.empty() || !trains_.all().empty(); }
  /// Whether `add` would take this batch now.
  bool is_next(dot batch) const {
    const std::uint64_t known = reached(batch.by);
    return batch.counter == received(batch.by) + 1 ||
           (batch.counter == known + 1 && known < merged(batch.by));
  }
  /// Notes that the next batch of an origin arrives in fragments, so that its train has not stalled.
  void still_arriving(replica_id origin, instant now) { trains_.still_arriving(origin, now); }
  /// See `unfinished_trains::claimed`.
  void claimed(replica_id origin, std::uint64_t sequence) { trains_.claimed(origin, sequence); }
  /// See `object_table::take_clock_leads`.
  std::map<replica_id, std::uint64_t> take_clock_leads() { return objects_.take_clock_leads(); }
  /// @}

  /// @name Objects from peers
  /// @{

  /// See `object_table::enter_era`.
  bool enter_era(const object_key& key, replica_id by, instant now);

  /// Hands a peer's copy to its object; see `object_table::take`.
  object_table::taken take_parts(const object_key& key, delta_parts& parts, instant now,
                                 const snapshot_source* snapshot = nullptr);
  /// See `object_table::name_type`.
  void name_type(std::uint32_t tag, std::string name) { objects_.name_type(tag, std::move(name)); }
  /// What the objects lack.
  gossip::gaps& gaps() { return objects_.gaps(); }
  /// See `object_table::list`.
  object_key list(const object_key& key, instant now) { return objects_.list(key, self().time(), now); }
  /// See `object_table::set_holder`.
  void set_holder(const object_key& key, replica_id peer, std::uint64_t number) {
    objects_.set_holder(key, peer, number);
  }
  /// Gives an object the batches that it lacks, as far as the log has them.
  void repair_from_log(const object_key& key, instant now);
  /// The parts of an object in these batches. Nothing if the log lacks one.
  std::optional<std::vector<bytes>> logged_parts(const object_key& key, const causal_context& batches) const;
  /// What a peer can claim after it has copied all objects from here.
  gossip::claims claims() const;
  /// Accepts batches after those in `vector`, too, since the objects in between are being copied. Peers do
  /// not learn of that before `join`, because they would take it for a claim.
  void look_ahead(std::span<const version_vector::entry> vector);
  /// Accepts only batches that follow on the version vector.
  void look_ahead_no_more();
  /// The sequence up to which the objects contain the batches of `origin`, or will, if this node looks ahead.
  std::uint64_t merged(replica_id origin) const;
  /// True if the objects contain the batches of `origin` up to this one, or never can for lack of room.
  bool contains(const version_vector::entry& batch) const;
  /// Raises the version vector to `merged`. All objects must contain these batches, or lack them according
  /// to their `gaps`.
  void join(instant now);
  /// @}

  /// @name Forgotten origins
  /// Their entries in the version vector are folded into one. docs/internals/membership.md explains why this
  /// is safe.
  /// @{

  /// The sequence up to which all batches of `origin` have been added, even if its entry was folded.
  std::uint64_t reached(replica_id origin) const;
  /// True if no member remembers `origin`, so that its entry may be folded at any time.
  bool foldable(replica_id origin) const;
  /// Folds the entries of the origins that were foldable at the last call and still are. `horizon` is the
  /// horizon of the members.
  void fold(timestamp horizon, instant now);
  /// Restores the folded entry of `origin`, because another node has more of its batches.
  void unfold(replica_id origin, instant now);
  /// @}

  /// @name Expiry
  /// docs/internals/gossip.md says what expires, and why this is safe.
  /// @{

  /// What this node may remove from its objects, and leaves out of their hashes. `wall` is the time in
  /// milliseconds.
  cutoffs expired(std::uint64_t wall) const;
  /// The same for hashes that other nodes compare by their own clocks. These also leave out the entries that
  /// will end soon, since some clocks are ahead.
  cutoffs expired() const;
  /// Removes it; see `object_state::sweep`. `agreed` is a time that most clocks have passed.
  void expire(std::uint64_t agreed, instant now);
  /// Removes the entries whose deadline has passed.
  void end(instant now) { objects_.ttls().expire(self().time().wall(), now); }
  /// If the clock has gone back, lets peers send the entries again that have ended too early. Calls
  /// `new_id()` before, because the objects forget events, and this node would use their dots again.
  void undo_expiries(const std::function<void()>& new_id, instant now);
  /// When `end` must be called next.
  instant next_end() const { return objects_.ttls().next(); }
  /// @}

  /// The sequence up to which this node will keep all batches of `origin`: on the disk, if it has one.
  std::uint64_t saved(replica_id origin);
  /// The same, whatever the objects lack.
  std::uint64_t stored(replica_id origin) {
    return recorder_ ? recorder_->saved(origin, reached(origin)) : reached(origin);
  }
  /// What writes to the storage. Null if there is none.
  const recorder* records() const { return recorder_ ? &*recorder_ : nullptr; }

  /// The objects with an update that cannot be encoded and stays on this node, and the reasons.
  std::map<object_key, std::string> unsent() const;

  /// The objects on this node.
  const object_table& objects() const { return objects_; }
  /// The version vector.
  const version_vector& versions() const { return versions_; }
  /// The log of recent batches.
  const batch_log& log() const { return log_; }
  /// The origins that changed within `window()`.
  const recent_changes& recent(instant now);
  /// How long a change counts as recent.
  duration window() const;
  /// See `object_table::prepare_hash`.
  object_state::progress prepare_hash() const { return objects_.prepare_hash(expired()); }
  /// See `object_table::hash`.
  std::optional<std::uint64_t> hash() const { return objects_.hash(expired()); }

 private:
  struct folded {  // the folded entry of an origin
    std::uint64_t sequence;
    std::uint64_t until;  // in ms since 1970, since it is saved
  };

  /// True if the version vector has an entry of `origin`, or room for it.
  bool has_room(replica_id origin) const;
  void sweep(const std::shared_ptr<object>& state, object_state& locked, instant now);
  void schedule_flush(instant now);
  /// Puts parts into a batch or a train, or into several if they exceed `update_bytes`.
  void seal(std::vector<object_delta> parts, instant now);
  /// Takes the updates of an object and of those that are tied to it. Each element of the result has to
  /// arrive as a whole. Nothing if an update of one of the objects is running. The objects that it has
  /// looked at are then added to `blocked`, so that the same flush does not look at them again.
  std::optional<std::vector<std::vector<object_delta>>> take_updates(const std::shared_ptr<object>& first,
                                                                     std::set<object_key>& blocked);
  /// Merges, saves and logs the next batches of an origin.
  void commit(train whole, instant now);
  void commit_part(train part, const char* why, instant now);
  std::vector<object_delta> load(train saved, const recorder::content& found, instant now);
  void confirm(instant now);
  void save_again();
  void become(replica fresh, instant now);
  void tell_correction(timestamp last);
  /// A batch that is in the log, or unconfirmed. Null if there is none.
  const bytes* find(dot batch) const;
  std::optional<own_updates> outliving(const object_key& key, const object_table::entry& of,
                                       std::uint64_t era);
  void repeat_writes(instant now);
  void note_write(const object_key& key, dot batch);
  void mingle();
  void repeat(const object_key& key, std::vector<bytes> deltas);
  bool repeat_offline(const object_key& key, std::uint64_t era);
  offline_writes read_offline(recorder::content& found) const;
  void restore_offline(offline_writes saved, instant now);
  void restore_gap(const object_key& key, const causal_context& lacks, instant now);
  /// Calls `take(parts, first batch)` for the delta of an object in each of these batches and trains, as far
  /// as the log has them whole, and at most `most` times. Returns the batches for which it has returned true.
  causal_context recall(const object_key& key, const causal_context& batches, std::size_t most,
                        const std::function<bool(delta_parts&, dot)>& take) const;
  void raise(replica_id origin, std::uint64_t sequence, instant now);

  const gossip::options& options_;
  summary_key key_;
  writer_test forgotten_;
  counters& stats_;
  event_list& events_;

  std::vector<std::unique_ptr<replica>> replicas_;  // updates may still use the earlier ones
  std::atomic<replica*> self_, writer_;
  replica_id continued_{};           // the id of an earlier process that this one has begun with
  std::uint64_t loaded_deltas_ = 0;  // the last `set_aside_delta::number` from the storage
  version_vector versions_;
  recent_changes recent_;
  batch_log log_;
  object_table objects_;
  unfinished_trains trains_;

  std::map<std::shared_ptr<object>, std::uint64_t> touched_;  // with the number of the call of `touched`
  std::uint64_t touches_ = 0;
  instant blocked_since_ = instant::max();  // since then, each flush has met a running update
  std::set<object_key> erased_;             // since the last flush
  std::map<object_key, std::string> unsent_;
  own_writes written_;
  // Writes that outlive an erasure, until `repeat_writes`. An open object keeps its parts itself.
  std::vector<std::vector<object_delta>> to_repeat_;
  offline_writes offline_;
  std::uint64_t repeat_touches_ = 0;  // `touches` when writes last had to be sent again
  bool knows_all_eras_ = false;
  std::uint64_t offline_since_ = 0;  // the start of this process, or 0 if it leaves no `offline_writes`
  bool mingled_ = false;             // this process has got data from a peer
  instant flush_at_ = instant::max();
  instant next_flush_ = instant::min();  // the earliest time for it

  struct unconfirmed_batch {
    dot name;
    bytes body;
    std::uint64_t write;  // see `storage::confirmed`
  };
  std::optional<recorder> recorder_;
  std::deque<unconfirmed_batch> unconfirmed_;
  std::uint64_t sealed_ = 0;

  std::map<replica_id, std::uint64_t> ahead_;  // see `look_ahead`
  std::map<replica_id, folded> folded_;
  std::vector<replica_id> foldable_;  // at the last `fold`
  timestamp horizon_;                 // at the last `fold`
};

}  // namespace hearsay::gossip
