// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/rejoining.hpp"

#include <chrono>
#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

void rejoining::begin(instant now) {
  if (!role_rules(with_.options).catches_up_after_keeper) return;
  forget_answer();
  next_ = now;
}

void rejoining::forget_answer() {
  asked_at_ = with_.identity.wall();
  keeper_ = {};
  goal_.reset();
}

void rejoining::on_hello(const peer& from, const hello& body) {
  if (done() || !body.answer || body.asked_at != asked_at_) return;
  // Some batches of a keeper that has ended may be nowhere.
  if (std::exchange(keeper_, from.id) != from.id) goal_.reset();
}

void rejoining::on_vector(const peer& from, std::span<const version_vector::entry> theirs) {
  if (done() || from.id != keeper_) return;
  if (!goal_) return void(goal_.emplace(theirs));
  // The goal may list origins that the keeper has since dropped for a fold. But this vector can also be an
  // old one that the goal has overtaken, so only a new question can replace the goal.
  if ((goal_->is_outdated_by(theirs) || with_.goals.is_own(theirs)) && !with_.goals.reach(*goal_))
    forget_answer();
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
