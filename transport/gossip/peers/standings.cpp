// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/peers/standings.hpp"

#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

standings::record& standings::record_of(replica_id who) {
  if (records_.size() > 2 * with_.peers.known())
    std::erase_if(records_, [this](const auto& each) { return with_.peers.find(each.first) == nullptr; });
  return records_[who];
}

bool standings::on_hello(const peer& from, const hello& body) {
  // The transport makes the greeting of a connection, and knows nothing about the data.
  if ((body.abilities & hello::reads_connection) != 0) return false;
  const std::optional<standing> before = of(from);
  const standing said = standing::in(body.abilities);
  record_of(from.id) = {.said = said};
  with_.peers.find(from.id)->is_job = said.is_job(from.endpoint);
  return !before || before->caveats() != said.caveats() || before->alone != said.alone;
}

std::optional<standing> standings::of(const peer& remote) const {
  if (const auto found = records_.find(remote.id); found != records_.end() && found->second.said)
    return found->second.said;
  // A server admits a peer only to a space that it has. If that is damaged, its first frame says so.
  if (remote.attached == role::server) return standing{.told = true, .caught_up = true};
  return std::nullopt;
}

void standings::ask(const peer& to, instant now) {
  if (instant& asked = record_of(to.id).asked; asked < to.last_heard) asked = now;
  with_.out.send(to.endpoint, hello{with_.options.endpoint, false});
}

bool standings::is_silent(const peer& remote, instant now) const {
  const auto found = records_.find(remote.id);
  return found != records_.end() && found->second.asked >= remote.last_heard &&
         now - found->second.asked >= patience;
}

void standings::announce(const standing& own) {
  if (std::exchange(own_, own) == own) return;
  with_.out.set_standing(own);
  // The process of a folder stands for its keeper.
  with_.peers.set_job(own.is_job(with_.options.endpoint) && !role_rules(with_.options).has_keeper);
  // The others learn of it when they ask again.
  std::size_t room = with_.options.outbox_frames / 4;
  for (const auto& [endpoint, each] : with_.peers.all()) {
    const std::optional<standing> said = of(each);
    const bool waits = each.attached ? role_rules(with_.options).starts_caught_up : said && !said->caught_up;
    if (!waits || room == 0) continue;
    with_.out.send(endpoint, hello{with_.options.endpoint, true}, !said || said->has_data());
    --room;
  }
}

}  // namespace hearsay::gossip
