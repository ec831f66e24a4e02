// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/dead_entries.hpp"

#include "transport/gossip/peers/own_keeper.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

const peer* dead_entries::judge(instant now) const {
  if (!with_.durability.may_have_dead_entries()) return nullptr;
  if (!wait_.chosen && role_rules(with_.options).is_judged_by_partners) return nullptr;
  const replica_id who = wait_.chosen.value_or(with_.copies.source_of_old_receipts());
  const peer* const found = who == replica_id{} ? nullptr : with_.peers.find(who);
  // A process of this folder may have passed on the data of the cluster, but has the dead entries, too.
  if (found == nullptr || (!wait_.chosen && is_own_process(*found))) return nullptr;
  return with_.standings.is_silent(*found, now) || is_outranked(*found, now) ? nullptr : found;
}

const peer* dead_entries::peer_with_disk(instant now) const {
  return with_.peers.latest([&](const peer& each) {
    if (with_.standings.is_silent(each, now)) return false;
    if (each.attached) return each.attached == role::server;
    if (each.takes_pushes) return false;  // the copy for an export has a disk, but only this node's data
    const std::optional<standing> said = with_.standings.of(each);
    return said && said->has_disk && said->has_data();
  });
}

// A job may not have opened the objects, and would find nothing.
bool dead_entries::is_outranked(const peer& who, instant now) const {
  const std::optional<standing> said = with_.standings.of(who);
  return !who.attached && said && said->told && !said->has_disk && peer_with_disk(now) != nullptr;
}

replica_id dead_entries::silent_judge(instant now) const {
  return with_.durability.may_have_dead_entries() && !has_judge(now) ? asked_ : replica_id{};
}

bool dead_entries::wait_for(const peer& source, instant now) {
  if (!with_.durability.may_have_dead_entries()) return false;
  is_outranked(source, now) ? replace_judge(now) : void(wait_.chosen = source.id);
  tick(now);
  return with_.durability.may_have_dead_entries();
}

void dead_entries::replace_judge(instant now) {
  if (!with_.durability.may_have_dead_entries() || has_judge(now)) return;
  if (const peer* const found = peer_with_disk(now)) wait_for(*found, now);
}

// A process without a disk does not say on which machine it runs. One that is no peer asks through its hub.
bool dead_entries::may_be_beside_judge(replica_id asker) const {
  const peer* const remote = with_.peers.find(asker);
  if (remote == nullptr) return true;
  if (remote->attached || is_own_process(*remote)) return false;
  return with_.standings.of(*remote).value_or(standing{.abstains = true}).abstains;
}

bool dead_entries::withholds_from(replica_id asker, instant now) {
  replace_judge(now);
  if (const peer* const present = judge(now)) return present->id == asker || may_be_beside_judge(asker);
  if (!with_.durability.may_load_dead_entries()) return false;
  // Without a judge, this can last for ever. With the result, it lasts until the next write.
  return asker == asked_ || (!with_.durability.may_have_dead_entries() && may_be_beside_judge(asker));
}

void dead_entries::tick(instant now) {
  next_ = instant::max();
  if (!with_.durability.may_have_dead_entries()) return;
  const bool is_answered = wait_.tombstones && with_.goals.reach(*wait_.tombstones);
  const bool gives_up = wait_.requests == most_requests && now >= wait_.due;
  // A reader has found these entries itself.
  if (is_answered || gives_up || with_.identity.reads_only()) {
    wait_ = {};
    ++ended_;
    return with_.durability.forget_dead_entries();
  }
  const peer* const to = judge(now);
  // Each further object of the copy would begin another wait.
  if (to == nullptr || (!wait_.chosen && with_.copied.is_half_done())) return;
  if (now >= wait_.due) {
    if (wait_.requests != 0) with_.standings.ask(*to, now);  // its answer tells a refusal from an outage
    if (wait_.requests == 0 || to->last_heard >= wait_.due - pause) ++wait_.requests;
    wait_.due = now + pause;
    asked_ = to->id;
    with_.out.send(to->endpoint, offer{.vector = {}, .turn = true, .number = number()});
  }
  next_ = wait_.due;
}

void dead_entries::on_fetch(const peer& from, instant now) {
  if (from.id != asked_ || wait_.requests == 0) return;
  wait_.due = now + pause;
  ++steps_;
}

// Version 0.4 takes the request for a compaction of no objects, so its answer has no batches.
void dead_entries::on_offer(const peer& from, const offer& body) {
  if (!body.answer || wait_.requests == 0 || is_outranked(from, from.last_heard)) return;
  if (body.number == number()) wait_.tombstones.emplace(body.vector);
  const bool is_busy = body.number == 0 && from.id == asked_;
  if (is_busy && wait_.delays < most_delays) wait_.requests = 1, ++wait_.delays, ++steps_;
}

}  // namespace hearsay::gossip
