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
      shared_(node.open<hearsay::or_set<absence>>("redis.absences")),
      at_start_(present_events()) {}

event_numbers absences::present_events() const {
  return state_.read([](const keyspace& state) { return state.last_events(); });
}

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
  for (const absence& each : open()) {
    if (!listed.contains(each.name)) found[each.name] = each.endpoint;
  }
  return found;
}

// After a long sleep of this machine, the node drops members before it finds them dead.
servers::list absences::vanished(const servers::list& listed) const {
  servers::list found = running_;
  std::erase_if(found, [&](const auto& each) { return listed.contains(each.first); });
  if (found.empty()) return found;
  for (const auto& [id, member] : node_.known_members()) found.erase(member.profile.name);  // forgotten
  return found;
}

void absences::update(const servers::list& listed, const delivery_time& delivered_by) {
  using namespace std::chrono_literals;
  servers::list running, shut_down, missing = vanished(listed);
  for (const auto& [name, server] : listed) {
    // Until this process has caught up, a server that has left may have started again long ago.
    const bool has_left = server.latest.status == hearsay::membership::status::left && node_.catch_up(0s, 0s);
    (server.latest.here() ? running : has_left ? shut_down : missing).emplace(name, server);
  }
  std::map<std::string, absence> awaited;
  for (const absence& each : all()) {
    const auto left = shut_down.find(each.name);
    if ((left != shut_down.end() && each.started <= left->second.latest.profile.since.value) ||
        servers_.is_forgotten(each.life)) {
      replace({each}, std::nullopt);
    } else if (each.name == own_name_) {
      if (!has_ended(each)) announce_return(each);
    } else if (!each.brought) {
      absence& latest = awaited.try_emplace(each.name, each).first->second;
      if (latest.started < each.started) latest = each;
    }
  }
  for (const auto& [name, server] : missing) {
    const hearsay::membership::profile& about = server.latest.profile;
    if (about.tags.contains(delivered_tag) && name != own_name_ &&
        (running_.contains(name) || !awaited.contains(name)))
      add({name, about.endpoint, server.life(), about.since.value, delivered_by(server.latest),
           present_events()});
  }
  // An earlier process of this server may have shared events with the missing one that no witness had. What
  // this process has got since its start, the missing server cannot know.
  for (const auto& named : awaited) {
    const absence& each = named.second;
    const auto is_witnessed = [&](const absence& one) {
      return one.name == each.name && one.witnesses.contains(own_name_);
    };
    if (!running.contains(each.name) && std::ranges::none_of(all(), is_witnessed))
      add({each.name, each.endpoint, each.life, each.started, each.delivered, at_start_});
  }
  running_ = std::move(running);
}

// Replaces the absences of the same server.
void absences::add(absence latest) {
  latest.witnesses = {own_name_};
  std::vector<absence> earlier = all();
  std::erase_if(earlier, [&](const absence& each) { return each.name != latest.name; });
  for (const absence& each : earlier) {
    if (has_ended(each)) continue;
    latest.delivered = std::min(latest.delivered, each.delivered);
    for (const auto& [writer, last] : each.known) latest.known[writer] = std::max(latest.known[writer], last);
    if (!each.brought && each.started == latest.started)
      latest.witnesses.insert(each.witnesses.begin(), each.witnesses.end());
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
      // The node stops dialling that address, and lists the name as one that has left.
      node_.forget(name);
      is_listed = true;
    } catch (const std::invalid_argument&) {  // this node has never met that server
    }
  }
  if (is_listed) servers_.forget(name);
  std::vector<absence> ended = all();
  std::erase_if(ended, [&](const absence& each) { return each.name != name; });
  replace(ended, std::nullopt);
}

}  // namespace redis
