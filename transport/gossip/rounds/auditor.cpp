// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/auditor.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace hearsay::gossip {
namespace {

constexpr duration comparison_pause = std::chrono::minutes(1);
constexpr duration check_pause = std::chrono::minutes(10);
constexpr duration idle_pause_for_object =
    std::chrono::milliseconds(5);  // an audit takes some microseconds for each

}  // namespace

void auditor::postpone_check(instant now) {
  const duration pause = with_.options.audit_interval;
  if (pause > duration{0} && pause < instant::max() / 4) next_check_ = now + std::max(check_pause, 2 * pause);
}

// While nothing changes, audits of many objects would be all that a node does. They still go on, since each
// has another peer, and a state can change without the version vector.
bool auditor::would_repeat(instant now) const {
  const duration pause = idle_pause_for_object * static_cast<std::int64_t>(with_.objects.size());
  return last_.vector == with_.versions.hash() && now < last_.made + std::min(pause, check_pause / 2);
}

void auditor::tick(instant now) {
  if (next_check_ <= now) {
    postpone_check(now);
    if (const peer* const with = with_.peers.random_peer(with_.random, now))
      with_.comparison.check(*with, now);
  }
  const bool own =
      with_.options.audit_interval > duration{0} && next_ <= now && !ready_ && !would_repeat(now);
  if (!own && !asked_) return;
  const object_state::progress made = prepare_hash_of_all(with_.objects, with_.retention.expired());
  working_ = made == object_state::progress::more;
  if (working_) return;
  const auto asked = std::exchange(asked_, std::nullopt);
  if (made == object_state::progress::changed) {
    if (own) next_ = now + with_.options.audit_interval;
    return;
  }
  ready_ |= own;
  if (!asked || asked->vector != with_.versions.hash()) return;
  const auto mine = hash_of_all(with_.objects, with_.retention.expired());
  peer* const by = with_.peers.find(asked->by);
  if (!by || !mine || *mine == asked->states) return;
  ++with_.stats.unequal_states;
  if (with_.comparison.follows_audit(*by, now)) with_.comparison.offer_to(*by, now);
  // An audit repairs only its sender, and this node sends none to a peer that only dials out.
  if (with_.peers.one_way().contains(by->id) && !with_.peers.is_reader(by->id)) compare(*by, now);
}

bool auditor::hurry(instant now) {
  if (prepare_hash_of_all(with_.objects, with_.retention.expired()) == object_state::progress::changed)
    return false;
  next_ = std::min(next_, now);
  last_ = {};
  tick(now);
  return true;
}

std::optional<std::uint64_t> auditor::take(instant now) {
  if (!std::exchange(ready_, false)) return std::nullopt;
  next_ = now + with_.options.audit_interval;
  const bool current = prepare_hash_of_all(with_.objects, with_.retention.expired()) ==
                       object_state::progress::done;  // else an object has changed since
  const auto hash = current ? hash_of_all(with_.objects, with_.retention.expired()) : std::nullopt;
  if (hash) postpone_check(now), last_ = {with_.versions.hash(), now};
  return hash;
}

void auditor::check(const peer& by, std::uint64_t states, instant now) {
  asked_ = {by.id, with_.versions.hash(), states};
  tick(now);
}

void auditor::compare(const peer& with, instant now) {
  if (next_comparison_ > now || with_.options.audit_interval <= duration{0}) return;
  next_comparison_ = now + comparison_pause;
  with_.comparison.compare(with, now);
}

}  // namespace hearsay::gossip
