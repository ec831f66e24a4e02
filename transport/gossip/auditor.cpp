// SPDX-License-Identifier: BSL-1.0
#include <utility>

#include <hearsay/gossip/detail/auditor.hpp>

namespace hearsay::gossip {
namespace {

constexpr duration comparison_pause = std::chrono::minutes(1);

}  // namespace

void auditor::tick(instant now) {
  const bool own = shared_.options.audit_interval > duration{0} && next_ <= now && !ready_;
  if (!own && !asked_) return;
  const object::progress made = shared_.ledger.prepare_hash();
  working_ = made == object::progress::more;
  if (working_) return;
  const auto asked = std::exchange(asked_, std::nullopt);
  if (made == object::progress::changed) {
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
}

std::optional<std::uint64_t> auditor::take(instant now) {
  if (!std::exchange(ready_, false)) return std::nullopt;
  next_ = now + shared_.options.audit_interval;
  const bool current =
      shared_.ledger.prepare_hash() == object::progress::done;  // else an object has changed since
  return current ? shared_.ledger.hash() : std::nullopt;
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
