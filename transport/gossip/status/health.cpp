// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "transport/gossip/peers/own_keeper.hpp"
#include "transport/gossip/status/report.hpp"

namespace hearsay::gossip {

std::vector<diagnosis> health_of(const reported_parts& node, const membership::members& members,
                                 instant now) {
  using subject = problem::subject;
  static constexpr duration long_lock =
      std::chrono::seconds(2);  // a shorter one is an ordinary read or update
  std::vector<diagnosis> all;
  const auto tell = [&](problem_kind kind, subject about, std::string name, std::string text) {
    all.push_back({{about, std::move(name), std::move(text)}, kind});
  };
  for (const auto& [key, lacks] : node.ledger.gaps.all())
    tell(problem_kind::object_incomplete, subject::object, key.name, std::string(to_string(lacks.cause)));
  for (const auto& [key, entry] : node.ledger.objects.all()) {
    if (!entry.state) continue;  // the program does not use it
    if (entry.wasted != 0 && node.options.keep_removals == duration{0}) {
      tell(problem_kind::tombstones, subject::object, key.name,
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
      tell(problem_kind::updates_set_aside, subject::object, key.name,
           fmt::format("{} updates are set aside, the first one because {}",
                       std::ranges::count(waiting, false, &set_aside_delta::is_receipt),
                       to_string(first->reason)));
    }
  }
  for (const auto& [endpoint, remote] : node.peers.all()) {
    if (remote.demoted_until > now)
      tell(problem_kind::unreadable_peer, subject::peer, endpoint, "it has sent a frame that cannot be read");
  }
  const auto silent = node.seeds.silent();
  for (const auto& [seed, why] : silent)
    tell(problem_kind::seed_silent, subject::peer, seed, "this seed does not answer: " + why);
  // The process of a shared folder has the report of its keeper.
  if (const peer* const seed = node.catching_up.doubting_seed();
      seed != nullptr && silent.empty() && !is_own_keeper(node.options, seed))
    tell(problem_kind::seed_silent, subject::peer, seed->endpoint,
         "this seed has not found its cluster, because seeds of its own do not answer. Look at its status");
  for (const auto& [who, member] : members.all()) {
    if (!member.here()) continue;
    if (member.status == membership::status::suspect)
      tell(problem_kind::member_silent, subject::member, member.profile.name, "it does not answer");
    if (node.group->detector().refused(members, who))
      tell(problem_kind::member_refused, subject::member, member.profile.name,
           "its name or address belongs to an older member");
  }
  for (const auto& [key, reason] : node.ledger.own.unsent())
    tell(problem_kind::update_unsent, subject::object, key.name,
         "an update can be neither saved nor sent: " + reason);
  if (!node.ledger.durability.failure().empty())
    tell(problem_kind::cannot_save, subject::storage, {},
         "updates cannot be saved: " + node.ledger.durability.failure());
  if (const std::int64_t ms = node.identity.time().ignored_jump(); ms != 0)
    tell(problem_kind::own_clock, subject::clock, {},
         fmt::format("a jump of the wall clock by {} ms is ignored for now", ms));
  if (node.clocks.is_behind(now))
    tell(problem_kind::own_clock, subject::clock, {},
         "it is behind those of other nodes, so their updates have to wait");
  if (node.clocks.is_ahead(now))
    tell(problem_kind::own_clock, subject::clock, {},
         "peers set updates of this node aside because its clock is ahead");
  for (problem& each : node.limits.problems())
    all.push_back({std::move(each), problem_kind::table_nearly_full});
  return all;
}

}  // namespace hearsay::gossip
