// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/lost_members.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::gossip {

std::vector<lost_peer> lost_members::unlisted() const {
  const auto all = list_.by_name();
  std::vector<lost_peer> found;
  for (const lost_peer& each : contacts_.all_lost()) {
    if (!each.name.empty() && !all.contains(each.name)) found.push_back(each);
  }
  return found;
}

const lost_peer* lost_members::find(const std::string& name) const {
  const auto found = std::ranges::find(contacts_.all_lost(), name, &lost_peer::name);
  return found != contacts_.all_lost().end() ? &*found : nullptr;
}

void lost_members::inherit(std::vector<lost_peer> members) {
  const auto named = list_.by_name();
  std::erase_if(members, [&](const lost_peer& each) {
    // The peer may have yet to hear that the member is back, was replaced, or was forgotten by the operator.
    const auto refutes = [&](const auto& entry) {
      const membership::member& listed = entry.second->second;
      return listed.status != membership::status::dead &&
             (listed.profile.name == each.name || listed.profile.endpoint == each.endpoint);
    };
    return each.name.empty() || !membership::profile{each.name, each.endpoint, {}, {}}.fault().empty() ||
           std::ranges::any_of(named, refutes);
  });
  contacts_.add(std::move(members));
}

// Only a member that has left leaves the list before its time. If it stayed a lost contact, the last member
// could never leave.
void lost_members::drop_departed(bool pruned, timestamp recently) {
  if (contacts_.all_lost().empty()) return;
  const auto all = list_.by_name();
  const bool early = list_.horizon().milliseconds() > recently.milliseconds();
  contacts_.forget([&](const lost_peer& each) {
    const auto found = all.find(each.name);
    return found != all.end() ? found->second->second.status == membership::status::left
                              : pruned && early && each.since > recently.milliseconds();
  });
}

}  // namespace hearsay::gossip
