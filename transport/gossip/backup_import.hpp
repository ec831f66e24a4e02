// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/engine.hpp>

#include "transport/gossip/ledger/exports.hpp"

namespace hearsay::gossip {

/// Merges the objects of a backup; see `to_import`. If it `restores`, they replace what is there.
/// `in_turn(step)` has to call `step(engine, now)`. The engine may do other work between two steps.
void import_backup(std::vector<object_delta> deltas, bool restores, std::size_t update_bytes,
                   const auto& in_turn) {
  std::string erased;
  for (auto& parts : by_object(std::move(deltas), update_bytes)) {
    const std::string name = parts.front().object.name;
    // In one step, so that the erasure and the first content travel together.
    in_turn([&](engine& to, instant now) {
      if (restores && std::exchange(erased, name) != name) to.erase(name, now);
      to.import(std::move(parts), now);
    });
  }
}

}  // namespace hearsay::gossip
