// SPDX-License-Identifier: BSL-1.0
#include <utility>

#include <hearsay/crdt/detail/hash.hpp>
#include <hearsay/gossip/detail/set_aside.hpp>

namespace hearsay::gossip {

std::string_view to_string(obstacle reason) noexcept {
  constexpr std::string_view texts[] = {"the object is not open", "its stamps are too far in the future",
                                        "it cannot be decoded", "merging it failed",
                                        "the program uses the object"};
  return texts[static_cast<std::size_t>(reason)];
}

bool set_aside_deltas::add(set_aside_delta delta) {
  if (delta.hash == 0) {
    for (const bytes& each : delta.parts.encoded)
      delta.hash = detail::keyed_hash(delta.hash, detail::hash_of_bytes(each.data(), each.size()));
  }
  const auto [known, fresh] = places_.try_emplace(delta.hash, deltas_.size());
  // A receipt without parts must stay behind the deltas that it covers.
  if (!fresh && !delta.parts.encoded.empty() && deltas_[known->second].parts.encoded == delta.parts.encoded)
    return false;
  if (!delta.kept) bytes_ += delta.parts.size_bytes();
  deltas_.push_back(std::move(delta));
  return true;
}

}  // namespace hearsay::gossip
