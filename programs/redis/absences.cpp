// SPDX-License-Identifier: BSL-1.0
#include "absences.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "settings.hpp"

namespace redis {

absences::absences(std::string own_name, hearsay::node& node, servers& others,
                   hearsay::shared<keyspace> state)
    : own_name_(std::move(own_name)),
      node_(node),
      servers_(others),
      state_(std::move(state)),
      shared_(node.open<hearsay::or_set<absence>>("redis.absences")) {}

std::vector<absence> absences::all() const {
  return shared_.read([](const auto& set) { return std::vector<absence>(set.begin(), set.end()); });
}

bool absences::has_ended(const absence& which) const {
  return which.brought && state_.read([&](const keyspace& state) {
    return std::ranges::all_of(*which.brought, [&](const auto& each) {
      return state.events_of(hearsay::replica_id{each.first}) >= each.second;
    });
  });
}

std::vector<absence> absences::open() const {
  std::vector<absence> found = all();
  std::erase_if(found, [this](const absence& each) { return has_ended(each); });
  return found;
}

std::map<std::string, std::string> absences::unlisted(const servers::list& listed) const {
  std::map<std::string, std::string> found;
  for (const absence& each : all()) {
    if (!each.brought && !listed.contains(each.name)) found[each.name] = each.endpoint;
  }
  return found;
}

// After a long sleep of this machine, the node drops members before it finds them dead.
servers::list absences::take_vanished(const servers::list& listed) {
  servers::list vanished = std::exchange(running_, listed);
  std::erase_if(running_, [](const auto& each) { return !each.second.latest.here(); });
  std::erase_if(vanished, [&](const auto& each) { return listed.contains(each.first); });
  if (vanished.empty()) return vanished;
  for (const auto& [id, member] : node_.known_members()) vanished.erase(member.profile.name);  // forgotten
  return vanished;
}

void absences::update(const servers::list& listed, const delivery_time& delivered_by) {
  using namespace std::chrono_literals;
  servers::list missing = take_vanished(listed);
  std::set<std::string> shut_down, lives;
  for (const auto& [name, server] : listed) {
    if (server.latest.here()) continue;
    // Until this process has caught up, a server that has left may have started again long ago.
    if (server.latest.status == hearsay::membership::status::left && node_.catch_up(0s, 0s)) {
      shut_down.insert(server.life());
    } else {
      missing.emplace(name, server);
    }
  }
  for (const auto& [name, server] : missing) {
    if (name == own_name_ || !server.latest.profile.tags.contains(delivered_tag)) continue;
    lives.insert(server.life());
    if (added_.contains(server.life())) continue;
    add({name, server.latest.profile.endpoint, server.life(), delivered_by(server.latest),
         state_.read([](const keyspace& state) { return state.last_events(); })});
  }
  added_ = std::move(lives);
  for (const absence& each : all()) {
    if (shut_down.contains(each.life) || servers_.is_forgotten(each.life)) {
      replace({each}, std::nullopt);
    } else if (each.name == own_name_ && !has_ended(each)) {
      announce_return(each);
    }
  }
}

// An earlier absence may still be open, and a new server may add one before it has the keys.
void absences::add(absence latest) {
  std::vector<absence> earlier = all();
  std::erase_if(earlier, [&](const absence& each) { return each.name != latest.name; });
  for (const absence& each : earlier) {
    if (has_ended(each)) continue;
    latest.delivered = std::min(latest.delivered, each.delivered);
    for (const auto& [writer, last] : each.known) latest.known[writer] = std::max(latest.known[writer], last);
  }
  replace(earlier, latest);
}

// The events of all writers count, since other processes on this side of the partition may have ended.
void absences::announce_return(const absence& own) {
  absence back = own;
  back.brought = state_.read([](const keyspace& state) {
    event_numbers counts = state.last_events();
    for (auto& [writer, count] : counts) count = state.events_of(hearsay::replica_id{writer});
    return counts;
  });
  replace({own}, back);
}

void absences::replace(const std::vector<absence>& earlier, const std::optional<absence>& by) {
  shared_.update([&](auto& set, hearsay::replica& me) {
    for (const absence& each : earlier) set.remove(me, each);
    if (by) set.add(me, *by);
  });
}

void absences::forget(const std::string& name) {
  bool is_listed = !unlisted(servers_.all()).contains(name);
  if (!is_listed) {
    try {
      node_.forget(name);                     // so that it no longer dials that address
      is_listed = true;                       // as one that has left
    } catch (const std::invalid_argument&) {  // this node has never met that server
    }
  }
  if (is_listed) servers_.forget(name);
  std::vector<absence> ended = all();
  std::erase_if(ended, [&](const absence& each) { return each.name != name; });
  replace(ended, std::nullopt);
}

}  // namespace redis
