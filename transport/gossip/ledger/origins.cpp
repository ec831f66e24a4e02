// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/origins.hpp"

#include <algorithm>
#include <bit>
#include <cassert>
#include <chrono>
#include <set>

namespace hearsay::gossip {

const recent_changes& origins::recent(instant now) {
  recent_.settle(now, window());
  return recent_;
}

std::uint64_t origins::reached(replica_id origin) const {
  const auto found = folded_.find(origin);
  return found == folded_.end() ? versions_.at(origin) : found->second.sequence;
}

std::uint64_t origins::merged(replica_id origin) const {
  const auto ahead = ahead_.find(origin);
  return std::max(reached(origin), ahead == ahead_.end() ? 0 : ahead->second);
}

std::uint64_t origins::received(replica_id origin) const {
  const std::uint64_t before = merged(origin);
  const auto* const held = with_.trains.find(origin);
  return held && held->train.first.counter == before + 1 ? held->train.last() : before;
}

std::vector<version_vector::entry> origins::received() const {
  std::set<replica_id> all;
  for (const version_vector::entry& each : versions_.entries()) all.insert(each.origin);
  for (const auto& each : ahead_) all.insert(each.first);
  for (const auto& each : with_.trains.all()) all.insert(each.first);
  std::vector<version_vector::entry> entries;
  for (const replica_id origin : all) entries.push_back({origin, received(origin)});
  return entries;
}

bool origins::contains(const version_vector::entry& batch) const {
  if (batch.origin == folded_origins || batch.origin == with_.identity.id() || !has_room(batch.origin))
    return true;
  return merged(batch.origin) >= batch.sequence;
}

bool origins::has_room(replica_id origin) const {
  return versions_.at(origin) != 0 || versions_.entries().size() < with_.options.max_origins;
}

void origins::forget_log() {
  for (const auto& [origin, sequence] : versions_.entries()) {
    // If an object was erased during the absence, this process writes its own updates again from the log.
    if (origin != with_.identity.id()) with_.log.skip_to(origin, sequence);
  }
}

void origins::look_ahead(std::span<const version_vector::entry> vector) {
  for (const auto& [origin, sequence] : vector) {
    if (origin == with_.identity.id() || reached(origin) >= sequence) continue;
    std::uint64_t& most = ahead_[origin];
    most = std::max(most, sequence);
  }
}

bool origins::foldable(replica_id origin) const {
  return origin != folded_origins && origin != with_.identity.id() && forgotten_(origin);
}

void origins::fold(timestamp horizon, const std::function<void(replica_id)>& dropped, instant now) {
  const std::uint64_t wall = with_.identity.wall();
  std::erase_if(folded_, [wall](const auto& each) { return each.second.until <= wall; });
  const auto forget_after = static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(with_.options.members->forget_after).count());
  std::vector<version_vector::entry> due;
  std::vector<replica_id> others;
  for (const version_vector::entry& each : versions_.entries()) {
    if (!foldable(each.origin)) continue;
    if (std::ranges::binary_search(foldable_, each.origin)) {
      due.push_back(each);
    } else {
      others.push_back(each.origin);
    }
  }
  for (const auto& [origin, sequence] : due) {
    assert(origin != with_.identity.id() && "this node would number its next batch from 1 again");
    folded_[origin] = {sequence, wall + forget_after};
    versions_.drop(origin);
    recent_.drop(origin);
    with_.log.drop(origin);
    dropped(origin);
  }
  foldable_ = std::move(others);
  if (std::exchange(horizon_, horizon) == horizon && horizon.value > versions_.at(folded_origins)) {
    skip_to(folded_origins, horizon.value, now);
  }
}

void origins::unfold(replica_id origin, instant now) {
  const auto found = folded_.find(origin);
  if (found == folded_.end() || !has_room(origin)) return;
  skip_to(origin, found->second.sequence, now);
}

void origins::raise(replica_id origin, std::uint64_t sequence, instant now) {
  const std::uint64_t before = versions_.at(origin);
  assert(sequence >= before && "the version vector never falls");
  assert(!folded_.contains(origin) && "an origin is in the version vector or folded, never both");
  assert((with_.log.floor(origin) == sequence || with_.log.find(origin, sequence)) &&
         !with_.log.find(origin, sequence + 1) &&
         "peers can ask for exactly the batches that the vector names");
  if (versions_.raise(origin, sequence)) recent_.changed(origin, before, sequence, now, window());
}

duration origins::window() const {
  if (with_.options.hot_window > duration{0}) return with_.options.hot_window;
  const auto rounds = static_cast<std::int64_t>(std::bit_width(versions_.entries().size())) + 4;
  return rounds * std::max(with_.options.round_min, with_.options.round_max);
}

void origins::append(dot first, std::span<bytes> batches, instant now) {
  std::uint64_t sequence = first.counter;
  for (bytes& body : batches) with_.log.append(first.by, sequence++, std::move(body));
  raise(first.by, sequence - 1, now);
}

void origins::skip_to(replica_id origin, std::uint64_t sequence, instant now) {
  folded_.erase(origin);
  with_.log.skip_to(origin, sequence);
  raise(origin, sequence, now);
}

}  // namespace hearsay::gossip
