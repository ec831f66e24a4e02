// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/gossip/endings.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/object.hpp>
#include <hearsay/gossip/options.hpp>
#include <hearsay/gossip/set_aside.hpp>
#include <hearsay/gossip/version_vector.hpp>

namespace hearsay::gossip {

/// All objects of a node, by name and type. This includes objects that the program has not opened.
///
/// A received delta is merged into its object, or set aside for it. When the deltas that are set aside take
/// too much room, those of the object with the most bytes are dropped. That object is then *incomplete* until
/// a peer has repaired it. It stays usable, and no other object is affected.
class object_table {
 public:
  /// An object and what is known about it.
  struct entry {
    std::shared_ptr<object> state{};  ///< the object, null until the program opens it
    set_aside_deltas waiting{};       ///< the deltas that are set aside
    // An exact set lets two incomplete nodes find the batches that neither has.
    causal_context lacks{};  ///< the missing batches, as (origin, sequence)
    instant since{0};        ///< when the object became incomplete or was erased
    /// True if the deltas of this unopened object found no room. Nothing of it is kept, so it lacks all
    /// batches.
    bool lacks_all = false;
    std::uint64_t opened = 0;  ///< when the program opened the object, by the wall clock in milliseconds
    bool announced = false;    ///< true if this node has sent the name of the type to its peers
    std::vector<departure> departed{};  ///< for `object::learn`, until the program opens the object

    /// True if no batch is missing.
    bool complete() const { return lacks.empty() && !lacks_all; }
  };
  /// The objects in order.
  using map = std::map<object_key, entry>;

  /// Creates an empty table. `versions` is the version vector of the node.
  object_table(const options& limits, const version_vector& versions, counters& stats, event_list& events)
      : limits_(limits), versions_(versions), stats_(stats), events_(events) {}

  /// Returns the object with the name and type of `fresh`. If the program has none open, this is `fresh`,
  /// after it has merged the deltas that were set aside for it. Throws `std::invalid_argument` if the name is
  /// empty or too long, or if the object is open with another type of mutex. Throws `std::length_error` if
  /// the program has `max_objects` open objects.
  std::shared_ptr<object> open(std::shared_ptr<object> fresh, clock& time, instant now);
  /// Opens the object with this name and type.
  template <crdt T, class Mutex>
  std::shared_ptr<replicated<T, Mutex>> open(const std::string& name, clock& time, instant now) {
    return std::static_pointer_cast<replicated<T, Mutex>>(
        open(std::make_shared<replicated<T, Mutex>>(name, limits_.wire), time, now));
  }

  /// Adds an unopened object from the storage, before anything else happens.
  void restore(const object_key& key, entry known, const std::string& type_name, instant now);
  /// While `on`, deltas that are set aside are never dropped.
  void keep_all(bool on) { keep_all_ = on; }

  /// All objects, and the names of erased ones.
  const map& all() const { return objects_; }
  /// The objects that have content, in the order of their names. The program may not have opened them.
  /// O(objects).
  std::vector<object_info> list() const;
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
  /// Removes and returns the objects that `enter_era` has erased although this node opened them after that
  /// era had begun. What this node wrote to them still counts. The keys are those from before the erasure.
  std::vector<std::pair<object_key, std::shared_ptr<object>>> take_outlived() {
    return std::exchange(outlived_, {});
  }
  /// The number of objects.
  std::size_t size() const { return objects_.size() - erased_.size(); }

  /// The name of an object's type on the first call, then an empty string. Peers need the name only once.
  std::string announce(const object_key& key);
  /// Makes `announce` return the names of all types again.
  void announce_again();

  /// Merges a delta into its object, or sets it aside. `batch` is the origin and the sequence of its batch.
  /// Returns false if nothing has changed.
  bool apply(object_delta delta, dot batch, clock& time, instant now);
  /// Tries again to merge the deltas whose retry time has come.
  void retry(clock& time, instant now);
  /// When `retry` must be called next.
  instant next_retry() const { return retry_at_; }
  /// Accepts stamps up to this one from now on, even if they are in the future.
  void accept(timestamp stamp) { accepted_ = std::max(accepted_, stamp); }
  /// Removes and returns the origins whose deltas were set aside because their stamps are too far ahead, and
  /// by how many milliseconds.
  std::map<replica_id, std::uint64_t> take_clock_leads() { return std::exchange(clock_leads_, {}); }

  /// What became of a part of an object that a peer has sent.
  enum class taken : std::uint8_t {
    merged,    ///< it is in the state, or the object has been erased meanwhile
    unopened,  ///< the program has not opened the object
    busy,      ///< the program uses the object
    refused,   ///< it cannot be merged
  };
  /// Merges a part of an object. If `removals` is not null, it receives what `object::take_removals` returns.
  taken take_part(const object_key& key, std::span<const std::byte> part,
                  std::unique_ptr<object::decoded>* removals, clock& time, instant now);
  /// Merges removals that were taken from a part. Returns false while the program uses the object.
  bool take_removals(const object_key& key, const object::decoded& removals);
  /// Keeps a part of an object that the program has not opened. Returns false if there is no room.
  bool keep_part(const object_key& key, bytes part, instant now);
  /// The objects whose entries have deadlines.
  endings& ending() { return endings_; }
  /// The same, to read when something ends.
  const endings& ending() const { return endings_; }
  /// Rises when an object has changed although the version vector has not: after a part of an object, or a
  /// delta that was set aside.
  std::uint64_t strays() const { return strays_; }
  /// True if a delta waits because its stamps are too far in the future. O(such deltas).
  bool waits_for_time() const;
  /// The first batch of each origin of which a delta waits because the program uses its object.
  std::map<replica_id, std::uint64_t> waiting_for_program() const;

  /// The batches that a peer lacks after it has copied this object from here.
  causal_context missing(const object_key& key) const;
  /// Sets which batches an object lacks, after a peer has sent it.
  void set_lacks(const object_key& key, causal_context lacks, instant now);
  /// True if an object was ever rejected for lack of room. A new object may then lack any batch.
  bool overflowed() const { return overflowed_; }
  /// All batches that the version vector covers.
  causal_context all_batches() const { return version_vector::batches(versions_.entries()); }
  /// The open objects that are incomplete.
  const std::set<object_key>& incomplete() const { return incomplete_; }

  /// Forgets an origin. If objects lack batches of it, these are lost, and the event `updates_lost` reports
  /// it.
  void forget(replica_id origin);
  /// The sequence up to which no object lacks a batch of `origin`. O(log origins).
  std::uint64_t complete_up_to(replica_id origin) const;

  /// A hash of all objects and their states. See `object::hash`. Returns nothing while an object is unopened,
  /// incomplete, in use or waiting for a flush. A delta that waits for its time is left out. O(writers, and
  /// the states that changed since the last call).
  std::optional<std::uint64_t> hash(const expiry& expired) const;

  /// Does a part of the work for `hash`, which then takes a moment. See `object::prepare_hash`.
  object::progress prepare_hash(const expiry& expired) const;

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
  /// The same for an object with a new state. A peer that is reading it has to begin again; see `strays`.
  void replaced(const object_key& key) {
    changed(key);
    ++strays_;
  }
  /// The objects that have changed since the last call, and those that are gone. Empty without a storage.
  std::set<object_key> take_changed() { return std::exchange(changed_, {}); }
  /// The size of all deltas that are set aside.
  std::size_t set_aside_bytes() const { return set_aside_bytes_; }

 private:
  struct refusal {
    obstacle reason;
    std::string text{};
    instant retry = instant::max();
    std::uint64_t early_ms = 0;
    std::optional<bytes> rest{};  // what has to wait, if something was merged
  };
  struct circumstances {  // of a merge
    bool stray = false;   // the delta is in no batch
    bool kept = false;    // it comes from this node's storage, where any stamp counts
    std::unique_ptr<object::decoded>* removals = nullptr;  // receives what `object::take_removals` returns
  };

  bool can_hash() const;
  /// Makes room for one more object by forgetting the oldest erased name. False if there is no room.
  bool make_room();
  void begin_era(const object_key& key, instant now);
  void release_erased();
  map::iterator make(const object_key& key);
  map::iterator remove(map::iterator which);
  /// Merges a delta, or returns why it has to wait.
  [[nodiscard]] std::optional<refusal> merge_or_refuse(const map::value_type& to,
                                                       std::span<const std::byte> delta, clock& time,
                                                       instant now, const circumstances& how);
  void postpone(map::iterator to, const set_aside_delta& delta, const refusal& why, instant now);
  void set_aside(map::iterator to, set_aside_delta delta, const std::string& text, instant now);
  set_aside_deltas take_waiting(map::iterator of);
  void drop_waiting(map::iterator of, instant now);
  void dropped(dot batch);
  void note_missing(dot batch);
  void forget_missing();
  void report_conflict(const std::string& name);

  const options& limits_;
  const version_vector& versions_;
  counters& stats_;
  event_list& events_;
  endings endings_{events_};

  map objects_;
  std::map<std::uint32_t, std::string> types_;
  std::set<object_key> conflicts_;  // already reported
  std::set<object_key> changed_;

  std::set<std::pair<instant, object_key>> erased_;  // when, and the name; the keys have type 0
  std::deque<object_key> held_;                      // erased while the program held them
  std::vector<std::pair<object_key, std::shared_ptr<object>>> outlived_;

  std::set<std::pair<std::size_t, object_key>> by_size_;  // the objects with deltas set aside
  std::size_t set_aside_bytes_ = 0;
  std::map<object_key, instant> retries_;  // when to try the deltas of an object again
  instant retry_at_ = instant::max();      // the earliest of them
  std::map<replica_id, std::uint64_t> clock_leads_;
  timestamp accepted_;  // the latest stamp that was merged although it was in the future
  std::uint64_t strays_ = 0;
  bool news_ = false;  // set when an object has changed, or a delta was set aside
  bool keep_all_ = false;

  std::set<object_key> incomplete_;
  bool overflowed_ = false;
  std::map<replica_id, std::uint64_t> missing_;  // the first batch of each origin that some object lacks
};

}  // namespace hearsay::gossip
