// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/discards.hpp"
#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/late_erasures.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/recorder.hpp"
#include "transport/gossip/ledger/ttl_timer.hpp"

namespace hearsay::gossip {

/// Puts the updates of this node into numbered batches. It owns these until the storage has confirmed them.
///
/// > An update is in one batch or train, unless it exceeds `options::update_bytes` and is no restore. No peer
/// sees a batch > before the storage has it, so no restart can use its number again.
class own_batches {
 public:
  struct needs {
    const gossip::options& options;
    counters& stats;
    event_list& events;
    const gossip::identity& identity;
    const batch_log& log;
    gossip::origins& origins;
    const version_vector& versions;
    object_table& objects;
    std::optional<gossip::recorder>& recorder;
    ttl_timer& ttls;
    flush_queue& flushes;
    own_writes& written;
    gossip::discards& discards;
    late_erasures& late;
  };

  explicit own_batches(const needs& with) : with_(with) {}

  /// Puts all pending updates into batches. Those of objects with a running update stay pending.
  void flush(instant now);
  /// Locks an object, and flushes its updates. Whoever reads an object in several turns needs this: an update
  /// between two turns is then in a batch, which completes the half that the parts have. Null if the object
  /// is busy, or tied to one that is.
  [[nodiscard]] object::turn sealed_turn(const std::shared_ptr<object>& state, instant now);
  /// Puts parts into a batch or a train, or into several if they exceed `update_bytes`.
  void seal(std::vector<object_delta> parts, instant now);
  /// Makes a batch without deltas.
  void seal_empty(instant now);
  /// Publishes the batches that the storage has confirmed: they enter the log and the version vector.
  void confirm(instant now);
  /// Writes the other batches again, to a storage that has lost its records.
  void save_again();
  /// Gives the next batch the number after this one.
  void continue_after(std::uint64_t sequence) { sealed_ = sequence; }
  /// Begins the batches of a new id, which have to name the types again.
  void begin_origin();

  /// The number of batches that this node has made under its id.
  std::uint64_t sealed() const { return sealed_; }
  /// The same without the last batches of `seal_empty` that wait for the storage. No peer needs to wait for
  /// these.
  std::uint64_t needed() const;
  /// True if folds stand for all batches of this id. A new peer then never hears of the id.
  bool is_folded() const;
  /// The last batch of this node's id, and of the earlier ids under which the program has written. The folds
  /// stand for ids that have left the version vector. Without them, no peer could confirm what earlier
  /// processes have written.
  std::vector<version_vector::entry> last_batches() const;
  /// True if the storage has confirmed all batches, so that peers may see them.
  bool published() const { return unconfirmed_.empty(); }
  /// True if a batch has waited for the storage for longer than a peer would wait for it.
  bool is_stalled() const { return stalled_; }
  /// True if the last write to this object waits for such a storage. Never true for a reserved name.
  bool is_stalled(const object_key& key) const;
  /// True if batches of this origin wait for the storage.
  bool withholds(replica_id origin) const {
    return !published() && (unconfirmed_.front().name.by == origin || unconfirmed_.back().name.by == origin);
  }
  /// True if an update of this process has stayed on this node, or has travelled without its receipt.
  bool has_flaws() const { return has_split_ || !unsent_.empty(); }

  /// A batch that is in the log, or unconfirmed. Null if there is none.
  const bytes* find(dot batch) const;

  /// Notes that an update of an object stays on this node.
  void note_unsent(const object_key& key, std::string why) { unsent_.insert_or_assign(key, std::move(why)); }
  /// The objects with such an update, and the reasons.
  std::map<object_key, std::string> unsent() const;
  /// When the oldest batch was made that the storage has not confirmed, or `instant::max()`.
  instant first_unconfirmed() const {
    return unconfirmed_.empty() ? instant::max() : unconfirmed_.front().made;
  }

 private:
  struct unconfirmed_batch {
    dot name;
    bytes body;
    std::uint64_t write;  // see `storage::confirmed`
    instant made;
  };

  /// Takes the updates of an object and of those that are tied to it. Each element of the result has to
  /// arrive as a whole. Nothing if an update of one of the objects is running. The objects that it has
  /// looked at are then added to `blocked`, so that the same flush does not look at them again.
  std::optional<std::vector<std::vector<object_delta>>> take_updates(const std::shared_ptr<object>& first,
                                                                     std::set<object_key>& blocked,
                                                                     instant now);
  /// The name of an object's type on the first call, then an empty string. Peers need the name only once. It
  /// lets the event `type_conflict` name both types.
  std::string announce(const object_key& key);
  void store(dot first, std::vector<bytes> bodies, instant now);

  const needs with_;
  std::uint64_t sealed_ = 0;
  dot last_empty_{};
  std::uint64_t before_empty_ = 0;  // the last batch with deltas before it
  bool stalled_ = false;
  bool has_split_ = false;
  std::list<unconfirmed_batch> unconfirmed_;
  std::map<object_key, std::string> unsent_;
  std::map<object_key, bool> by_program_;   // during a flush; false if hearsay has made all deltas by itself
  instant blocked_since_ = instant::max();  // since then, each flush has met a running update
};

}  // namespace hearsay::gossip
