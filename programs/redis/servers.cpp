// SPDX-License-Identifier: BSL-1.0
#include "servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <stdexcept>
#include <utility>

namespace redis {
namespace {

// A process that returns has a new incarnation.
std::string life_of(hearsay::replica_id process, const hearsay::membership::member& member) {
  return fmt::format("{} {}", process.value, member.incarnation.value);
}

}  // namespace

std::string servers::server::life() const { return life_of(processes.front(), latest); }

servers::servers(hearsay::node& node)
    : node_(node), forgotten_(node.open<hearsay::or_set<std::string>>("redis.forgotten")) {}

servers::list servers::all() const {
  auto members = node_.known_members();
  std::ranges::sort(members, std::greater(), [](const auto& each) {
    return std::pair(each.second.here(), each.second.profile.since);
  });
  list found;
  for (const auto& [id, member] : members)
    found.try_emplace(member.profile.name, server{member, {}}).first->second.processes.push_back(id);
  std::erase_if(found, [&](const auto& each) {
    return !each.second.latest.here() && is_forgotten(each.second.life());
  });
  return found;
}

void servers::forget(const std::string& name) {
  const auto known = all();
  const auto found = known.find(name);
  if (found == known.end())
    throw std::invalid_argument(
        fmt::format("there is no server '{}': HEARSAY.MEMBERS lists the names", name.substr(0, 256)));
  const server& gone = found->second;
  if (gone.latest.here())
    throw std::invalid_argument(fmt::format("'{}' is {}: stop it, and wait until HEARSAY.MEMBERS shows that",
                                            name, to_string(gone.latest.status)));
  std::set<std::string> lives;
  for (const auto& [id, member] : node_.known_members()) lives.insert(life_of(id, member));
  forgotten_.update([&](auto& set, hearsay::replica& me) {
    for (const std::string& each : std::vector<std::string>(set.begin(), set.end())) {
      if (!lives.contains(each)) set.remove(me, each);  // the node has forgotten it, too
    }
    set.add(me, gone.life());
  });
  node_.forget(name);  // or the list of members would renew its entry
}

}  // namespace redis
