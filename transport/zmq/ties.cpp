// SPDX-License-Identifier: BSL-1.0
#include "transport/zmq/ties.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace hearsay::transport {

tie_table::entry& tie_table::add(entry fresh) {
  remove(fresh.routing_id);
  entry& added = by_routing_id_[fresh.routing_id];
  added = std::move(fresh);
  if (!added.refused) by_endpoint_.emplace(added.peer.endpoint, &added);
  return added;
}

tie_table::entry* tie_table::find(const std::string& routing_id) {
  const auto found = by_routing_id_.find(routing_id);
  return found == by_routing_id_.end() ? nullptr : &found->second;
}

tie_table::entry* tie_table::to(const std::string& endpoint) {
  const auto [first, last] = by_endpoint_.equal_range(endpoint);
  return first == last ? nullptr : std::prev(last)->second;
}

void tie_table::remove(const std::string& routing_id) {
  const auto found = by_routing_id_.find(routing_id);
  if (found == by_routing_id_.end()) return;
  const auto [first, last] = by_endpoint_.equal_range(found->second.peer.endpoint);
  const auto listed =
      std::find_if(first, last, [&](const auto& each) { return each.second == &found->second; });
  if (listed != last) by_endpoint_.erase(listed);
  by_routing_id_.erase(found);
}

}  // namespace hearsay::transport
