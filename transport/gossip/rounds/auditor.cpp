// SPDX-License-Identifier: BSL-1.0
#include <utility>

#include <hearsay/gossip/detail/rounds/auditor.hpp>

namespace hearsay::gossip {
namespace {

constexpr duration comparison_pause = std::chrono::minutes(1);
constexpr duration check_pause = std::chrono::minutes(10);

}  // namespace

void auditor::postpone_check(instant now) {
  const duration pause = shared_.options.audit_interval;
  if (pause > duration{0} && pause < instant::max() / 4) next_check_ = now + std::max(check_pause, 2 * pause);
}

void auditor::tick(instant now) {
  if (next_check_ <= now) {
    postpone_check(now);
    if (const peer* const with = shared_.peers.random_peer(shared_.random, now))
      comparison_.check(*with, now);
  }
  const bool own = shared_.options.audit_interval > duration{0} && next_ <= now && !ready_;
  if (!own && !asked_) return;
  const object_state::progress made = shared_.ledger.prepare_hash();
  working_ = made == object_state::progress::more;
  if (working_) return;
  const auto asked = std::exchange(asked_, std::nullopt);
  if (made == object_state::progress::changed) {
    if (own) next_ = now + shared_.options.audit_interval;
    return;
  }
  ready_ |= own;
  if (!asked || asked->vector != shared_.ledger.versions().hash()) return;
  const auto mine = shared_.ledger.hash();
  peer* const by = shared_.peers.find(asked->by);
  if (!by || !mine || *mine == asked->states) return;
  ++shared_.stats.unequal_states;
  if (comparison_.follows_audit(*by, now)) comparison_.offer_to(*by, now);
  // An audit repairs only its sender, and this node sends none to a peer that only dials out.
  if (shared_.peers.one_way().contains(by->id)) compare(*by, now);
}

std::optional<std::uint64_t> auditor::take(instant now) {
  if (!std::exchange(ready_, false)) return std::nullopt;
  next_ = now + shared_.options.audit_interval;
  const bool current =
      shared_.ledger.prepare_hash() == object_state::progress::done;  // else an object has changed since
  const auto hash = current ? shared_.ledger.hash() : std::nullopt;
  if (hash) postpone_check(now);
  return hash;
}

void auditor::check(const peer& by, std::uint64_t states, instant now) {
  asked_ = {by.id, shared_.ledger.versions().hash(), states};
  tick(now);
}

void auditor::compare(const peer& with, instant now) {
  if (next_comparison_ > now || shared_.options.audit_interval <= duration{0}) return;
  next_comparison_ = now + comparison_pause;
  comparison_.compare(with, now);
}

}  // namespace hearsay::gossip
