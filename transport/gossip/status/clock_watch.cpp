// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/status/clock_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

namespace hearsay::gossip {
namespace {

constexpr duration warning_pause = std::chrono::minutes(1);  // between two reports of the same problem

}  // namespace

// Stamps from the future: either the writer's clock is wrong, or this node's.
void clock_watch::report_clock_leads(instant now) {
  for (const auto& [origin, ms] : with_.stamps.take_clock_leads()) {
    peer* const writer = with_.peers.find(origin);
    if (!writer) continue;
    if (most_disagree(ahead_, origin, now)) {
      if (behind_until_ <= now)
        with_.events.add(
            event_kind::clock_behind, origin, {},
            fmt::format("this node's clock is {} s behind those of {} peers, so their updates have to "
                        "wait: set the clock",
                        (ms + 999) / 1000, ahead_.size()));
      behind_until_ = now + 2 * warning_pause;
      if (with_.peers.known() > 1) continue;  // the writer's clock is right
    }
    if (writer->next_warning > now) continue;
    writer->next_warning = now + warning_pause;
    with_.out.send(writer->endpoint, ahead{ms});
  }
}

void clock_watch::on_ahead(const peer& from, const ahead& body, instant now) {
  if (!most_disagree(behind_, from.id, now)) return;  // the peer's clock is wrong
  if (refused_until_ <= now) {
    with_.events.add(
        event_kind::stamps_refused, from.id, {},
        fmt::format("this node's clock is more than {} ms ahead of a peer's clock, so the peer sets "
                    "updates of this node aside",
                    body.by_ms));
  }
  refused_until_ = now + 2 * warning_pause;
}

bool clock_watch::most_disagree(std::map<replica_id, instant>& peers, replica_id by, instant now) {
  std::erase_if(peers, [&](const auto& each) { return each.second <= now || !with_.peers.find(each.first); });
  peers[by] = now + 2 * warning_pause;
  const std::size_t machines = with_.peers.other_machines();
  // Among fewer than three machines, none can be outvoted.
  if (machines < 2) return 2 * peers.size() > with_.peers.known();
  const auto is_machine = [this](const auto& each) {
    const peer* const remote = with_.peers.find(each.first);
    return remote != nullptr && with_.peers.is_machine(*remote);
  };
  return 2 * static_cast<std::size_t>(std::ranges::count_if(peers, is_machine)) > machines;
}

void clock_watch::on_time(peer& from, std::uint64_t wall, instant now) {
  if (wall != 0 || from.clock == 0) from.clock_read = now;
  if (wall == 0) return;
  with_.identity.time().confirm(
      timestamp::from_milliseconds(wall));  // this node's clock may have just been set
  // Two clocks that are fast at different times must not confirm each other.
  from.clock = std::min(wall, with_.identity.wall());
}

}  // namespace hearsay::gossip
