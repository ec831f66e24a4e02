// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/verdicts.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <set>

namespace hearsay::gossip {

namespace {

sync_verdict count_holders(const sync_facts& is, std::size_t voters) {
  const bool vote = is.copies == copy_count::majority;
  sync_verdict verdict{{.wanted = vote ? voters / 2 + 1 : is.copies, .voters = voters}};
  copy_count& count = verdict.count;
  count.own = is.saved && is.stays && !(vote && is.abstains) ? 1 : 0;
  std::set<std::string_view> names;  // a member that has restarted has two ids for a moment, but one disk
  std::vector<replica_id> newcomers;
  // Or a job would take its own workers for the copies that outlive it.
  const bool counts_workers = std::ranges::any_of(is.others, [](const sync_facts::other& each) {
    return each.holds && !each.leaving && !each.is_worker;
  });
  for (const sync_facts::other& each : is.others) {
    if (each.leaving || (vote && each.abstains) || (each.is_worker && !counts_workers)) continue;
    if (!each.holds) {
      verdict.lacking.push_back(each.id);
    } else if (vote && each.voters >= 2 * count.wanted) {
      verdict.disagreeing.push_back(each.id);
    } else if (names.insert(each.name).second) {
      (vote && each.is_new ? newcomers : count.others).push_back(each.id);
    }
  }
  // Suppose that A and B have confirmed an erasure, and A gets an empty disk. If A and C were a majority now,
  // they would confirm a write to the erased object. So new members count only if the other copies overlap
  // with each earlier majority.
  const std::size_t own_new = vote && is.is_new ? count.own : 0;
  const std::size_t rest = voters - std::min(voters, newcomers.size() + own_new);
  const bool counts_new = count.own - own_new + count.others.size() >= std::min(rest, (voters + 1) / 2);
  std::ranges::copy(newcomers, std::back_inserter(counts_new ? count.others : verdict.disagreeing));
  if (!counts_new) count.own -= own_new;
  count.enough = is.saved && count.own + count.others.size() >= count.wanted;
  return verdict;
}

}  // namespace

sync_verdict judge_sync(const sync_facts& is) {
  sync_verdict verdict = count_holders(is, is.voters);
  if (verdict.count.enough || verdict.disagreeing.empty()) return verdict;
  // A member that has restarted can count more voters for a day. The copies may be enough for it, too.
  std::set<std::size_t> larger;
  for (const sync_facts::other& each : is.others) {
    if (each.voters > is.voters) larger.insert(each.voters);
  }
  for (const std::size_t voters : larger) {
    if (sync_verdict other = count_holders(is, voters); other.count.enough) return other;
  }
  return verdict;
}

leave_verdict judge_leave(const leave_facts& is) {
  assert(is.holding <= is.answering);
  const std::size_t least = (is.last && !is.needs_heir) || is.announced ? 0 : 1;
  // Silent members are skipped, because the time to leave could run out before they are declared dead.
  const std::size_t needed = std::max(least, std::min(is.wanted, is.answering));
  if (is.holding < needed || (needed != 0 && !is.relayed_kept))
    return {is.deserted ? leave_step::give_up : leave_step::ask, needed};
  // Members take no tickets from a node that has left.
  if (is.bequeathing) return {leave_step::linger, needed};
  // The announcement comes last, because the other members drop this node as soon as they get it.
  if (!is.announced) return {leave_step::announce, needed};
  // Members that leave at the same time may still need an answer.
  return {is.asked ? leave_step::linger : leave_step::end, needed};
}

stop_verdict judge_stop(const stop_facts& is) {
  assert(is.staying + is.ending <= is.peers);
  if (!is.marked) return {.patient = true};
  // If all peers end as well, nobody else can take the updates.
  const bool all_end = is.ending == is.peers;
  const bool confirmed = is.confirmed || is.staying != 0 || (all_end && is.peers != 0);
  const bool delivered = is.staying != 0 && is.relayed_kept;
  const bool nobody_else = all_end && !(confirmed ? is.seed_soon : is.seed_later);
  // A second wait after `leave` is of use only if that has succeeded without a confirmation.
  const bool tried = is.left && (confirmed || !is.handed_over);
  const bool settled = is.empty || delivered || nobody_else || tried;
  // A distant seed needs several round trips for its hello.
  const bool worth_waiting = !confirmed && (!is.probably_safe || is.heard || is.seed_soon);
  return {.confirmed = confirmed,
          .settled = settled,
          .done = settled && is.published && !is.bequeathing,
          .patient = worth_waiting || (settled && is.bequeathing)};
}

}  // namespace hearsay::gossip
