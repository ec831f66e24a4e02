// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <utility>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/erased_names.hpp"
#include "transport/gossip/ledger/merger.hpp"
#include "transport/gossip/ledger/opening.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/postponed_deltas.hpp"
#include "transport/gossip/ledger/stamp_check.hpp"
#include "transport/gossip/ledger/ttl_timer.hpp"
#include "transport/gossip/ledger/unbatched_changes.hpp"

namespace hearsay::gossip {

/// Adds entries to the table of objects, and gives them their state when the program or
/// `options::make_object` opens them.
///
/// > The program gets an object only after the object has merged the deltas that were set aside for it, as
/// > far as it can.
class opener {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const gossip::origins& origins;
    object_table& objects;
    gossip::gaps& gaps;
    unbatched_changes& unbatched;
    ttl_timer& ttls;
    stamp_check& stamps;
    postponed_deltas& postponed;
    gossip::merger& merger;
    unused_objects& unused;
    const erased_names& erased;
  };

  explicit opener(const needs& with) : with_(with) {}

  /// Returns the object with the name and type of `steps.object()`. If the program has none open, it is this
  /// one, after it has merged the deltas that were set aside for it. Null while `steps` has work to do.
  /// Throws `std::invalid_argument` if the name is empty or too long, or if the object is open with another
  /// type of mutex. Throws `std::length_error` if the program has `max_objects` open objects.
  std::shared_ptr<object> open(opening& steps, instant now);
  /// Prepares an object for a write of this node without its type. Throws `std::length_error` like `open`.
  void prepare_import(const object_key& key, instant now);
  /// Adds an object of which a peer has told. Returns the key of its gap, which is `gaps::unlisted` if there
  /// is no room.
  object_key list(const object_key& key, instant now);
  /// Opens the objects whose types `options::make_object` knows, now and whenever one appears.
  void open_known_types(instant now);
  /// The same for one object.
  void open_if_known(object_table::row* which, instant now);
  /// The objects that have been opened since the last call, and need a comparison; see `old_maps`.
  std::set<object_key> take_old_maps() { return std::exchange(old_maps_, {}); }
  bool has_old_maps() const { return !old_maps_.empty(); }
  /// Notes a batch from the storage. Its deltas cause no repairs.
  void note_stored(dot batch) { stored_.insert(batch); }

 private:
  bool may_repair(const set_aside_delta& delta) const;
  object_table::row* make_for_program(const object_key& key, instant now);
  void prepare(const object_table::row& at, object& fresh, instant now);
  void attach(object_table::row* at, opening& steps, instant now);

  const needs with_;
  bool opens_known_ = false;       // see `open_known_types`
  std::uint64_t attached_ = 0;     // objects that have got a state
  std::set<object_key> old_maps_;  // see `take_old_maps`
  causal_context stored_;          // see `note_stored`; it grows only while the storage is loaded
};

}  // namespace hearsay::gossip
