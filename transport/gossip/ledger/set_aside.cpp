// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <utility>

#include <hearsay/crdt/detail/hash.hpp>
#include <hearsay/gossip/detail/ledger/set_aside.hpp>

namespace hearsay::gossip {

std::string_view to_string(obstacle reason) noexcept {
  constexpr std::string_view texts[] = {"the object is not open", "its stamps are too far in the future",
                                        "it cannot be decoded", "merging it failed",
                                        "the program uses the object"};
  return texts[static_cast<std::size_t>(reason)];
}

std::size_t set_aside_delta::memory() const {
  // Constants in place of `sizeof`, so that a simulation runs alike on all machines.
  constexpr std::size_t per_delta = 192, per_part = 96;
  if (merged_before) return 0;
  return per_delta + per_part * parts.encoded.size() + parts.size_bytes() + encoded_bytes(parts.receipt);
}

bool set_aside_deltas::contains(const bytes& part) const {
  const auto found = places_.find(detail::hash_of_bytes(part.data(), part.size()));
  return found != places_.end() && deltas_[found->second.first].parts.encoded[found->second.second] == part;
}

bool set_aside_deltas::add(set_aside_delta delta) {
  const std::vector<bytes>& parts = delta.parts.encoded;
  if (delta.is_receipt()) {
    delta.parts.receipt.for_each_interval(
        [this](replica_id by, interval dots) { waiting_receipts_.insert(by, dots); });
  } else if (std::ranges::all_of(parts, [this](const bytes& each) { return contains(each); })) {
    return false;
  }
  // One write can wait for years, and each copy meanwhile may bring further receipts.
  const auto is_early_receipt = [](const set_aside_delta& each) {
    return each.is_receipt() && each.reason == obstacle::future;
  };
  if (!deltas_.empty() && is_early_receipt(deltas_.back()) && is_early_receipt(delta)) {
    bytes_ -= deltas_.back().memory();
    deltas_.back().parts.receipt.merge(delta.parts.receipt);
    bytes_ += deltas_.back().memory();
    return true;
  }
  const set_aside_delta& added = deltas_.emplace_back(std::move(delta));
  bytes_ += added.memory();
  for (std::size_t index = 0; const bytes& each : added.parts.encoded)
    places_.try_emplace(detail::hash_of_bytes(each.data(), each.size()), deltas_.size() - 1, index++);
  return true;
}

void set_aside_deltas::remove_known(delta_parts& copy) const {
  std::erase_if(copy.encoded, [this](const bytes& each) { return contains(each); });
  if (!copy.receipt.empty()) copy.receipt = copy.receipt.minus(receipts());
}

bool set_aside_deltas::are_all_early() const {
  return std::ranges::all_of(deltas_,
                             [](const set_aside_delta& each) { return each.reason == obstacle::future; });
}

causal_context set_aside_deltas::receipts() const {
  causal_context all;
  for (const set_aside_delta& each : deltas_) all.merge(each.parts.receipt);
  return all;
}

void set_aside_deltas::set_holder(replica_id peer, std::uint64_t number) {
  for (set_aside_delta& each : deltas_) {
    if (each.number <= number) each.holder = peer;
  }
}

}  // namespace hearsay::gossip
