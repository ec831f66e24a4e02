// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/old_maps.hpp"

#include <algorithm>
#include <utility>

#include "transport/gossip/comparison/missed_receipts.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

instant old_maps::next() const {
  const bool looks =
      role_rules(with_.options).compares_old_maps && with_.options.audit_interval > duration{0};
  return looks && opened_ != with_.opener.opened() ? next_ : instant::max();
}

bool old_maps::look(instant now) {
  next_ = now + std::max(now - started_, with_.options.round_min);
  opened_ = with_.opener.opened();
  return std::ranges::any_of(with_.objects.all(), [this](const auto& each) {
    return has_old_receipts(each.second, with_.identity.wall(), with_.options);
  });
}

bool old_maps::tick(instant now) {
  const std::uint64_t checks = with_.comparison.finished_checks();
  if (std::exchange(checks_, checks) != checks) tries_left_ = 0;
  const bool has_found = next() <= now && look(now);
  if (has_found) tries_left_ = most_tries, audited_.reset();
  if (may_begin() && !role_rules(with_.options).prefers_audits) {
    // A job may not have opened the map.
    const auto is_machine = [this](const peer& each) { return with_.peers.is_machine(each); };
    if (const peer* const found = with_.peers.latest(is_machine)) check(*found, now);
  }
  return has_found;
}

bool old_maps::on_equal(const peer& remote, instant now) {
  // Another tab has the same disk.
  if (!may_begin() || remote.attached != role::server || audited_ == with_.versions.hash()) return false;
  if (!with_.audit.hurry(now)) return check(remote, now), false;
  --tries_left_;
  audited_ = with_.versions.hash();
  with_.peers.prefer(remote.id);
  return true;
}

void old_maps::on_audited(const peer& remote) {
  if (audited_ && remote.attached == role::server) tries_left_ = 0;
}

void old_maps::check(const peer& remote, instant now) {
  --tries_left_;
  with_.comparison.check(remote, now);
}

}  // namespace hearsay::gossip
