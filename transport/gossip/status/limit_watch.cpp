// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/status/limit_watch.hpp"

#include <fmt/format.h>

#include <utility>

namespace hearsay::gossip {

std::string limit_watch::table::describe() const {
  return fmt::format("this node has {} of at most {} {}. {}", size, limit, content, remedy);
}

std::array<limit_watch::table, limit_watch::table_count> limit_watch::tables() const {
  using subject = problem::subject;
  const options& most = with_.options;
  return {
      {{subject::peer, "peers", "In C++, raise the option max_peers", with_.peers.ordinary(), most.max_peers},
       {subject::member, "members as peers", "In C++, raise the option members->max_peers",
        with_.peers.members(), most.members ? most.members->max_peers : 0},
       {subject::peer, "origins in its version vector",
        "Upgrade all nodes before version 0.4, or in C++, raise the option max_origins",
        with_.versions.entries().size(), most.max_origins},
       {subject::object, "objects", "Erase some, or in C++, raise the option max_objects",
        with_.objects.size(), most.max_objects},
       {subject::object, "names of erased objects", "In C++, raise the option max_erased_names",
        with_.objects.erased_names(), most.max_erased_names},
       {subject::object, "bytes of updates that are set aside",
        "Open their objects, or in C++, raise the option set_aside_bytes", with_.objects.set_aside_bytes(),
        with_.postponed.unopened_limit()}}};
}

void limit_watch::check() {
  for (std::size_t i = 0; const table& each : tables()) {
    bool& reported = reported_.at(i++);
    if (each.size < each.limit / 2) reported = false;
    if (each.is_nearly_full() && !std::exchange(reported, true))
      with_.events.add(event_kind::nearly_full, {}, {}, each.describe());
  }
}

std::vector<problem> limit_watch::problems() const {
  std::vector<problem> all;
  for (const table& each : tables()) {
    if (each.is_nearly_full()) all.push_back({each.about, {}, each.describe()});
  }
  return all;
}

}  // namespace hearsay::gossip
