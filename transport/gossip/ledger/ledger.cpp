// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/ledger.hpp"

#include <chrono>
#include <cstdint>
#include <memory>
#include <utility>

namespace hearsay::gossip {

ledger::ledger(const gossip::options& settings, gossip::identity& node, counters& counts, event_list& reports)
    : options(settings),
      stats(counts),
      events(reports),
      identity(node),
      origins({options, identity, log, trains},
              [this](const version_vector::entry& last, instant now) { folds.on_unfolded(last, now); }),
      objects(options, versions, events, [this](const causal_context& repaired) {
        if (!recorder) return;
        // The disk gets these batches only with the next checkpoint.
        repaired.for_each_interval(
            [this](replica_id origin, interval some) { recorder->skipped(origin, some.lo - 1); });
      }) {
  identity.time().limit_lead(static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(options.max_clock_lead).count()));
  if (options.storage) recorder.emplace(options, *options.storage, objects);
}

std::shared_ptr<object> ledger::open(opening& steps, instant now) {
  std::shared_ptr<object> state = opener.open(steps, now);
  if (state != steps.object()) return state;
  copied.repair_from_log(state->key(), now);
  // A process that runs for seconds must remove tombstones, too.
  if (const object::turn locked = state->try_turn()) retention.sweep(state, *locked, now);
  return state;
}

}  // namespace hearsay::gossip
