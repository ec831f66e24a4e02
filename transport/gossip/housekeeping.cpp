// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/housekeeping.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration sweep_pause = std::chrono::minutes(1);  // without members, which have `fold_interval`

}  // namespace

instant housekeeping::next() const {
  const bool many_members = with_.group && with_.group->known().all().size() > pruning::least_ended;
  if (with_.policy.is_crowded() && with_.versions.hash() != looked_at_)
    return std::min(next_, looked_ + look_pause() / 16);
  return with_.policy.is_large() || many_members ? std::min(next_, looked_ + look_pause()) : next_;
}

// Nodes have different pauses, and longer ones in a large cluster, so that two rarely fold at once.
duration housekeeping::look_pause() const {
  const auto crowd = static_cast<std::int64_t>(1 + with_.peers.known() / 16);
  return with_.options.round_max / 512 * static_cast<std::int64_t>(256 + with_.identity.id().value % 509) *
         crowd;
}

void housekeeping::tick(instant now) {
  if (next() > now) return;
  // A node that is cut off does not know whether an older node takes part, and its writes may have to outlive
  // an erasure. A short-lived peer may have come and gone since the last look.
  const bool visited = std::exchange(merged_, with_.stats.merged) != with_.stats.merged;
  const bool alone = !expects_peers();
  const bool in_touch = (with_.peers.known() != 0 || visited) && with_.joining.done();
  if (!with_.comparison.active() && (alone || in_touch || with_.policy.is_crowded()))
    with_.policy.fold_due(alone, now);
  if (with_.group && (alone || in_touch) && !with_.spread.is_held(now)) with_.group->prune(alone, now);
  looked_ = now;
  looked_at_ = with_.versions.hash();
  if (next_ <= now) sweep(now);
}

void housekeeping::sweep(instant now) {
  next_ = now + (with_.options.members ? with_.options.members->fold_interval : sweep_pause);
  with_.holders.forget([this](replica_id who) {
    const membership::member* const member = with_.group ? with_.group->known().find(who) : nullptr;
    return with_.peers.find(who) == nullptr && (member == nullptr || !member->here());
  });
  with_.spread.forget_old(now);
  if (with_.comparison.active()) return;
  // Members whose clocks are ahead look as if they were forgotten, as long as what they have said of
  // themselves waits. A node that is cut off may have the only copy of some batches.
  const bool cut_off = with_.peers.known() == 0 && expects_peers();
  if (with_.group && !cut_off && !with_.objects.waits_for_time()) {
    with_.holders.note_forgotten(forgotten_);
    const auto is_gone = [this](replica_id origin) {
      return origin != with_.identity.id() && forgotten_(origin);
    };
    with_.retention.end_gaps(is_gone, with_.options.members->forget_after / 4 * 3, now);
  }
  const std::uint64_t time = confirmed_time(now);
  with_.retention.sweep_all(time, now);
  if (time == 0 && with_.holders.expired_until() != 0) ask_for_clocks();
}

// Clocks travel in audits, and nobody audits a leaf. It would hide its ended entries from comparisons for
// ever, so a peer that lacks their dots would compare again after each audit.
void housekeeping::ask_for_clocks() {
  std::size_t left = 8;
  for (const auto& [endpoint, each] : with_.peers.all()) {
    if (!with_.peers.is_machine(each)) continue;
    with_.out.ask_status(endpoint, with_.identity.wall());
    if (--left == 0) return;
  }
}

// If jobs could confirm the time, one machine with a fast clock would end the entries of the whole cluster.
std::uint64_t housekeeping::confirmed_time(instant now) const {
  const std::uint64_t wall = with_.identity.wall();
  if (with_.peers.time_of_machines(wall, now) != 0) return with_.peers.agreed_time(wall, now);
  // No other machine can ever confirm the time of the only one, or get the entries that it has ended.
  const bool is_only = with_.peers.machines() <= 1 && with_.peers.known() != 0 && !expects_machines();
  return is_only ? with_.peers.trusted_time(wall, now) : 0;
}

bool housekeeping::expects_machines() const {
  if (role_rules(with_.options).has_only_attached_peers) return true;  // a server can get a partner
  const voter_count listed = with_.group ? with_.group->voters() : voter_count();
  return !with_.seeds.silent().empty() || !with_.contacts.all_lost().empty() ||
         listed.voters + listed.paused.size() > 1;
}

void housekeeping::stored(instant now) {
  const std::uint64_t before = std::exchange(confirmed_, with_.durability.confirmed());
  with_.durability.publish(now);
  with_.durability.report_failure();
  if (confirmed_ != before) with_.delivery.wake();
  if (!with_.comparison.active()) with_.durability.checkpoint(expects_peers(), now);
}

bool housekeeping::expects_peers() const {
  return with_.peers.known() != 0 || !with_.seeds.empty() || !with_.contacts.all_lost().empty();
}

}  // namespace hearsay::gossip
