// SPDX-License-Identifier: BSL-1.0
#include <algorithm>

#include <hearsay/gossip/detail/object/inherited_totals.hpp>

namespace hearsay::gossip {

void inherited_totals::note(any_value& state, replica_id author) {
  std::vector<total> found;
  state.for_each_total(author, [&](std::uint64_t name, const std::uint64_t& amount) {
    if (amount != 0) found.push_back({name, amount});
  });
  if (found.empty()) return;
  found.shrink_to_fit();
  std::ranges::sort(found, {}, &total::name);
  by_author_.emplace_back(author, std::move(found));
}

void inherited_totals::subtract_from(any_value& deltas) const {
  for (const auto& each : by_author_) {
    deltas.for_each_total(each.first, [&totals = each.second](std::uint64_t name, std::uint64_t& amount) {
      const auto found = std::ranges::lower_bound(totals, name, {}, &total::name);
      if (found != totals.end() && found->name == name) amount -= std::min(amount, found->amount);
    });
  }
  // A sum may have become a tombstone, which the indexes of its containers do not know.
  if (!by_author_.empty()) deltas.decode(deltas.encode(wire::limits::none()), wire::limits::none());
}

}  // namespace hearsay::gossip
