// SPDX-License-Identifier: BSL-1.0
#include <algorithm>

#include <hearsay/crdt/detail/collection.hpp>

namespace hearsay::detail {

std::uint8_t collection::age(replica_id by, interval run, std::uint8_t before) const {
  by.value += shift;
  const auto has_run = [&](const causal_context& dots) {
    const auto found = dots.next_interval({by, run.lo});
    return found && found->by == by && found->counters.lo <= run.lo && run.hi <= found->counters.hi;
  };
  std::uint8_t now = before;
  while (earlier != nullptr && now < calls_to_stay && has_run((*earlier)[now])) ++now;
  if (by_age) now = std::min<std::uint8_t>(now + 1, calls_to_stay);
  for (std::size_t i = 0; later != nullptr && i < now; ++i) (*later)[i].insert(by, run);
  return now;
}

}  // namespace hearsay::detail
