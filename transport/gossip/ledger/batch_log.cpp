// SPDX-License-Identifier: BSL-1.0
#include <cassert>
#include <iterator>

#include <hearsay/gossip/detail/ledger/batch_log.hpp>

namespace hearsay::gossip {

void batch_log::append(replica_id origin, std::uint64_t sequence, bytes body, instant time) {
  lane& own = lanes_[origin];
  assert(sequence == own.floor + own.batches.size() + 1);
  static_cast<void>(sequence);
  own.bytes += body.size() + overhead;
  bytes_ += body.size() + overhead;
  own.batches.push_back(order_.insert(order_.end(), {origin, std::move(body), time, ++appended_}));
  if (own.bytes > budget_ / 2) busy_ = origin;
  while (bytes_ > budget_) {
    const auto busy = lanes_.find(busy_);
    const bool too_busy = busy != lanes_.end() && busy->second.bytes > budget_ / 2;
    if (!too_busy && order_.front().origin == spared_ && lanes_[spared_].bytes <= budget_ / 2) {
      order_.splice(order_.end(), order_, order_.begin());
      continue;
    }
    drop_oldest(too_busy ? busy->second : lanes_[order_.front().origin]);
  }
}

const batch_log::stored* batch_log::locate(replica_id origin, std::uint64_t sequence) const {
  const auto found = lanes_.find(origin);
  if (found == lanes_.end()) return nullptr;
  const auto& [batches, floor, size] = found->second;
  return sequence > floor && sequence - floor <= batches.size()
             ? &*batches[static_cast<std::size_t>(sequence - floor - 1)]
             : nullptr;
}

const bytes* batch_log::find(replica_id origin, std::uint64_t sequence) const {
  const stored* const found = locate(origin, sequence);
  return found == nullptr ? nullptr : &found->body;
}

std::optional<instant> batch_log::time_of(replica_id origin, std::uint64_t sequence) const {
  const stored* const found = locate(origin, sequence);
  return found == nullptr ? std::nullopt : std::optional(found->time);
}

std::uint64_t batch_log::floor(replica_id origin) const {
  const auto found = lanes_.find(origin);
  return found == lanes_.end() ? 0 : found->second.floor;
}

std::uint64_t batch_log::last(replica_id origin) const {
  const auto found = lanes_.find(origin);
  return found == lanes_.end() ? 0 : found->second.floor + found->second.batches.size();
}

std::size_t batch_log::bytes_of(replica_id origin) const {
  const auto found = lanes_.find(origin);
  return found == lanes_.end() ? 0 : found->second.bytes - overhead * found->second.batches.size();
}

void batch_log::skip_to(replica_id origin, std::uint64_t sequence) {
  lane& of_origin = lanes_[origin];
  while (!of_origin.batches.empty()) drop_oldest(of_origin);
  of_origin.floor = sequence;
}

void batch_log::drop(replica_id origin) {
  skip_to(origin, 0);
  lanes_.erase(origin);
}

void batch_log::drop_oldest(lane& from) {
  assert(!from.batches.empty() && from.bytes <= bytes_);
  const auto oldest = from.batches.front();
  from.batches.pop_front();
  ++from.floor;
  from.bytes -= oldest->body.size() + overhead;
  bytes_ -= oldest->body.size() + overhead;
  order_.erase(oldest);
}

}  // namespace hearsay::gossip
