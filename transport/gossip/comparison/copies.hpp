// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/copy_intake.hpp"
#include "transport/gossip/ledger/direct_writes.hpp"
#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/ledger/log_reader.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/postponed_deltas.hpp"

namespace hearsay::gossip {

/// The parts of objects that a peer has sent in a `comparison`, until their objects can take them as a whole.
///
/// An object takes its parts when the last one has arrived, and this node has all batches that the peer had
/// after that. Parts and batches together are then a state that the peer really had.
///
/// > An object takes no removal before the value that replaces the removed one.
class copies {
 public:
  struct needs {
    const gossip::options& options;
    event_list& events;
    const gossip::identity& identity;
    const gossip::origins& origins;
    const object_table& objects;
    gossip::gaps& gaps;
    const log_reader& logged;
    const postponed_deltas& postponed;
    direct_writes& direct;
    copy_intake& copied;
    gossip::durability& durability;
  };

  /// After this many comparisons in a row whose parts were dropped, the objects take the parts as they are.
  static constexpr unsigned most_drops = 3;
  /// The drops also have to go on for this time. Nodes that copy from each other cause several within a
  /// moment.
  static constexpr duration drop_time = std::chrono::seconds(20);

  /// Creates an object without parts.
  explicit copies(const needs& with) : with_(with) {}

  /// Holds the erasure of a restore back until its content is here, too.
  void add_restore(const object_key& key, bytes told, replica_id from) {
    restores_[key] = {std::move(told), from};
  }
  /// True if an object is such content.
  bool is_restored(const object_key& key) const;
  /// Carries out the restores that have no content, or whose content has found no room.
  void finish_restores(instant now);
  /// Adds parts of an object. `unseen` is true if they have events that this node had not seen.
  void add(const object_key& key, std::vector<bytes> parts, bool unseen);
  /// Adds receipts of an object, which the peer has read before the parts that follow.
  void add(const object_key& key, const causal_context& receipts);
  /// Notes that the last part of an object has arrived. `snapshot` is true if the parts are the peer's state,
  /// with all batches in its first claims.
  void complete(const object_key& key, bool snapshot);
  /// Notes that the parts of a complete object have all entries of the peer. The object then loses those that
  /// the peer's receipts cover, and whose keys the peer lacks.
  void mark_whole(const object_key& key);
  /// True if a complete object waits for the peer's claims.
  bool want_claims() const { return !complete_.empty(); }
  /// The complete objects take their parts as soon as this node has the batches in `after`. `before` are the
  /// peer's claims before its first answer. See `chunk::calm` for `calm`.
  void on_claims(replica_id peer, const claims& before, const claims& after, std::uint64_t calm, instant now);
  /// Notes that this node has all batches of the peer's last claims. These stand for all earlier claims,
  /// whose entries may never arrive if the peer has folded them since.
  void on_last_batches() { has_last_batches_ = true; }

  /// Notes that this node is a reader, and the peer its server, which has the version vector with this hash.
  void let_overrule(std::uint64_t vector) { server_vector_ = vector; }
  /// True while this node has that vector, too, unless it has ever written. Its receipts might then be all
  /// that is left of an erase.
  bool overrule() const {
    return server_vector_ == with_.origins.versions().hash() && !with_.durability.has_own_writes();
  }

  /// Decodes some parts, and hands over those that have waited long enough.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const { return arrived_.empty() ? next_ : instant{0}; }
  /// True if more parts may be requested.
  bool have_room() const;
  /// True if there are no parts.
  bool empty() const { return copies_.empty(); }
  /// True if no complete object waits any more.
  bool handed_over() const { return complete_.empty() && due_.empty(); }
  /// The peer whose copy has last caused `durability::note_dead_entries`, or 0.
  replica_id source_of_old_receipts() const { return source_of_old_receipts_; }

  /// The parts with unseen events of an object, all decoded. Decodes one part in each call, and returns
  /// nothing until it is done.
  std::optional<std::span<const std::shared_ptr<any_value>>> unseen(const object_key& key);
  /// Drops the parts of an object, and all further ones.
  void refuse(const object_key& key, gap_cause why);
  /// The complete objects that have not taken their parts yet.
  std::vector<object_key> waiting() const;
  /// Why parts of this object were lost, if any were.
  std::optional<gap_cause> refused(const object_key& key) const {
    const auto found = refused_.find(key);
    return found == refused_.end() ? std::nullopt : std::optional(found->second);
  }

  /// Drops all parts after a comparison was cut off, because another peer may lack the other half of an
  /// update in them. See `most_drops`.
  void drop(instant now);
  /// Forgets everything. `finished` is true after a comparison that has reached its end.
  void clear(bool finished = false);

 private:
  struct copy {
    delta_parts parts{};        // the decoded ones are without their removals
    decoded_parts removals{};   // of the decoded parts
    causal_context receipts{};  // count only with the last part
    bool snapshot = false;      // see `complete`
    bool whole = false;         // see `mark_whole`
    causal_context missed{};    // batches whose deltas are among the parts; see `add_missed`
    bool halved = false;        // the object has taken some parts already
    std::size_t size = 0;       // of the encoded parts
    std::size_t unseen = 0;     // how many of the first parts have unseen events
  };
  struct condition {  // for handing over
    claims needed;
    snapshot_source source;
  };

  struct restore {
    bytes told;
    replica_id from;
  };

  const object* type_of(const object_key& key) const;
  void enter_era(const object_key& key, instant now);
  bool decode_next(const object_key& key);
  void add_missed(const object_key& key, const causal_context& meanwhile);
  bool hand_over(const object_key& key, const snapshot_source* whole, instant now);
  void hand_over_half(const char* why, instant now);
  std::size_t limit() const;

  const needs with_;
  std::map<object_key, copy> copies_;
  std::size_t size_ = 0;                    // of all copies
  std::list<object_key> arrived_;           // once for each part that is not decoded yet
  std::map<object_key, restore> restores_;  // by the key of the erasure
  std::set<object_key> complete_;
  std::map<object_key, std::shared_ptr<const condition>> due_;
  std::map<object_key, gap_cause> refused_;
  replica_id source_of_old_receipts_{};
  bool has_last_batches_ = false;
  std::optional<std::uint64_t> server_vector_;  // see `let_overrule`
  instant next_ = instant::max();
  unsigned drops_ = 0;
  instant first_drop_{0};
};

}  // namespace hearsay::gossip
