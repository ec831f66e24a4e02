// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/old_maps.hpp"

#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

bool old_maps::tick() {
  const bool has_found = with_.opener.has_old_maps();
  if (has_found) maps_.merge(with_.opener.take_old_maps()), audits_ = 0, audited_.reset();
  if (is_due() && !role_rules(with_.options).prefers_audits) with_.comparison.check(std::exchange(maps_, {}));
  return has_found;
}

bool old_maps::on_equal(const peer& remote, instant now) {
  // Another tab has the same disk.
  if (!is_due() || remote.attached != role::server || audited_ == with_.versions.hash() ||
      with_.comparison.active())
    return false;
  if (!with_.audit.hurry(now)) {
    with_.comparison.check(std::exchange(maps_, {}));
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
