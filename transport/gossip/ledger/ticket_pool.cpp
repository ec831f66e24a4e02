// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/ticket_pool.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace hearsay::gossip {
namespace {

bool is_ready(const ticket_pool::held& each) { return each.lacking.empty(); }

}  // namespace

void ticket_pool::add(held spare) {
  if (room() != 0) spares_.push_back(std::move(spare));
}

void ticket_pool::update(instant now) {
  const auto is_overdue = [&](held& each) {
    auto& lacking = each.lacking;
    while (!lacking.empty() && with_.origins.reached(lacking.back().origin) >= lacking.back().sequence)
      lacking.pop_back();
    if (lacking.empty()) lacking.shrink_to_fit();
    return !lacking.empty() && now - each.since >= patience;
  };
  if (own_ && is_overdue(*own_)) own_.reset();
  for (auto each = spares_.begin(); each != spares_.end();)
    each = is_overdue(*each) ? spares_.erase(each) : std::next(each);
}

bool ticket_pool::has_spare() const { return std::ranges::any_of(spares_, is_ready); }

std::optional<ticket_pool::held> ticket_pool::take() {
  const auto found = std::find_if(spares_.rbegin(), spares_.rend(), is_ready);
  if (found == spares_.rend()) return std::nullopt;
  held taken = std::move(*found);
  spares_.erase(std::next(found).base());
  handed_on_own_ |= taken.was_own;
  return taken;
}

std::vector<replica_id> ticket_pool::ready() const {
  std::vector<replica_id> ids;
  if (own_ && is_ready(*own_)) ids.push_back(own_->writer);
  for (const held& each : spares_) {
    if (is_ready(each)) ids.push_back(each.writer);
  }
  return ids;
}

}  // namespace hearsay::gossip
