// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/pushes.hpp"

#include <cassert>
#include <utility>

namespace hearsay::gossip {

instant pushes::next() const {
  const bool idle = with_.peers.one_way().empty() || done_ == with_.versions.hash();
  return idle ? instant::max() : earliest_;
}

void pushes::hurry(peer& to, instant now) {
  const std::uint64_t hash = with_.versions.hash();
  if (to.has_one_source) {
    earliest_ = now;  // the asker waits for all mirrors
    tick(now);
  }
  if (with_.peers.one_way().contains(to.id) && std::exchange(to.pushed, hash) != hash)
    with_.rounds.offer_to(to, now);
}

void pushes::tick(instant now) {
  if (next() > now) return;
  const std::uint64_t hash = with_.versions.hash();
  const auto& all = with_.peers.one_way();
  std::size_t sent = 0;
  bool any_takes_batches = false;
  // Continues after the last one, so that all get their turn while changes keep coming.
  auto next = all.upper_bound(last_);
  for (std::size_t left = all.size(); left > 0; --left, ++next) {
    if (next == all.end()) next = all.begin();
    peer* const to = with_.peers.find(*next);
    assert(to != nullptr && "the table removes a peer from this set when it forgets the peer");
    any_takes_batches |= to->has_one_source;
    if (to->closed || to->unanswered != 0 || to->pushed == hash) continue;
    if (to->has_one_source && to->agreed == hash) {  // it has sent the change
      to->pushed = to->in_step = hash;
      continue;
    }
    if (sent++ == most_at_once) return;
    to->pushed = hash;
    last_ = to->id;
    earliest_ = now + with_.options.round_min;
    const bool had_all = to->has_one_source && (to->agreed == done_ || to->in_step == done_);
    if (had_all && told_.hash() == done_ && with_.sender.send_since(*to, told_, now)) {
      to->in_step = hash;
    } else {
      with_.rounds.offer_to(*to, now);
    }
  }
  done_ = hash;
  if (any_takes_batches) told_ = with_.versions;
}

}  // namespace hearsay::gossip
