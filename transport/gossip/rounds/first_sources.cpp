// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/first_sources.hpp"

#include <algorithm>

namespace hearsay::gossip {

void first_sources::on_vector(const peer& from, const standing& said,
                              std::span<const version_vector::entry> theirs) {
  if (said.has_data() && (!whole_copy_ || whole_copy_->is_outdated_by(theirs))) whole_copy_.emplace(theirs);
  if (said.has_data() || !said.has_written) return;
  for (const auto& where : with_.seeds.where([&](const peer& each) { return each.id == from.id; })) {
    if (of_seeds_.size() == durability::most_sources && !of_seeds_.contains(where)) return;
    shown& known = of_seeds_[where];
    if (known.by != from.id || (known.wanted && known.wanted->is_outdated_by(theirs)))
      known = {from.id, goal(theirs)};
  }
}

void first_sources::check() {
  if (whole_copy_ && with_.goals.reach(*whole_copy_)) with_.durability.note_copied();
  seed_addresses sources = with_.seeds.where([this](const peer& each) {
    const std::optional<standing> said = with_.standings.of(each);
    return said && said->has_data();
  });
  for (auto& [where, each] : of_seeds_) {
    if (sources.contains(where)) each.wanted.reset();  // from now on, only a whole copy is enough
    if (!each.wanted) continue;
    if (with_.goals.reach(*each.wanted)) {
      each.wanted.reset();
      with_.durability.forget_source(where);
    } else {
      sources.insert(where);
    }
  }
  with_.durability.note_sources(sources);
}

bool first_sources::are_first_nodes() const {
  return std::ranges::all_of(with_.durability.sources(), [this](const auto& where) {
    const auto found = of_seeds_.find(where);
    return found != of_seeds_.end() && found->second.wanted;
  });
}

}  // namespace hearsay::gossip
