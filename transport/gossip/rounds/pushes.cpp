// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/pushes.hpp"

#include <cassert>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

instant pushes::next() const {
  const bool idle = with_.peers.one_way().empty() || done_ == with_.versions.hash();
  return idle ? instant::max() : earliest_;
}

void pushes::tick(instant now) {
  if (next() > now) return;
  const std::uint64_t hash = with_.versions.hash();
  const auto& all = with_.peers.one_way();
  std::size_t sent = 0;
  // Continues after the last one, so that all get their turn while changes keep coming.
  auto next = all.upper_bound(last_);
  for (std::size_t left = all.size(); left > 0; --left, ++next) {
    if (next == all.end()) next = all.begin();
    peer* const to = with_.peers.find(*next);
    assert(to != nullptr && "the table removes a peer from this set when it forgets the peer");
    if (to->closed || to->unanswered != 0 || to->pushed == hash) continue;
    if (to->attached && to->agreed == hash) continue;  // it has sent the change
    if (sent++ == most_at_once) return;
    to->pushed = hash;
    last_ = to->id;
    earliest_ = now + with_.options.round_min;
    if (!to->attached || to->agreed != done_ || !with_.sender.send_since(*to, told_, now))
      with_.rounds.offer_to(*to, now);
  }
  done_ = hash;
  if (role_rules(with_.options).relays_unasked) told_ = with_.versions;
}

}  // namespace hearsay::gossip
