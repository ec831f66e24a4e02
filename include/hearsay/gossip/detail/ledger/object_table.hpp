// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/set_aside.hpp>
#include <hearsay/gossip/detail/ledger/usage_record.hpp>
#include <hearsay/gossip/detail/object/untyped_object.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// When an object was written, by the wall clock in milliseconds; see `late_erasures`. *Offline* writes are
/// those that this node has made before it caught up.
struct write_times {
  std::uint64_t until = 0;          ///< no write is later, except offline ones
  std::uint64_t offline_until = 0;  ///< no offline write is later
  /// The start of the first process that has made offline writes long after its start, or 0.
  std::uint64_t offline_since = 0;

  bool operator==(const write_times&) const = default;
  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(until, offline_until, offline_since);
  }
};

/// Owns all objects of a node, by name and type, with the deltas that are set aside for them and their
/// `gaps`. This includes objects that the program has not opened, and erased names.
///
/// > `set_aside_bytes` and `by_size` count all deltas that are set aside. An object counts as changed for the
/// > next checkpoint after `make`, `remove`, and any change of its gap.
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
    std::vector<expiry_note> expired{};  ///< from the storage, until the program opens the object
    bytes ages{};                        ///< likewise; see `sweeper::saved`
    std::size_t wasted = 0;              ///< see `object_state::swept`
    std::uint64_t generation = 0;        ///< of an erased name: see `authors::unused`
    bytes erasure{};                     ///< of an erased name: the encoded `gossip::erasure`, if it is known
    bool merging = false;                ///< true while the object has parts that it has not merged yet
    usage_record usage{};                ///< for the status
    write_times times{};                 ///< only with a storage

    /// Destroys the object unless somebody else has it. Returns true if there is none afterwards. A look at
    /// the count of references would not do, because another thread can make one from a weak pointer.
    bool give_up_state() {
      const std::weak_ptr<object> before = std::exchange(state, nullptr);
      state = before.lock();
      return !state;
    }
  };
  /// The objects in order.
  using map = std::map<object_key, entry>;
  /// An object with its key.
  using row = map::value_type;

  /// Creates an empty table. `versions` is the version vector of the node. `repaired` is called with the
  /// batches that an object lacked, and has got.
  object_table(const options& limits, const version_vector& versions, event_list& events,
               std::function<void(const causal_context&)> repaired);

  /// All objects, and the names of erased ones.
  const map& all() const { return objects_; }
  /// The objects that have content, in the order of their names. The program may not have opened them.
  /// O(objects).
  std::vector<object_info> list() const;
  /// The open objects. Unlike `all()`, the result stays valid if a listener erases one of them.
  std::vector<std::shared_ptr<object>> opened() const;
  /// The object with this key, or null.
  const entry* find(const object_key& key) const;
  /// The same, to change it.
  row* locate(const object_key& key);
  /// The object with this key, which must exist.
  entry& at(const object_key& key) { return objects_.at(key); }
  const entry& at(const object_key& key) const { return objects_.at(key); }
  /// The first object with this name, or null.
  row* first_named(const std::string& name);
  /// The era of the objects with this name; see `object_key`.
  std::uint64_t era(const std::string& name) const;
  /// The number of objects.
  std::size_t size() const { return objects_.size() - erased_names_; }

  /// Rises with each new object, and with each erasure.
  std::uint64_t additions() const { return additions_; }
  /// The number of erased names.
  std::size_t erased_names() const { return erased_names_; }

  /// Adds a new object. It may be one of those for which there was no room, so it inherits their gap.
  row* make(const object_key& key, instant now);
  /// Adds an entry as it is: an erased name, or an object from the storage. It must have no deltas. If the
  /// key exists, its entry stays.
  row* insert(const object_key& key, entry known);
  /// Removes an entry without deltas.
  void remove(row* which);

  /// Adds a delta to `entry::waiting`. Returns false if the same bytes are there already.
  bool add_waiting(row* to, set_aside_delta delta);
  /// Removes and returns all of these deltas.
  std::vector<set_aside_delta> take_waiting(row* of);
  /// The memory of all deltas that are set aside.
  std::size_t set_aside_bytes() const { return set_aside_bytes_; }
  /// The objects with such deltas, by their memory.
  const std::set<std::pair<std::size_t, object_key>>& by_size() const { return by_size_; }
  /// True if a delta waits because its stamps are too far in the future. O(deltas that are set aside).
  bool waits_for_time() const;

  /// What the objects lack.
  gossip::gaps& gaps() { return gaps_; }
  const gossip::gaps& gaps() const { return gaps_; }
  /// The gaps of the incomplete objects.
  const std::map<object_key, gap>& incomplete() const { return gaps_.all(); }
  /// True if an object has merged all batches in the version vector.
  bool is_current(const object_key& key) const;

  /// The batches that a peer lacks after it has copied this object from here; see `gaps::encode`.
  /// The copy includes the deltas up to the `set_aside_delta::number` that is `given`.
  causal_context missing(const object_key& key, std::uint64_t given = 0) const;

  /// Notes the name of the type with this tag.
  void name_type(std::uint32_t tag, std::string name) {
    if (!name.empty()) types_.try_emplace(tag, std::move(name));
  }
  /// The name of the type with this tag. Empty if it is unknown.
  std::string type_name(std::uint32_t tag) const;
  /// Reports it once if the program uses this name with another type than a peer does.
  void report_conflict(const std::string& name);

  /// Notes that an object has changed.
  void changed(const object_key& key) {
    if (limits_.storage) changed_.insert(key);
  }
  /// The objects that have changed since the last call, and those that are gone. Empty without a storage.
  std::set<object_key> take_changed() { return std::exchange(changed_, {}); }

  /// Notes a delta for the status; see `usage_record::add`.
  void note_delta(row& of, std::size_t size, bool update, instant now) {
    of.second.usage.add(size, update, now);
    delta_bytes_ += size;
    count_later(of);
  }
  /// The sum of all these sizes.
  std::uint64_t delta_bytes() const { return delta_bytes_; }
  /// Adds an object to the next result of `take_uncounted`.
  void count_later(row& which) {
    if (!std::exchange(which.second.usage.uncounted, true)) uncounted_.try_emplace(which.first);
  }
  /// Whether there are such objects.
  bool has_uncounted() const { return !uncounted_.empty(); }
  /// Removes and returns them. An object that was removed with entries has its last record.
  std::map<object_key, std::optional<usage_record>> take_uncounted();

 private:
  const options& limits_;
  const version_vector& versions_;
  event_list& events_;
  gossip::gaps gaps_;
  map objects_;
  std::size_t erased_names_ = 0;  // the keys with type 0
  std::uint64_t additions_ = 0;
  std::uint64_t delta_bytes_ = 0;
  std::map<std::uint32_t, std::string> types_;
  std::set<object_key> conflicts_;  // already reported
  std::set<object_key> changed_;
  std::map<object_key, std::optional<usage_record>> uncounted_;
  std::set<std::pair<std::size_t, object_key>> by_size_;  // the objects with deltas set aside
  std::size_t set_aside_bytes_ = 0;
};

}  // namespace hearsay::gossip
