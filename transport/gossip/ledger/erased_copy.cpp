// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/erased_copy.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "transport/gossip/ledger/exports.hpp"

namespace hearsay::gossip {
namespace {

// A checkpoint also saves an empty object if it has a listener. Its type is unknown here, but an empty state
// consists of lengths of 0, and of a 1 for each absent value.
bool encodes_empty_state(const bytes& part) {
  return std::ranges::all_of(part, [](std::byte each) { return each <= std::byte{1}; });
}

}  // namespace

bool is_erased_copy(const records::content& found) try {
  if (found.dropped.has_value()) return false;  // a later version has written here
  if (!found.offline.empty()) return false;     // a deletion removes these notes, so the user has erased
  const std::vector<object_delta> all = deltas_of(found);
  std::map<std::string, std::uint64_t> eras;
  for (const object_delta& each : all)
    eras[each.object.name] = std::max(eras[each.object.name], each.object.era);
  const auto is_erasure = [](const object_delta& each) { return each.object.era != 0; };
  const auto is_content = [&](const object_delta& each) {
    return each.object.type != 0 && each.object.era == eras[each.object.name] &&
           !each.object.name.starts_with(reserved_names) && !encodes_empty_state(each.delta);
  };
  return std::ranges::any_of(all, is_erasure) && std::ranges::none_of(all, is_content);
} catch (const decode_error&) {  // the loader reports the damage
  return false;
}

}  // namespace hearsay::gossip
