// SPDX-License-Identifier: BSL-1.0
#include <utility>

#include <hearsay/crdt/detail/hash.hpp>
#include <hearsay/gossip/set_aside.hpp>

namespace hearsay::gossip {

std::string_view to_string(obstacle reason) noexcept {
  constexpr std::string_view texts[] = {"the object is not open", "its stamps are too far in the future",
                                        "it cannot be decoded", "merging it failed",
                                        "the program uses the object"};
  return texts[static_cast<std::size_t>(reason)];
}

bool set_aside_deltas::add(set_aside_delta delta) {
  const auto [known, fresh] =
      places_.try_emplace(detail::hash_of_bytes(delta.body.data(), delta.body.size()), deltas_.size());
  if (!fresh && deltas_[known->second].body == delta.body) return false;
  if (!delta.kept) bytes_ += delta.body.size();
  deltas_.push_back(std::move(delta));
  return true;
}

}  // namespace hearsay::gossip
