// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/set_aside.hpp>
#include <hearsay/gossip/detail/ledger/ttl_timer.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/object.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// All objects of a node, by name and type. This includes objects that the program has not opened.
///
/// A received delta is merged into its object, or set aside for it. The table never drops a delta that it has
/// accepted, because the node may have confirmed it. At a limit it refuses new deltas, and notes them in the
/// `gaps`. Their object is then *incomplete* until a peer has repaired it. It stays usable.
class object_table {
 public:
  /// An object and what is known about it.
  struct entry {
    std::shared_ptr<object>
        state{};                 ///< the object, null until the program or `options::make_object` opens it
    set_aside_deltas waiting{};  ///< the deltas that are set aside
    instant since{0};            ///< when the name was erased
    bool used = false;           ///< true if the program has opened the object
    /// If the object contains only writes of this node: a time before all of them, in milliseconds. Else 0.
    std::uint64_t own_since = 0;
    std::size_t compacted = 0;  ///< what the last snapshot has left of `waiting`, without later batches
    std::uint64_t opened =
        0;                   ///< when the program opened the object, by the wall clock in milliseconds; or 0
    bool announced = false;  ///< true if this node has sent the name of the type to its peers
    std::vector<expiry_note> ended{};  ///< from the storage, until the program opens the object
    bytes ages{};                     ///< likewise; see `sweeper::saved`
    std::size_t wasted = 0;           ///< see `object_state::swept`
    std::uint64_t generation = 0;     ///< of an erased name: see `authors::unused`
    bool merging = false;             ///< true while the object has parts that it has not merged yet
  };
  /// The objects in order.
  using map = std::map<object_key, entry>;

  /// How the table calls its owner.
  struct hooks {
    /// Schedules the flush of an object.
    std::function<void(const std::shared_ptr<object>& of, instant now)> touched{};
    /// Called for an object that an erasure ends, with the new era. Returns the updates of this node that
    /// outlive it, if there are any. Must not change the table.
    std::function<std::optional<own_updates>(const object_key& key, const entry& of, std::uint64_t era)>
        outliving{};
    /// Reports that an object has got these batches, which it lacked.
    std::function<void(const causal_context& batches)> repaired{};
  };

  /// Creates an empty table. `versions` is the version vector of the node.
  object_table(const options& limits, const version_vector& versions, counters& stats, event_list& events,
               hooks owner)
      : limits_(limits), versions_(versions), stats_(stats), events_(events), owner_(std::move(owner)) {}

  /// Returns the object with the name and type of `fresh`. If the program has none open, this is `fresh`,
  /// after it has merged the deltas that were set aside for it. Throws `std::invalid_argument` if the name is
  /// empty or too long, or if the object is open with another type of mutex. Throws `std::length_error` if
  /// the program has `max_objects` open objects.
  std::shared_ptr<object> open(std::shared_ptr<object> fresh, clock& time, instant now);

  /// Adds an unopened object from the storage, before anything else happens.
  void restore(const object_key& key, entry known, const std::string& type_name, instant now);
  /// Opens the objects whose types `options::make_object` knows, now and whenever one appears.
  void open_known_types(clock& time, instant now);
  /// Prepares an object for a write of this node without its type. Throws `std::length_error` like `open`.
  void prepare_import(const object_key& key, clock& time, instant now);
  /// Sets `entry::own_since` of an object from the storage.
  void restore_own_since(const object_key& key, std::uint64_t time);

  /// All objects, and the names of erased ones.
  const map& all() const { return objects_; }
  /// The objects that have content, in the order of their names. The program may not have opened them.
  /// O(objects).
  std::vector<object_info> list() const;
  /// The open objects. Unlike `all()`, the result stays valid if a listener erases one of them.
  std::vector<std::shared_ptr<object>> opened() const;
  /// The object with this key, or null.
  const entry* find(const object_key& key) const;

  /// The era of the objects with this name; see `object_key`.
  std::uint64_t era(const std::string& name) const;
  /// Erases all objects with this name. Returns the key that makes other nodes do the same. Objects that the
  /// program still holds continue without content.
  object_key erase(const std::string& name, clock& time, instant now);
  /// True if the object `key` has not been erased. If its era is later than the one known here, the objects
  /// with this name are erased first. `by` is the peer that sent the key.
  bool enter_era(const object_key& key, replica_id by, instant now);
  /// The number of objects.
  std::size_t size() const { return objects_.size() - erased_.size(); }

  /// The name of an object's type on the first call, then an empty string. Peers need the name only once.
  std::string announce(const object_key& key);
  /// Makes `announce` return the names of all types again.
  void announce_again();

  /// Where a delta comes from.
  enum class source : std::uint8_t {
    peer,     ///< a batch of another node
    log,      ///< such a batch, after the delta was refused
    storage,  ///< a batch that an earlier process has accepted; no limit applies
    own,      ///< a batch of this node; no limit applies
    copy,     ///< a peer's copy, after which this node will claim more batches
    check,    ///< any other copy; stamps in the future are left out, since the node has or gets their batches
  };
  /// What became of a delta.
  struct taken {
    bool news = false;                   ///< the object has changed, or the delta was set aside
    bool busy = false;                   ///< the program uses the object, and the caller keeps the copy
    std::optional<gap_cause> refused{};  ///< why the delta is neither merged nor set aside
  };
  /// The only way into an object: merges a delta, sets it aside, or refuses it. `batch` is the origin and the
  /// sequence of its batch, which a refusal adds to the `gaps`, or (0, 0) for a copy. A `snapshot` of an
  /// unopened object replaces the deltas that it contains.
  taken take(const object_key& key, delta_parts& parts, dot batch, source from, clock& time, instant now,
             const snapshot_source* snapshot = nullptr);
  /// The same after following the era and the name of the type in a batch.
  taken apply(whole_delta delta, dot batch, source from, clock& time, instant now);
  /// Decodes the new parts of a delta whose train is still arriving, if its object is open.
  void prepare(whole_delta& delta, clock& time, instant now);
  /// Continues unfinished merges, and tries again to merge the deltas whose retry time has come.
  void retry(clock& time, instant now);
  /// When `retry` must be called next.
  instant next_retry() const { return retry_at_; }
  /// Accepts stamps up to this one from now on, even if they are in the future.
  void accept(timestamp stamp) { accepted_ = std::max(accepted_, stamp); }
  /// The latest of these stamps.
  timestamp accepted() const { return accepted_; }
  /// Removes and returns the origins whose deltas were set aside because their stamps are too far ahead, and
  /// by how many milliseconds.
  std::map<replica_id, std::uint64_t> take_clock_leads() { return std::exchange(clock_leads_, {}); }

  /// Removes the tombstones of an open object that are due. Returns true if a checkpoint has to save their
  /// ages.
  bool sweep(const std::shared_ptr<object>& state, object_state& locked, const cutoffs& expired, instant now);
  /// The objects whose entries have deadlines.
  ttl_timer& ttls() { return ttls_; }
  /// The same, to read when something ends.
  const ttl_timer& ttls() const { return ttls_; }
  /// Rises when an object has changed although the version vector has not: after a part of an object, or a
  /// delta that was set aside.
  std::uint64_t strays() const { return strays_; }
  /// Notes such a change of an object. A peer that is reading it has to begin again.
  void strayed(const object_key& key) { last_strays_[stray_group(key.name)] = ++strays_; }
  /// The same for all objects.
  void strayed() { last_strays_.fill(++strays_); }
  /// Notes that this process has the id of the one that saved the objects. `start` is the time now.
  void continue_writer(timestamp start);
  /// See `chunk::calm`.
  std::uint64_t calm_since(std::uint64_t strays) const;
  /// True if a delta waits because its stamps are too far in the future. O(such deltas).
  bool waits_for_time() const;
  /// The first batch of each origin of which a delta waits because the program uses its object.
  std::map<replica_id, std::uint64_t> waiting_for_program() const;
  /// True if such a delta waits for this object.
  bool waits_for_program(const object_key& key) const;

  /// The batches that a peer lacks after it has copied this object from here; see `gaps::encode`.
  causal_context missing(const object_key& key) const;
  /// What the objects lack.
  gossip::gaps& gaps() { return gaps_; }
  const gossip::gaps& gaps() const { return gaps_; }
  /// Adds an object of which a peer has told. Returns the key of its gap, which is `gaps::unlisted` if there
  /// is no room.
  object_key list(const object_key& key, clock& time, instant now);
  /// All batches that the version vector covers.
  causal_context all_batches() const { return version_vector::batches(versions_.entries()); }
  /// The gaps of the incomplete objects.
  const std::map<object_key, gap>& incomplete() const { return gaps_.all(); }

  /// Forgets an origin. If objects lack batches of it, these are lost, and the event `updates_lost` reports
  /// it.
  void forget(replica_id origin, instant now);

  /// A hash of all objects and their states. See `object_state::hash`. Returns nothing while an object is
  /// unopened, in use or waiting for a flush. A delta that waits for its time is left out. O(writers, and the
  /// states that changed since the last call).
  std::optional<std::uint64_t> hash(const cutoffs& expired) const;

  /// Does a part of the work for `hash`, which then takes a moment. Returns `changed` if an object is in use.
  object_state::progress prepare_hash(const cutoffs& expired) const;

  /// Notes the name of the type with this tag.
  void name_type(std::uint32_t tag, std::string name) {
    if (!name.empty()) types_.try_emplace(tag, std::move(name));
  }
  /// The name of the type with this tag. Empty if it is unknown.
  std::string type_name(std::uint32_t tag) const;
  /// Notes that the program has changed an object. Other changes are noted by this class.
  void changed(const object_key& key) {
    if (limits_.storage) changed_.insert(key);
  }
  /// The objects that have changed since the last call, and those that are gone. Empty without a storage.
  std::set<object_key> take_changed() { return std::exchange(changed_, {}); }
  /// The memory of all deltas that are set aside.
  std::size_t set_aside_bytes() const { return set_aside_bytes_; }
  /// How much of it unopened objects can fill. The rest is for the objects that the program uses.
  std::size_t unopened_limit() const { return limits_.set_aside_bytes - limits_.set_aside_bytes / 8; }
  /// The objects with such deltas, by their memory.
  const std::set<std::pair<std::size_t, object_key>>& by_size() const { return by_size_; }
  /// The latest `set_aside_delta::number`.
  std::uint64_t last_set_aside() const { return last_set_aside_; }
  /// See `set_aside_deltas::set_holder`.
  void set_holder(const object_key& key, replica_id peer, std::uint64_t number);

 private:
  struct refusal {
    obstacle reason;
    std::string text{};
    instant retry = instant::max();
    std::optional<std::vector<bytes>> rest{};  // what has to wait, if something was merged
  };
  struct circumstances {   // of a merge
    replica_id writer{};   // the node warns this writer of stamps in the future
    bool stray = false;    // the delta is in no batch
    bool kept = false;     // see `set_aside_delta::merged_before`
    bool at_once = false;  // the merge must be finished afterwards
  };

  bool can_hash() const;
  /// Makes room for one more object by forgetting the oldest erased name. False if there is no room.
  bool make_room();
  void report_forgotten(const std::string& name);
  void begin_era(const object_key& key, bool by_peer, instant now);
  void release_erased();
  std::uint64_t unused_generation(const std::string& name) const;
  map::iterator make(const object_key& key, instant now);
  map::iterator make_for_program(const object_key& key, clock& time, instant now);
  void attach(map::iterator at, std::shared_ptr<object> fresh, clock& time, instant now);
  void open_if_known(map::iterator which, clock& time, instant now);
  map::iterator remove(map::iterator which);
  /// Merges a delta, or returns why it has to wait.
  [[nodiscard]] std::optional<refusal> merge_or_refuse(map::iterator to, delta_parts& delta, clock& time,
                                                       instant now, const circumstances& how);
  /// Removes from a delta what has to wait for its time, and lets the clock witness the rest.
  std::optional<refusal> check_stamps(const object& type, delta_parts& delta, clock& time, instant now,
                                      const circumstances& how);
  /// Continues the merge of an object, and carries out its orders. False if the program uses the object.
  bool resume(const object_key& key, std::size_t budget, clock& time, instant now);
  void after_merge(const std::shared_ptr<object>& state, const object_state& locked,
                   object_state::merged result, instant now);
  std::size_t merge_budget() const;
  void retry_waiting(map::iterator of, clock& time, instant now);
  void retry_at(const object_key& key, instant when);
  // These return false if there is no room.
  bool postpone(const object_key& key, set_aside_delta delta, refusal why, instant now, bool limited = false);
  bool keep_copy(map::iterator to, delta_parts parts, instant now);
  bool keep_snapshot(map::iterator to, delta_parts parts, const snapshot_source& from, instant now);
  void set_aside(map::iterator to, set_aside_delta delta, const std::string& text, instant now);
  std::vector<set_aside_delta> take_waiting(map::iterator of);
  void report_conflict(const std::string& name);

  const options& limits_;
  const version_vector& versions_;
  counters& stats_;
  event_list& events_;
  hooks owner_;
  gossip::gaps gaps_{events_, [this](const object_key& key, const causal_context& closed) {
                       changed(key);
                       if (!closed.empty()) owner_.repaired(closed);
                     }};
  ttl_timer ttls_{stats_, events_};

  map objects_;
  std::map<std::uint32_t, std::string> types_;
  std::set<object_key> conflicts_;  // already reported
  std::set<object_key> changed_;

  std::set<std::pair<instant, object_key>> erased_;  // when, and the name; the keys have type 0
  std::deque<object_key> held_;                      // erased while the program held them

  std::set<std::pair<std::size_t, object_key>> by_size_;  // the objects with deltas set aside
  std::size_t set_aside_bytes_ = 0;
  std::map<object_key, instant> retries_;  // when to try the deltas of an object again
  instant retry_at_ = instant::max();      // the earliest of them
  std::map<replica_id, std::uint64_t> clock_leads_;
  timestamp accepted_;  // the latest stamp that was merged although it was in the future
  std::uint64_t strays_ = 0;
  std::array<std::uint64_t, 64> last_strays_{};  // by `stray_group`
  bool news_ = false;                            // set when an object has changed, or a delta was set aside
  std::uint64_t last_set_aside_ = 0;
  bool opens_known_ = false;  // see `open_known_types`
  bool continued_ = false;    // see `continue_writer`

  bool forgot_erased_ = false;  // reported already
};

}  // namespace hearsay::gossip
