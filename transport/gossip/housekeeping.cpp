// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/housekeeping.hpp"

#include <chrono>

namespace hearsay::gossip {
namespace {

constexpr duration sweep_pause = std::chrono::minutes(1);  // without members, which have `fold_interval`

}  // namespace

void housekeeping::tick(instant now) {
  if (next_ > now) return;
  next_ = now + (with_.options.members ? with_.options.members->fold_interval : sweep_pause);
  with_.holders.forget([this](replica_id who) {
    const membership::member* const member = with_.group ? with_.group->known().find(who) : nullptr;
    return with_.peers.find(who) == nullptr && (member == nullptr || !member->here());
  });
  if (with_.comparison.active()) return;
  // Only audits detect that a node lacks batches of a folded origin. Members whose clocks are ahead look as
  // if they were forgotten, as long as what they have said of themselves waits.
  // A node that is cut off may have the only copy of some batches. Peers can confirm them only by their
  // origins.
  const bool cut_off = with_.peers.known() == 0 && expects_peers() &&
                       with_.versions.entries().size() < with_.options.max_origins / 2;
  if (with_.group && with_.options.audit_interval > duration{0} && !cut_off &&
      !with_.objects.waits_for_time())
    with_.retention.fold(with_.group->known().horizon(), now);
  with_.retention.sweep_all(with_.peers.agreed_time(with_.identity.wall(), now), now);
}

void housekeeping::stored(instant now) {
  const bool unpublished = !with_.own.published();
  with_.durability.publish(now);
  with_.durability.report_failure();
  if (unpublished && with_.own.published()) with_.delivery.wake();
  if (!with_.comparison.active()) with_.durability.checkpoint(expects_peers(), now);
}

bool housekeeping::expects_peers() const {
  return with_.peers.known() != 0 || !with_.seeds.empty() || !with_.contacts.all_lost().empty();
}

}  // namespace hearsay::gossip
