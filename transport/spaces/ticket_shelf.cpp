// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/ticket_shelf.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "transport/gossip/ledger/ticket_pool.hpp"

namespace hearsay::spaces {

void ticket_shelf::put(const std::string& space, std::uint64_t vector, std::vector<gossip::ticket> tickets) {
  std::ranges::move(take(space, vector), std::inserter(tickets, tickets.begin()));
  tickets.resize(std::min(tickets.size(), gossip::ticket_pool::capacity));
  if (tickets.empty()) return;
  std::size_t memory = 3 * sizeof(entry) + space.size();  // with the nodes of both containers
  for (const gossip::ticket& each : tickets)
    memory += sizeof(each) + each.traces.size() * sizeof(gossip::writer_trace);
  const auto added = by_age_.insert(by_age_.end(), {space, vector, std::move(tickets), memory});
  by_name_.emplace(added->space, added);
  memory_ += memory;
  while (memory_ > most_bytes) take(by_age_.front().space, 0);
}

std::vector<gossip::ticket> ticket_shelf::take(const std::string& space, std::uint64_t vector) {
  const auto found = by_name_.extract(space);
  if (found.empty()) return {};
  entry gone = std::move(*found.mapped());
  by_age_.erase(found.mapped());
  memory_ -= gone.memory;
  if (gone.vector != vector) return {};
  return std::move(gone.tickets);
}

}  // namespace hearsay::spaces
