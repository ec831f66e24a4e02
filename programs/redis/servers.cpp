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

constexpr auto elements = [](const auto& set) { return std::vector(set.begin(), set.end()); };

}  // namespace

std::string servers::server::life() const { return life_of(processes.front(), latest); }

servers::servers(hearsay::node& node)
    : node_(node),
      forgotten_(node.open<hearsay::or_set<std::string>>("redis.forgotten")),
      absences_(node.open<hearsay::or_set<absence>>("redis.absences")) {}

servers::list servers::all() const {
  auto members = node_.known_members();
  std::ranges::sort(members, std::greater(), [](const auto& each) {
    return std::pair(each.second.here(), each.second.profile.since);
  });
  list found;
  for (const auto& [id, member] : members)
    found.try_emplace(member.profile.name, server{member, {}}).first->second.processes.push_back(id);
  std::erase_if(found, [&](const auto& each) {
    return !each.second.latest.here() && forgotten_.contains(each.second.life());
  });
  return found;
}

std::vector<absence> servers::lost(const list& listed) const {
  std::vector<absence> found = absences_.read(elements);
  std::erase_if(found, [&](const absence& each) { return listed.contains(each.name); });
  return found;
}

// A new server may note an absence before it has the keys.
void servers::note(absence latest) {
  absences_.update([&](auto& set, hearsay::replica& me) {
    for (const absence& each : elements(set)) {
      if (each.name != latest.name) continue;
      latest.delivered = std::max(latest.delivered, each.delivered);
      for (const auto& [writer, last] : each.events)
        latest.events[writer] = std::max(latest.events[writer], last);
      set.remove(me, each);
    }
    set.add(me, latest);
  });
}

void servers::end_absences(const std::set<std::string>& names) {
  for (const absence& each : absences_.read(elements)) {
    if (names.contains(each.name) || forgotten_.contains(each.life))
      absences_.update([&](auto& set, hearsay::replica& me) { set.remove(me, each); });
  }
}

void servers::forget(const std::string& name) {
  if (const auto gone = lost(all()); std::ranges::count(gone, name, &absence::name) != 0) {
    end_absences({name});
    try {
      node_.forget(name);  // so it no longer dials that address. It then lists the name as one that has left
    } catch (const std::invalid_argument&) {  // this node has never met that server
      return;
    }
  }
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
    for (const std::string& each : elements(set)) {
      if (!lives.contains(each)) set.remove(me, each);  // the node has forgotten it, too
    }
    set.add(me, gone.life());
  });
  end_absences({name});
  node_.forget(name);  // or the list of members would renew its entry
}

}  // namespace redis
