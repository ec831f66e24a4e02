// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/old_maps.hpp"

#include <utility>

#include "transport/gossip/comparison/missed_receipts.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

bool old_maps::tick() {
  bool has_found = false;
  for (object_key& key : with_.opener.take_opened()) {
    const object_table::entry* const opened = with_.objects.find(key);
    if (opened == nullptr || with_.options.audit_interval == duration{0} ||
        !has_old_receipts(*opened, with_.identity.wall(), with_.options))
      continue;
    maps_.insert(std::move(key));
    has_found = true;
  }
  if (has_found) audits_ = 0, audited_.reset();
  if (is_due() && !role_rules(with_.options).prefers_audits) {
    // A job may not have opened the map.
    const auto is_machine = [this](const peer& each) { return with_.peers.is_machine(each); };
    if (const peer* const found = with_.peers.latest(is_machine))
      with_.comparison.check(*found, std::exchange(maps_, {}));
  }
  return has_found;
}

bool old_maps::on_equal(const peer& remote, instant now) {
  // Another tab has the same disk.
  if (!is_due() || remote.attached != role::server || audited_ == with_.versions.hash() ||
      with_.comparison.active())
    return false;
  if (!with_.audit.hurry(now)) {
    with_.comparison.check(remote, std::exchange(maps_, {}));
    return false;
  }
  audited_ = with_.versions.hash();
  if (++audits_ == most_audits) maps_.clear();
  with_.peers.prefer(remote.id);
  return true;
}

void old_maps::on_audited(const peer& remote) {
  if (audited_ && remote.attached == role::server) maps_.clear();
}

}  // namespace hearsay::gossip
