// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/hidden_members.hpp"

#include <algorithm>

#include <hearsay/wire/codec.hpp>

#include "transport/membership/votes.hpp"

namespace hearsay::gossip {

void hidden_members::read(const set_aside_delta& delta, const wire::limits& limits) try {
  for (const bytes& part : delta.parts.encoded) {
    const auto some = wire::decode<membership::members>(part, limits);
    announced_.merge(some);
    for (const auto& [who, member] : some.all())
      all_[who].set_aside = std::max(all_[who].set_aside, delta.since);
  }
} catch (const decode_error&) {  // the merge meets the same error in its time, and reports it
}

std::vector<hidden_members::voter> hidden_members::find(const set_aside_deltas& waiting,
                                                        const membership::members& listed, peer_table& peers,
                                                        const wire::limits& limits, instant now) {
  std::vector<const set_aside_delta*> early;
  std::uint64_t last = 0;
  for (const set_aside_delta& each : waiting.all()) {
    if (each.reason != obstacle::future) continue;
    early.push_back(&each);
    last = std::max(last, each.number);
  }
  if (const std::pair present{early.size(), last}; std::exchange(read_, present) != present) {
    announced_ = {};
    for (const set_aside_delta* const each : early) read(*each, limits);
    std::erase_if(all_, [this](const auto& each) { return announced_.find(each.first) == nullptr; });
  }
  std::vector<voter> found;
  if (announced_.all().empty()) return found;
  const auto names = listed.by_name();
  for (const auto& [name, latest] : announced_.by_name()) {
    const auto& [who, member] = *latest;
    record& known = all_.at(who);
    if (const peer* const remote = peers.find(who))
      known.last_frame = std::max(known.last_frame, remote->last_heard);
    const auto other = names.find(name);
    if (other != names.end() && other->second->second.status == membership::status::alive)
      known.namesake = now;
    // The stamps cannot tell a successor from a predecessor, but the later process is heard last. By the
    // stamps, a member that restarts with a fast clock could lose its vote to its own predecessor. The price
    // is that a restarted node counts the hidden member again, until its time comes, if the successor has
    // left.
    const bool is_replaced = known.last_frame < known.namesake;
    // Without a name, the delta is only news about a member, and not its announcement.
    if (name.empty() || is_replaced) continue;
    if (member.status != membership::status::left && membership::has_vote(member))
      found.push_back(
          {who, std::string(name), member.incarnation, std::max(known.set_aside, known.last_frame)});
  }
  return found;
}

}  // namespace hearsay::gossip
