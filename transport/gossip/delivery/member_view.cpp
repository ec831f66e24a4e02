// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/member_view.hpp"

#include "transport/membership/votes.hpp"

namespace hearsay::gossip {

bool member_view::are_known() const {
  return with_.joining.done() || (with_.peers.known() == 0 && !with_.seeds.may_answer());
}

// The peers that say that they are members, but whose announcements wait for their time. That of a seed may
// also be on its way.
std::vector<replica_id> member_view::unlisted() const {
  auto candidates = with_.seeds.nodes();
  for (const auto& each : with_.group->hidden()) candidates.insert(each.id);
  std::vector<replica_id> found;
  for (const replica_id who : candidates) {
    const peer* const each = with_.peers.find(who);
    if (each == nullptr || each->closed || with_.group->known().find(who) != nullptr) continue;
    const standing said = with_.standings.of(*each).value_or(standing());
    if (said.is_member && !said.abstains) found.push_back(who);
  }
  return found;
}

bool member_view::is_blind() const {
  return with_.postponed.waits_for_time(/*reserved=*/true) && with_.group->others().empty() &&
         (with_.seeds.has_others() || !with_.group->hidden().empty());
}

std::vector<replica_id> member_view::others() const {
  return is_blind() ? unlisted() : with_.group->others();
}

bool member_view::has_vote() const {
  return !with_.group->detector().is_leaf() && !with_.standings.own().abstains;
}

bool member_view::is_transient(replica_id who) const {
  const standing& said = with_.holders.of(who).said;
  const membership::member* const listed = with_.group->known().find(who);
  if (said.abstains || (listed != nullptr && membership::abstains(*listed))) return true;
  if (!said.told || said.has_disk) return false;
  // It would abstain if it reached the same seeds. Two jobs that have only found each other are no cluster.
  return with_.standings.own().abstains || (said.adrift && !with_.seeds.nodes().contains(who));
}

// A new node that has not met its cluster yet must not take itself for all of it.
std::size_t member_view::least_voters() const {
  const standing& own = with_.standings.own();
  const bool has_met = own.caught_up || (own.once_caught_up && with_.group->remembers_others());
  const bool is_unsure = !are_known() || is_blind() || (!has_met && with_.seeds.has_others());
  return has_vote() && (is_unsure || !unlisted().empty()) ? 2 : 0;
}

}  // namespace hearsay::gossip
