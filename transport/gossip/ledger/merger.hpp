// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <memory>
#include <optional>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/postponed_deltas.hpp"
#include "transport/gossip/ledger/recorder.hpp"
#include "transport/gossip/ledger/stamp_check.hpp"
#include "transport/gossip/ledger/ttl_timer.hpp"
#include "transport/gossip/ledger/unbatched_changes.hpp"

namespace hearsay::gossip {

/// Merges deltas into open objects, in steps, and tries those again that were set aside. It keeps no state.
///
/// > It never waits for the lock of an object, so a long read of the program delays no other object.
class merger {
 public:
  struct needs {
    const gossip::options& options;
    counters& stats;
    event_list& events;
    const gossip::identity& identity;
    const gossip::origins& origins;
    object_table& objects;
    gossip::gaps& gaps;
    unbatched_changes& unbatched;
    ttl_timer& ttls;
    std::optional<gossip::recorder>& recorder;
    flush_queue& flushes;
    stamp_check& stamps;
    postponed_deltas& postponed;
  };

  explicit merger(const needs& with) : with_(with) {}

  /// The circumstances of a merge.
  struct circumstances {
    replica_id writer{};         ///< the node warns this writer of stamps in the future
    bool unbatched = false;      ///< see `unbatched_changes`
    bool merged_before = false;  ///< see `set_aside_delta`
    bool at_once = false;        ///< the merge must be finished afterwards
    bool repairs = true;         ///< false keeps the object from answering with a repair
    bool is_copy = false;        ///< the delta is a peer's copy of the object
    bool from_peer = false;      ///< the delta has just arrived from a peer
    bool overrules = false;      ///< a reader takes even its dead entries
  };
  /// The result of a merge.
  struct outcome {
    std::optional<refusal> waits{};  ///< why the delta, or a part of it, has to wait
    bool changed = false;            ///< see `object_state::merged`
  };

  /// Merges a delta, or returns why it has to wait.
  [[nodiscard]] outcome merge(object_table::row* to, delta_parts& delta, instant now,
                              const circumstances& how);
  /// The same for a delta that was set aside. Only the earlier deltas that still wait may be in the table.
  [[nodiscard]] std::optional<refusal> merge_waiting(object_table::row* to, set_aside_delta& delta,
                                                     instant now, const circumstances& how);
  /// Decodes the new parts of a delta whose train is still arriving, if its object is open.
  void prepare(whole_delta& delta, instant now);
  /// Continues unfinished merges, and tries again to merge the deltas whose retry time has come.
  void retry(instant now);
  /// The rule for a merge; see `circumstances::overrules`.
  object_state::dead_entry_rule rule_for_dead_entries(bool overrules = false) const;
  /// Does what the result of `object_state::merge` calls for.
  void after_merge(const std::shared_ptr<object>& state, const object_state& locked,
                   object_state::merged result, instant now);

 private:
  /// Continues the merge of an object, and carries out its orders. False if the program uses the object.
  bool resume(const object_key& key, std::size_t budget, instant now);
  std::size_t merge_budget() const;
  causal_context settle_late_puts(const decoded_parts& parts, object_state& state, bool is_copy);
  void retry_waiting(object_table::row* of, instant now);

  const needs with_;
};

}  // namespace hearsay::gossip
