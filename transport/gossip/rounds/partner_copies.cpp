// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/partner_copies.hpp"

#include <algorithm>

namespace hearsay::gossip {

void partner_copies::on_attached(const peer& remote, instant now) {
  if (remote.attached == role::server && std::exchange(servers_[remote.endpoint], remote.id) == remote.id)
    return;
  copies_.erase(remote.id);
  if (is_damaged()) with_.standings.ask(remote, now);
}

void partner_copies::on_detached(const std::string& endpoint) {
  if (const auto gone = servers_.extract(endpoint)) copies_.erase(gone.mapped());
}

// A server that has never stored this space knows nothing about it. An older one may be such a server.
bool partner_copies::can_repair(const peer& remote) const {
  return is_damaged() && with_.standings.of(remote)->once_caught_up;
}

void partner_copies::on_hello(const peer& from, bool changed, instant now) {
  if (from.attached != role::server) return;
  if (!with_.standings.of(from)->caught_up) with_.durability.note_lack();
  if (changed) copies_.erase(from.id);
  if (can_repair(from)) with_.rounds.ask_vector(from, now);
}

void partner_copies::on_vector(const peer& from, std::span<const version_vector::entry> theirs) {
  if (from.attached != role::server) return;
  const auto [at, fresh] = copies_.try_emplace(from.id);
  copy& known = at->second;
  if (fresh || known.reached_once || known.wanted.is_outdated_by(theirs))
    known = {goal(theirs), false, known.reached_once};
}

void partner_copies::check() {
  if (const records::completeness* const lack = with_.durability.lack();
      lack != nullptr && !lack->had.empty()) {
    if (goal whole(lack->had); with_.goals.reach(whole)) with_.durability.note_caught_up();
  }
  std::erase_if(copies_, [this](const auto& each) {
    const peer* const remote = with_.peers.find(each.first);
    return remote == nullptr || remote->attached != role::server;
  });
  for (auto& [who, each] : copies_) {
    each.reached = each.reached || with_.goals.reach(each.wanted);
    each.reached_once |= each.reached;
    // A partner that was away may never have had the lost batches. So if they are known, only they count.
    if (each.reached_once && can_repair(*with_.peers.find(who)) && with_.durability.lack()->had.empty())
      with_.durability.note_caught_up();
  }
}

bool partner_copies::has_caught_up_with(const std::string& endpoint) const {
  const auto server = servers_.find(endpoint);
  const auto found = server != servers_.end() ? copies_.find(server->second) : copies_.end();
  return found != copies_.end() && found->second.reached_once && !awaits_partner();
}

bool partner_copies::lags() const {
  return awaits_partner() ||
         std::ranges::any_of(copies_, [](const auto& each) { return !each.second.reached; });
}

}  // namespace hearsay::gossip
