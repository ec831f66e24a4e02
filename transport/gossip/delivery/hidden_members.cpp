// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/hidden_members.hpp"

#include <algorithm>

#include <hearsay/wire/codec.hpp>

#include "transport/membership/votes.hpp"

namespace hearsay::gossip {

std::vector<replica_id> hidden_members::find(const set_aside_deltas& waiting,
                                             const membership::members& listed, instant since,
                                             const wire::limits& limits) {
  std::vector<const set_aside_delta*> counting;
  std::uint64_t last = 0;
  for (const set_aside_delta& each : waiting.all()) {
    if (each.reason != obstacle::future || each.since < since) continue;
    counting.push_back(&each);
    last = std::max(last, each.number);
  }
  if (const std::pair now{counting.size(), last}; std::exchange(read_, now) != now) {
    announced_ = {};
    for (const set_aside_delta* const each : counting) {
      for (const bytes& part : each->parts.encoded) try {
          announced_.merge(wire::decode<membership::members>(part, limits));
        } catch (const decode_error&) {  // the merge meets the same error in its time, and reports it
        }
    }
  }
  std::vector<replica_id> found;
  if (announced_.all().empty()) return found;
  const auto names = listed.by_name();
  for (const auto& [name, latest] : announced_.by_name()) {
    const auto& [who, member] = *latest;
    // Without a name, the delta is only news about a member, and not its announcement.
    if (name.empty() || names.contains(name)) continue;
    if (member.status != membership::status::left && membership::has_vote(member)) found.push_back(who);
  }
  return found;
}

}  // namespace hearsay::gossip
