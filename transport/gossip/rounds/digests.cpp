// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/digests.hpp"

#include <algorithm>

namespace hearsay::gossip {

digest digests::digest_for(const peer& to, std::uint8_t wishes, instant now) {
  digest body{.hash = with_.versions.hash(), .wishes = wishes, .demand = peer_table::demand_for(to, now)};
  body.hot.origins_tag = with_.versions.origins_tag();
  for (const auto& [origin, past] : with_.origins.recent(now).hot()) {
    const std::uint64_t sequence = with_.versions.at(origin);
    body.hot.add(*with_.versions.rank(origin), sequence, sequence - past.settled);
  }
  return body;
}

std::optional<std::vector<version_vector::entry>> digests::understand(const digest& digest, instant now) {
  const auto mine = with_.versions.entries();
  if (digest.hot.origins_tag != with_.versions.origins_tag()) return std::nullopt;
  std::vector<version_vector::entry> listed;
  std::uint64_t hash = with_.versions.hash();
  for (const vector_sketch::entry& told : digest.hot.entries) {
    if (told.rank >= mine.size()) return std::nullopt;
    const auto& [origin, own] = mine[told.rank];
    const std::uint64_t sequence = vector_sketch::resolve(told, own);
    hash += version_vector::hash_of(origin, sequence) - version_vector::hash_of(origin, own);
    listed.push_back({origin, sequence});
  }
  // For an origin that is not listed, the peer has the sequence from before the window, or the same as this
  // node.
  std::vector<version_vector::entry> settled = listed;
  std::uint64_t settled_hash = hash;
  for (const auto& [origin, past] : with_.origins.recent(now).hot()) {
    if (std::ranges::binary_search(listed, origin, {}, &version_vector::entry::origin)) continue;
    settled.push_back({origin, past.settled});
    settled_hash += version_vector::hash_of(origin, past.settled) -
                    version_vector::hash_of(origin, with_.versions.at(origin));
  }
  if (settled_hash == digest.hash) return settled;
  if (hash == digest.hash) return listed;
  return std::nullopt;
}

}  // namespace hearsay::gossip
