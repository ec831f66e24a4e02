// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/recorder.hpp"
#include "transport/gossip/ledger/ticket_pool.hpp"
#include "transport/gossip/ledger/ttl_timer.hpp"
#include "transport/gossip/ledger/unbatched_changes.hpp"

namespace hearsay::gossip {

/// Removes what time has made useless: entries whose TTL is over, tombstones, and gaps that nobody can fill.
/// It owns the key for the hashes of states.
///
/// > Each node does this at its own time, so hashes leave out what any node may have removed.
/// > docs/internals/absence.md says why this is safe.
class retention {
 public:
  struct needs {
    const gossip::options& options;
    event_list& events;
    const gossip::identity& identity;
    gossip::origins& origins;
    object_table& objects;
    gossip::gaps& gaps;
    std::optional<gossip::recorder>& recorder;
    unbatched_changes& unbatched;
    ttl_timer& ttls;
    flush_queue& flushes;
    ticket_pool& tickets;
  };

  explicit retention(const needs& with) : with_(with), key_(std::as_bytes(std::span(with.options.cluster))) {}

  /// What this node may remove from its objects, and leaves out of their hashes. `wall` is the time in
  /// milliseconds.
  cutoffs expired(std::uint64_t wall) const;
  /// The same for hashes that other nodes compare by their own clocks. These also leave out the entries that
  /// will expire soon, since some clocks are ahead.
  cutoffs expired() const;

  /// Removes the entries whose deadline has passed.
  void expire_entries(instant now) { with_.ttls.expire(with_.identity.wall(), now); }
  /// If the clock has gone back, lets peers send the entries again that have expired too early. Calls
  /// `new_id()` before, because the objects forget events, and this node would use their dots again.
  void undo_expiries(const std::function<void()>& new_id, instant now);
  /// True from the moment at which the clock goes back until peers have sent these entries, or cannot.
  bool misses_entries() const;
  /// Sweeps all open objects, and confirms their expiries. `agreed` is a time that most clocks have passed.
  void sweep_all(std::uint64_t agreed, instant now);
  /// True if the last of these calls had such a time, and the clock of this node was not ahead of it.
  bool is_clock_confirmed() const { return is_clock_confirmed_; }
  /// Removes the tombstones of an open object that are due.
  void sweep(const std::shared_ptr<object>& state, object_state& locked, instant now);
  /// Ends the gaps that have lacked batches of `gone` origins for the time `age`. For an open object, the
  /// event `updates_lost` reports that.
  void end_gaps(const writer_test& gone, duration age, instant now);

 private:
  const needs with_;
  summary_key key_;
  bool is_clock_confirmed_ = false;
};

}  // namespace hearsay::gossip
