// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/health.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

namespace hearsay::gossip {

std::vector<problem> health_of(const engine_parts& node, const membership::members& members, instant now) {
  using subject = problem::subject;
  static constexpr duration long_lock =
      std::chrono::seconds(2);  // a shorter one is an ordinary read or update
  std::vector<problem> all;
  const auto tell = [&](subject about, std::string name, std::string text) {
    all.push_back({about, std::move(name), std::move(text)});
  };
  for (const auto& [key, lacks] : node.ledger.gaps.all())
    tell(subject::object, key.name, std::string(to_string(lacks.cause)));
  for (const auto& [key, entry] : node.ledger.objects.all()) {
    if (!entry.state) continue;  // the program does not use it
    if (entry.wasted != 0 && node.options.keep_removals == duration{0}) {
      tell(subject::object, key.name,
           fmt::format("its tombstones take {} MiB, more than its live data. They stay for nodes that are "
                       "away. Set the "
                       "option keep_removals to the longest absence, or copy the data to a new object",
                       entry.wasted >> 20));
    }
    const auto stuck = [now](const set_aside_delta& each) {
      return each.reason != obstacle::busy || now - each.since >= long_lock;
    };
    const auto& waiting = entry.waiting.all();
    if (const auto first = std::ranges::find_if(waiting, stuck); first != waiting.end()) {
      tell(subject::object, key.name,
           fmt::format("{} updates are set aside, the first one because {}", waiting.size(),
                       to_string(first->reason)));
    }
  }
  for (const auto& [endpoint, remote] : node.peers.all()) {
    if (remote.demoted_until > now) tell(subject::peer, endpoint, "it has sent a frame that cannot be read");
  }
  for (const auto& [seed, why] : node.seeds.silent())
    tell(subject::peer, seed, "this seed does not answer: " + why);
  for (const auto& [who, member] : members.all()) {
    if (!member.here()) continue;
    if (member.status == membership::status::suspect)
      tell(subject::member, member.profile.name, "it does not answer");
    if (node.group->detector().refused(members, who))
      tell(subject::member, member.profile.name, "its name or address belongs to an older member");
  }
  for (const auto& [key, reason] : node.ledger.own.unsent())
    tell(subject::object, key.name, "an update can be neither saved nor sent: " + reason);
  if (!node.ledger.durability.failure().empty())
    tell(subject::storage, {}, "updates cannot be saved: " + node.ledger.durability.failure());
  if (const std::int64_t ms = node.identity.time().ignored_jump(); ms != 0)
    tell(subject::clock, {}, fmt::format("a jump of the wall clock by {} ms is ignored for now", ms));
  if (node.clocks.is_behind(now))
    tell(subject::clock, {}, "it is behind those of other nodes, so their updates have to wait");
  if (node.clocks.is_ahead(now))
    tell(subject::clock, {}, "peers set updates of this node aside because its clock is ahead");
  std::ranges::move(node.limits.problems(), std::back_inserter(all));
  return all;
}

}  // namespace hearsay::gossip
