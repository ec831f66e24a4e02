// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/inquiries.hpp"

#include <algorithm>
#include <cstdint>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

void inquiries::on_inquiry(replica_id sender, const inquiry& body, instant now) {
  if (!role_rules(with_.options).relays_inquiries &&
      (body.asker != sender || body.holder != with_.identity.id()))
    return;
  if (body.holder != with_.identity.id()) {
    peer* const holder = sender == body.asker ? with_.peers.find(body.holder) : nullptr;
    if (holder == nullptr) return;
    with_.pushes.hurry(*holder, now);
    // A mirror that has not joined waits for these batches. The asker may die with those that are not here.
    inquiry passed = body;
    for (auto& [origin, sequence] : passed.batches)
      sequence = std::min(sequence, with_.origins.reached(origin));
    return with_.out.send(holder->endpoint, passed);
  }
  asked_at_ = now;
  // An asker that repeats its inquiry must not take this node for silent, if the disk is slow or hangs.
  const bool repeated = unanswered_.erase(body.asker) != 0;
  with_.durability.hurry();
  // The keeper takes the batches for delivered, so only a digest would show that their frame was lost.
  if (repeated && role_rules(with_.options).confirms_what_it_shows && expects_more(body))
    with_.rounds.wake(now);
  if (repeated || unanswered_.size() >= most_unanswered || !expects_more(body)) return answer(sender, body);
  unanswered_.emplace(body.asker, open_inquiry{sender, body});
}

void inquiries::pass_on(replica_id sender, const confirmation& body) {
  const std::string* const to = sender == body.holder ? endpoint_of(body.asker) : nullptr;
  if (to != nullptr) with_.out.send(*to, body);
}

// True if the answer would lack only what the storage is about to confirm, or what a mirror is about to get.
// The asker would have to ask again.
bool inquiries::expects_more(const inquiry& asked) const {
  const auto is_here = [&](const auto& each) { return with_.origins.reached(each.origin) >= each.sequence; };
  if (role_rules(with_.options).confirms_what_it_shows)
    return with_.joining.done() && !std::ranges::all_of(asked.batches, is_here);
  return std::ranges::all_of(asked.batches, is_here) && !with_.durability.has_stored(asked.batches) &&
         with_.durability.is_writing();
}

void inquiries::answer_waiting() {
  std::erase_if(unanswered_, [this](const auto& each) {
    if (expects_more(each.second.body)) return false;
    answer(each.second.sender, each.second.body);
    return true;
  });
}

void inquiries::answer(replica_id sender, const inquiry& asked) {
  confirmation body = with_.holders.answer(asked, asked_at_);
  describe_(body);
  if (role_rules(with_.options).confirms_what_it_shows) {
    std::ranges::transform(asked.batches, body.kept.begin(),
                           [&](const auto& each) { return with_.joining.show(each, sender); });
    body.expired_until = 0, body.standing &= ~hello::has_expired_early;  // it is no copy in any case
  } else if (with_.dead.withholds_from(asked.asker, asked_at_)) {
    std::ranges::fill(body.kept, 0);
  }
  if (const std::string* const to = endpoint_of(sender)) with_.out.send(*to, body);
}

// A member that has announced that it left is no peer any more, but waits for the confirmation of that.
const std::string* inquiries::endpoint_of(replica_id who) const {
  if (const peer* const remote = with_.peers.find(who)) return &remote->endpoint;
  const membership::member* const member = with_.group ? with_.group->known().find(who) : nullptr;
  return member != nullptr && !member->profile.endpoint.empty() ? &member->profile.endpoint : nullptr;
}

}  // namespace hearsay::gossip
