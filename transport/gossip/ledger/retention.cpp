// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/retention.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <vector>

namespace hearsay::gossip {
namespace {

constexpr std::uint64_t deadline_step = 16'000;  // ms; a hash in steps takes less

}  // namespace

cutoffs retention::expired(std::uint64_t wall) const {
  return {.tombstones_before = tombstones_before(wall, with_.options.keep_removals),
          .deadlines_before = deadline::from_milliseconds(wall / deadline_step * deadline_step),
          .key = &key_,
          .keep = with_.options.keep_removals,
          .wall = wall,
          .writer = with_.identity.writer().id()};
}

cutoffs retention::expired() const {
  const std::uint64_t wall = with_.identity.wall();
  cutoffs result = expired(wall);
  const std::uint64_t step = cutoff_step(with_.options.keep_removals);
  result.deadlines_before = deadline::from_milliseconds((wall / step + 2) * step);
  return result;
}

void retention::undo_expiries(const std::function<void()>& new_id, instant now) {
  const std::uint64_t wall = with_.identity.wall();
  if (!with_.ttls.after(wall)) return;
  bool busy = false;
  for (const auto& [key, each] : with_.objects.all()) {
    if (!each.state || !each.state->has_ttls()) continue;
    const object::turn locked = each.state->try_turn();
    busy |= !locked;
    if (!locked || locked->expired_until() <= wall + wall_clock::tolerance) continue;
    new_id();
    locked->undo_expiries(wall);
    with_.unbatched.add(key);
    with_.gaps.doubt(key, with_.origins.all_batches(), gap_cause::expired_early, now);
    if (with_.recorder) with_.recorder->copied();
  }
  if (!busy) with_.ttls.none_after(wall);
}

bool retention::misses_entries() const {
  return with_.ttls.after(with_.identity.wall()) ||
         std::ranges::any_of(with_.gaps.all(),
                             [](const auto& each) { return each.second.doubt.has_value(); });
}

void retention::sweep_all(std::uint64_t agreed, instant now) {
  const auto lead = static_cast<std::uint64_t>(with_.options.max_clock_lead / std::chrono::milliseconds(1));
  is_clock_confirmed_ = agreed != 0 && agreed + lead >= with_.identity.wall();
  // The parts of a checkpoint lack the entries in the notes, so it has to save these notes, too.
  const bool saving = with_.recorder && with_.recorder->running();
  for (const std::shared_ptr<object>& each : with_.objects.opened()) {
    const object::turn locked = each->try_turn();
    if (!locked) continue;  // nothing of this is urgent
    if (!saving) locked->confirm_expiries(agreed);
    sweep(each, *locked, now);
  }
}

void retention::sweep(const std::shared_ptr<object>& state, object_state& locked, instant now) {
  cutoffs limits = expired();
  // An object that lacks updates may lack later counts under the id of a ticket.
  const auto tickets =
      with_.objects.is_current(state->key()) ? with_.tickets.ready() : std::vector<replica_id>();
  limits.tickets = tickets;
  limits.may_write = !with_.identity.reads_only();
  const object_state::swept result = locked.sweep(limits, now);
  if (result.updated) {
    with_.flushes.touched(state, now);
    with_.tickets.on_sweep();
  }
  const auto at = with_.objects.locate(state->key());
  if (at == nullptr) return;  // a listener has erased the object
  at->second.wasted = result.wasted;
  if (!result.aged) return;
  // A checkpoint has to save the ages of the tombstones.
  with_.objects.changed(at->first);
  if (with_.recorder) with_.recorder->copied();
}

void retention::end_gaps(const writer_test& gone, duration age, instant now) {
  std::vector<std::pair<object_key, replica_id>> lost;
  for (const auto& lacks : with_.gaps.all()) {
    if (now - lacks.second.since < age) continue;
    lacks.second.batches.for_each_replica([&](replica_id origin) {
      if (gone(origin)) lost.emplace_back(lacks.first, origin);
    });
  }
  for (const auto& [key, origin] : lost) {
    if (const object_table::entry* const slot = with_.objects.find(key); slot != nullptr && slot->state) {
      with_.events.add(event_kind::updates_lost, origin, key.name,
                       fmt::format("updates of node {} are lost: no remaining node has them", origin));
    } else {  // peers may have them, while this node has no room
      with_.gaps.doubt(key, with_.origins.all_batches(), with_.gaps.of(key).cause, now);
    }
    causal_context of_origin;
    of_origin.insert(origin, {1, std::numeric_limits<std::uint64_t>::max()});
    with_.gaps.close(key, of_origin);
  }
}

}  // namespace hearsay::gossip
