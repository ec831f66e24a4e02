// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <memory>
#include <optional>
#include <string>

#include <hearsay/gossip/object.hpp>

#include "transport/gossip/ledger/batch_intake.hpp"
#include "transport/gossip/ledger/copy_intake.hpp"
#include "transport/gossip/ledger/direct_writes.hpp"
#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/ledger/folds.hpp"
#include "transport/gossip/ledger/retention.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

/// The state of a node that must survive a restart, and the parts that work on it. Each part uses only parts
/// that stand before it, except through callbacks. Together they keep one invariant:
///
/// > Where the vector has `n` for an origin, each delta in that origin's batches 1 to n is merged into its
/// > object, or set aside for it, or that object is incomplete.
///
/// So the vector always advances, and no object waits for another one.
struct ledger {
  /// Creates the ledger of a new node. See `load` for a node with a past.
  ledger(const gossip::options& settings, gossip::identity& node, counters& counts, event_list& reports);
  ledger(const ledger&) = delete;
  ledger& operator=(const ledger&) = delete;

  /// See `opener::open`. A new object also gets what the log has for its gap, and is swept.
  std::shared_ptr<object> open(opening& steps, instant now);
  /// Opens the object with this name and type.
  template <crdt T, class Mutex>
  std::shared_ptr<replicated<T, Mutex>> open(const std::string& name, instant now) {
    const auto step = [&](opening& steps) { return open(steps, now); };
    return std::static_pointer_cast<replicated<T, Mutex>>(
        opening::run(std::make_shared<replicated<T, Mutex>>(name, options.wire), step));
  }

  const gossip::options& options;
  counters& stats;
  event_list& events;
  gossip::identity& identity;

  // What the node has.
  static constexpr std::size_t short_log = std::size_t{16} << 20;
  batch_log log{role_rules(options).has_short_log ? std::min(options.log_bytes, short_log)
                                                  : options.log_bytes};
  unfinished_trains trains;
  gossip::origins origins;
  const version_vector& versions = origins.versions();
  object_table objects;
  gossip::gaps& gaps = objects.gaps();
  std::optional<gossip::recorder> recorder;  ///< nothing without a storage
  unbatched_changes unbatched;
  gossip::folds folds{{stats, origins, versions, gaps, recorder}};
  ttl_timer ttls{stats, events};
  late_erasures late{{options, identity, objects, recorder}};

  // The way of its own updates into batches.
  flush_queue flushes{options};
  ticket_pool tickets{{origins, flushes}};
  own_writes written{{log, objects, recorder, flushes}};
  gossip::discards discards{{events, recorder, written}};
  own_batches own{{options, stats, events, identity, log, origins, versions, objects, recorder, ttls, flushes,
                   written, discards, late}};
  log_reader logged{{options, log, own}};
  surviving_writes survivors{
      {options, identity, origins, objects, flushes, written, discards, own, logged, tickets}};

  // The way of a delta into an object.
  stamp_check stamps{{options, identity}};
  postponed_deltas postponed{{options, stats, events, identity, objects}};
  gossip::merger merger{{options, stats, events, identity, origins, objects, gaps, unbatched, ttls, recorder,
                         flushes, stamps, postponed}};
  unused_objects unused{{options, objects, postponed}};
  erased_names erased{{options, events, identity, origins, objects, flushes, written, survivors, postponed,
                       unused, discards, late}};
  gossip::opener opener{{options, identity, origins, objects, gaps, unbatched, ttls, stamps, postponed,
                         merger, unused, erased}};
  delta_intake deltas{{options, stats, events, objects, gaps, unbatched, stamps, postponed, merger, unused,
                       erased, opener, late, written}};

  // The three sources of such deltas.
  direct_writes direct{{options, identity, objects, recorder, unbatched, flushes, written, discards, own,
                        survivors, erased, opener, deltas}};
  copy_intake copied{{origins, objects, gaps, recorder, unbatched, written, logged, deltas}};
  batch_intake batches{{options, stats, events, identity, trains, origins, objects, recorder, written,
                        flushes, own, postponed, merger, deltas, direct}};

  // These parts remove expired data, and save the rest.
  gossip::retention retention{
      {options, events, identity, origins, objects, gaps, recorder, unbatched, ttls, flushes, tickets}};
  gossip::durability durability{{options, events, identity, origins, versions, log, objects, gaps, recorder,
                                 written, own, stamps, copied}};
};

}  // namespace hearsay::gossip
