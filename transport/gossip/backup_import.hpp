// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/engine.hpp>

#include "transport/gossip/ledger/exports.hpp"

namespace hearsay::gossip {

/// Merges the objects of a backup; see `to_import` and `latest_shown`. If it `restores`, they replace what is
/// there. Returns warnings. `in_turn(step)` has to call `step(engine, now)`. The engine may do other work
/// between two steps.
std::vector<std::string> import_backup(std::vector<object_delta> deltas, timestamp shown, bool restores,
                                       std::size_t update_bytes, const auto& in_turn) {
  constexpr std::size_t most_warnings = 20;
  std::vector<std::string> warnings;
  std::map<std::string, std::vector<object_delta>> by_name;
  for (object_delta& each : deltas) by_name[each.object.name].push_back(std::move(each));
  for (auto& named : by_name) {
    const std::string& name = named.first;
    std::vector<object_delta>& parts = named.second;
    const std::uint64_t era = parts.front().object.era;
    std::erase_if(parts, [](const object_delta& each) { return each.object.type == 0; });
    const bool is_object = !parts.empty();
    std::erase_if(parts, [](const object_delta& each) { return each.delta.empty(); });
    if (restores && is_object) {
      in_turn([&](engine& to, instant now) {
        parts.empty() ? to.erase(name, now) : to.restore(std::move(parts), now, shown);
      });
      continue;
    }
    // A restore needs this for a dropped name, too, or a machine of the old cluster would bring it back.
    std::string obstacle;
    if (era != 0) in_turn([&](engine& to, instant now) { obstacle = to.adopt_era(name, era, now); });
    if (!obstacle.empty() && warnings.size() < most_warnings) {
      warnings.push_back(fmt::format(
          "'{}' was dropped or restored before the backup, and this node cannot take that over, because {}. "
          "What is erased here stays erased, even if the backup has it; a restore would bring it back. "
          "A machine of the old cluster would erase the object again, so empty its data folder before it "
          "joins",
          name, obstacle));
    }
    for (auto& some : by_object(std::move(parts), update_bytes))
      in_turn([&](engine& to, instant now) { to.import(std::move(some), now); });
  }
  return warnings;
}

}  // namespace hearsay::gossip
