// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/pushes.hpp"

#include <cassert>
#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr int recheck_rounds = 8;  // times `round_min` after the last push

}  // namespace

instant pushes::next_push() const {
  const bool idle = with_.peers.one_way().empty() || done_ == with_.versions.hash();
  return idle ? instant::max() : earliest_;
}

// No round follows a push to a mirror, and no further push has shown whether the last one was lost.
void pushes::recheck(instant now) {
  recheck_at_ = instant::max();
  for (const replica_id who : with_.peers.one_way()) {
    const peer& each = *with_.peers.find(who);
    if (each.takes_pushes && !each.closed && each.unanswered == 0) with_.rounds.offer_to(each, now);
  }
}

void pushes::hurry(peer& to, instant now) {
  const std::uint64_t hash = with_.versions.hash();
  if (to.takes_pushes) {
    earliest_ = now;  // the asker waits for all mirrors
    tick(now);
  }
  if (with_.peers.one_way().contains(to.id) && std::exchange(to.pushed, hash) != hash)
    with_.rounds.offer_to(to, now);
}

void pushes::tick(instant now) {
  if (next_push() > now) return recheck_at_ <= now ? recheck(now) : void();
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
    any_takes_batches |= to->takes_pushes;
    if (to->closed || to->unanswered != 0 || to->pushed == hash) continue;
    if (to->takes_pushes && to->agreed == hash) {  // it has sent the change
      to->pushed = to->in_step = hash;
      continue;
    }
    if (sent++ == most_at_once) return;
    to->pushed = hash;
    last_ = to->id;
    earliest_ = now + with_.options.round_min;
    if (to->takes_pushes && !role_rules(with_.options).postpones_rounds)
      recheck_at_ = now + recheck_rounds * with_.options.round_min;
    const bool had_all = to->takes_pushes && (to->agreed == done_ || to->in_step == done_);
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
