// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/rejoining.hpp"

#include <chrono>
#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

void rejoining::begin(instant now) {
  if (!role_rules(with_.options).catches_up_after_keeper) return;
  asked_at_ = with_.identity.wall();
  keeper_ = {};
  goal_.reset();
  next_ = now;
}

void rejoining::on_hello(const peer& from, const hello& body) {
  if (done() || !body.answer || body.asked_at != asked_at_) return;
  // Some batches of a keeper that has ended may be nowhere.
  if (std::exchange(keeper_, from.id) != from.id) goal_.reset();
}

void rejoining::on_vector(const peer& from, std::span<const version_vector::entry> theirs) {
  if (done() || from.id != keeper_) return;
  // The goal may list origins that the keeper has since dropped for a fold, which the goal has, too.
  if (with_.goals.is_own(theirs)) theirs = {};
  if (!goal_ || goal_->is_outdated_by(theirs)) goal_.emplace(theirs);
}

void rejoining::tick(instant now) {
  if (goal_ && with_.goals.reach(*goal_)) goal_.reset(), next_ = instant::max();
  if (next_ > now) return;
  next_ = now + std::chrono::milliseconds(250);
  for (const replica_id who : with_.seeds.nodes()) {
    const peer& keeper = *with_.peers.find(who);
    with_.out.ask_status(keeper.endpoint, asked_at_);
    with_.rounds.ask_vector(keeper, now);
  }
}

}  // namespace hearsay::gossip
