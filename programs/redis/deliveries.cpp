// SPDX-License-Identifier: BSL-1.0
#include "deliveries.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <utility>

namespace redis {

deliveries::deliveries(const settings& given, hearsay::node& node, const servers& others, absences& missing,
                       hearsay::shared<keyspace> state)
    : given_(given), node_(node), servers_(others), absences_(missing), state_(std::move(state)) {}

void deliveries::announce(std::int64_t now, std::int64_t needed) {
  const auto steady = std::chrono::steady_clock::now();
  if (steady < next_announcement_ || (needed < announced_ && announced_ <= now + clock_tolerance)) return;
  next_announcement_ = steady + std::chrono::seconds(2);
  announce(now);
}

void deliveries::announce(std::int64_t now) {
  constexpr std::size_t most_processes = 16;  // tags are short
  std::string text = std::to_string(now);
  std::size_t named = 0;
  const servers::server own = servers_.all()[given_.node.name];
  for (const hearsay::replica_id each : own.processes) {
    const std::uint64_t events = state_.read([&](const keyspace& state) { return state.events_of(each); });
    if (events != 0 && named++ < most_processes) text += fmt::format(" {} {}", each.value, events);
  }
  hearsay::membership::tag_map tags = given_.node.gossip.members->tags;
  tags[delivered_tag] = text;
  node_.set_tags(tags);
  announced_ = now;
}

// The node may drop a member at any moment, so both steps use the same list.
deliveries::progress deliveries::look() {
  const servers::list listed = servers_.all();
  absences_.update(listed, [this](const auto& server) { return delivered_by(server); });
  std::int64_t until = announced_;
  for (const auto& [name, server] : listed) until = std::min(until, delivered_by(server.latest));
  return {until, absences_.open()};
}

void deliveries::watch() {
  const auto steady = std::chrono::steady_clock::now();
  if (steady < next_look_) return;
  next_look_ = steady + std::chrono::seconds(1);
  look();
}

std::int64_t deliveries::delivered_by(const hearsay::membership::member& server) const {
  using hearsay::membership::status;
  const auto tag = server.profile.tags.find(delivered_tag);
  if (tag == server.profile.tags.end())  // another program, or an older module
    return server.status == status::alive || server.status == status::left ? never : 0;
  // Also for a server that has shut down, since it can start again and extend a TTL before this one knows.
  std::istringstream words(tag->second);
  std::int64_t time = 0;
  words >> time;
  hearsay::replica_id process;
  for (std::uint64_t events = 0; words >> process.value >> events;) {
    if (state_.read([&](const keyspace& state) { return state.events_of(process); }) < events) return 0;
  }
  return time;
}

}  // namespace redis
