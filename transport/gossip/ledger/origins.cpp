// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/origins.hpp"

#include <algorithm>
#include <bit>
#include <cassert>
#include <chrono>
#include <iterator>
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
  if (is_promised(origin)) return version_vector::fold_sequence;
  const auto ahead = ahead_.find(origin);
  return std::max(reached(origin), ahead == ahead_.end() ? 0 : ahead->second);
}

std::uint64_t origins::received(replica_id origin) const {
  const std::uint64_t before = merged(origin);
  const auto* const held = with_.trains.find(origin);
  return held && held->train.first.counter == before + 1 ? held->train.last() : before;
}

std::vector<version_vector::entry> origins::received() const {
  std::set<replica_id> all = promised_;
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

std::map<replica_id, std::uint64_t> origins::end_look_ahead() {
  end_promises();
  merged_ahead_.clear();
  return std::exchange(ahead_, {});
}

void origins::promise(replica_id fold, std::span<const version_vector::entry> entries) {
  promised_.insert(fold);
  for (const auto& [origin, sequence] : entries) replaced_.raise(origin, sequence);
}

std::vector<version_vector::entry> origins::offered() const {
  std::vector<version_vector::entry> all;
  std::ranges::copy_if(versions_.entries(), std::back_inserter(all),
                       [this](const auto& each) { return replaced_.at(each.origin) < each.sequence; });
  // The sequence 1 makes a new node wait for the fold, and no peer takes this node for a holder of it.
  for (const replica_id fold : promised_) {
    if (reached(fold) == 0 && replaced_.at(fold) == 0) all.push_back({fold, 1});
  }
  std::ranges::sort(all, {}, &version_vector::entry::origin);
  return all;
}

bool origins::fold(const version_vector::entry& last, instant now) {
  const auto [origin, sequence] = last;
  const std::uint64_t before = reached(origin);
  // Only another process with the same id can have made later batches of this node; see `id_changes`.
  if (sequence == 0 || before > sequence || (origin == with_.identity.id() && before != sequence))
    return false;
  const bool listed = versions_.at(origin) != 0;
  if (before != sequence) with_.log.drop(origin);
  versions_.drop(origin);
  recent_.drop(origin);
  resumed_.erase(origin);
  folded_.try_emplace(origin, folded{0, now}).first->second.sequence = sequence;
  return listed;
}

void origins::unfold(replica_id origin, instant now) {
  const auto found = folded_.find(origin);
  if (found == folded_.end() || !(has_room(origin) || origin == with_.identity.id())) return;
  const std::uint64_t sequence = found->second.sequence;
  folded_.erase(found);
  if (with_.log.last(origin) != sequence) with_.log.skip_to(origin, sequence);
  raise(origin, sequence, now);
  resumed_[origin] = sequence;
  unfolded_({origin, sequence}, now);
}

std::uint64_t origins::resumed(replica_id origin) const {
  const auto found = resumed_.find(origin);
  return found == resumed_.end() ? 0 : found->second;
}

std::vector<version_vector::entry> origins::forget_folded(instant now) {
  const std::size_t most = std::min(most_remembered, with_.options.max_origins / 4);
  if (folded_.size() <= most) return {};
  std::vector<std::pair<instant, replica_id>> by_age;
  for (const auto& [origin, each] : folded_) {
    // The next batch of this node continues its folded entry.
    if (origin != with_.identity.id()) by_age.emplace_back(each.since, origin);
  }
  std::ranges::sort(by_age);
  std::vector<version_vector::entry> forgotten;
  for (const auto& [since, origin] : by_age) {
    if (folded_.size() <= (now - since < least_memory ? with_.options.max_origins : most)) break;
    forgotten.push_back({origin, folded_.extract(origin).mapped().sequence});
    with_.log.drop(origin);
  }
  return forgotten;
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

void origins::append(dot first, std::span<bytes> batches, instant now, std::optional<instant> made) {
  unfold(first.by, now);
  std::uint64_t sequence = first.counter;
  for (bytes& body : batches) with_.log.append(first.by, sequence++, std::move(body), made.value_or(now));
  raise(first.by, sequence - 1, now);
}

void origins::skip_to(replica_id origin, std::uint64_t sequence, instant now) {
  unfold(origin, now);
  folded_.erase(origin);
  with_.log.skip_to(origin, sequence);
  raise(origin, sequence, now);
}

}  // namespace hearsay::gossip
