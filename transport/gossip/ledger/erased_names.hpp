// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <list>
#include <set>
#include <string>
#include <utility>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/late_erasures.hpp"
#include "transport/gossip/ledger/postponed_deltas.hpp"
#include "transport/gossip/ledger/surviving_writes.hpp"
#include "transport/gossip/ledger/unused_objects.hpp"

namespace hearsay::gossip {

/// Erases objects, and remembers the erased names up to `options::max_erased_names`. An erasure begins a new
/// *era* of the name, so late updates cannot reach the new object.
///
/// > All objects with the same name are in the same era, and the era of a remembered name never falls.
class erased_names {
 public:
  struct needs {
    const gossip::options& options;
    event_list& events;
    const gossip::identity& identity;
    const gossip::origins& origins;
    object_table& objects;
    flush_queue& flushes;
    own_writes& written;
    surviving_writes& survivors;
    postponed_deltas& postponed;
    unused_objects& unused;
    const gossip::discards& discards;
    late_erasures& late;
  };

  /// A node remembers this much of what the latest erasures have seen.
  static constexpr std::size_t most_detailed_bytes = 1 << 20;

  explicit erased_names(const needs& with) : with_(with) {}

  /// Erases all objects with this name. Returns the delta that makes other nodes do the same. Objects that
  /// the program still holds continue empty, or with the `content` of a restore, which the caller has to
  /// merge. The new era is above `after`.
  object_delta erase(const std::string& name, instant now, std::span<whole_delta> content = {},
                     std::uint64_t after = 0);
  /// Completes and encodes an erasure of this node.
  bytes describe(erasure made) const;
  /// True if the object `key` has not been erased. If its era is later than the one known here, the objects
  /// with this name are erased first. `by` is the peer that sent the key, and `told` its encoded `erasure`.
  bool enter_era(const object_key& key, replica_id by, instant now, const bytes& told = {},
                 std::span<whole_delta> content = {});
  /// Notes an erased name from the storage.
  void restore(const object_key& key, bytes told, instant now);
  /// See `authors::unused`.
  std::uint64_t unused_generation(const std::string& name) const;

 private:
  bool make_room();
  void report_forgotten(const std::string& name);
  void begin_era(const object_key& key, const std::optional<erasure>& by_peer, std::span<whole_delta> content,
                 instant now);
  void remember(const object_key& key, bytes encoded);
  void keep_early(const object_key& key, const gap& lacks, const erasure& cause, instant now);
  void release_erased();
  void remove(object_table::row* which);

  const needs with_;
  std::set<std::pair<instant, object_key>> erased_;         // when, and the name; the keys have type 0
  std::list<object_key> held_;                              // erased while the program held them
  std::list<std::pair<object_key, std::size_t>> detailed_;  // the names with `erasure::seen`, and its size
  std::size_t detailed_bytes_ = 0;
  bool forgot_erased_ = false;  // reported already
};

}  // namespace hearsay::gossip
