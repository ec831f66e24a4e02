// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/trains.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace hearsay::gossip {

void train::add(bytes body, batch contents) {
  assert((batches.empty() || !finished) && "nothing follows the last batch of a train");
  if (batches.empty()) headless = (contents.train & batch::continues) != 0;
  finished = (contents.train & batch::more_follows) == 0;
  size += body.size();
  batches.push_back(std::move(body));
  for (object_delta& each : contents.deltas) {
    if (headless) each.receipt.reset();  // it also covers the parts in the batches before
    add_part(deltas, std::move(each));
  }
}

std::size_t size_in_batch(const object_delta& part) {
  return part.object.name.size() + part.delta.size() + (part.receipt ? encoded_bytes(*part.receipt) : 0) + 16;
}

std::vector<batch> make_batches(std::vector<object_delta> parts, const options& limits) {
  std::vector<batch> made;
  std::size_t in_batch = 0, in_train = 0;
  bool split = false;
  const bool restores = !parts.empty() && parts.front().object.type == 0;
  for (object_delta& each : parts) {
    const std::size_t size = size_in_batch(each);
    if (made.empty() || in_batch + size > limits.flush_bytes) {
      const bool same_train = !made.empty() && (restores || in_train + size <= train_bytes(limits));
      split |= !made.empty() && !same_train;
      if (same_train) made.back().train |= batch::more_follows;
      made.emplace_back().train = same_train ? batch::continues : 0;
      in_batch = 0;
      in_train = same_train ? in_train : 0;
    }
    in_batch += size;
    in_train += size;
    if (split) each.receipt.reset();  // a peer can drop the parts in an earlier train
    made.back().deltas.push_back(std::move(each));
  }
  assert((made.empty() || (made.back().train & batch::more_follows) == 0) && "peers would wait for the rest");
  return made;
}

const unfinished_trains::waiting* unfinished_trains::find(replica_id origin) const {
  const auto found = trains_.find(origin);
  return found == trains_.end() ? nullptr : &found->second;
}

bool unfinished_trains::make_room(replica_id origin, std::size_t size, std::size_t room, instant now) {
  while (!trains_.empty()) {
    std::size_t all = size;
    for (const auto& [by, each] : trains_) all += each.train.size;
    const auto oldest =
        std::ranges::min_element(trains_, {}, [](const auto& each) { return each.second.begun; });
    const bool place = trains_.size() < most || trains_.contains(origin);
    if ((place && all <= room) || oldest->first == origin) break;
    if (now - oldest->second.moved < patience_without_room) return false;
    trains_.erase(oldest);
  }
  return true;
}

train& unfinished_trains::add(dot name, bytes body, batch contents, instant now) {
  waiting& to = trains_.try_emplace(name.by, waiting{.train = {.first = name}, .begun = now}).first->second;
  assert(name.counter == to.train.last() + 1);
  to.train.add(std::move(body), std::move(contents));
  to.moved = now;
  return to.train;
}

void unfinished_trains::merged_by_peer(replica_id origin, std::uint64_t sequence) {
  const auto found = trains_.find(origin);
  if (found == trains_.end()) return;
  waiting& held = found->second;
  held.merged_by_peer |= sequence >= held.train.first.counter && sequence <= held.train.last();
}

void unfinished_trains::still_arriving(replica_id origin, instant now) {
  if (const auto found = trains_.find(origin); found != trains_.end()) found->second.moved = now;
}

train unfinished_trains::take(replica_id origin) {
  auto found = trains_.extract(origin);
  return found ? std::move(found.mapped().train) : train{};
}

std::vector<unfinished_trains::waiting> unfinished_trains::take_stalled(instant now) {
  std::vector<waiting> stalled;
  for (auto each = trains_.begin(); each != trains_.end();) {
    const auto at = each++;
    if (at->second.moved + patience <= now) stalled.push_back(std::move(trains_.extract(at).mapped()));
  }
  return stalled;
}

instant unfinished_trains::next() const {
  instant first = instant::max();
  for (const auto& [origin, each] : trains_) first = std::min(first, each.moved + patience);
  return first;
}

}  // namespace hearsay::gossip
