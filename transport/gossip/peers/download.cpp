// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/peers/download.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace hearsay::gossip {
namespace {

constexpr std::size_t fragments_in_window = 4;
constexpr std::size_t least_window = 2048;
constexpr duration most_queueing = std::chrono::milliseconds(200);  // the window grows below half of this
constexpr duration least_repeat = std::chrono::milliseconds(40);
constexpr duration least_silence = std::chrono::seconds(4);  // after which a peer is given up
constexpr duration longest_trip = std::chrono::seconds(15);

// The time in a request, in steps of 0.1 ms.
constexpr duration request_tick = std::chrono::microseconds(100);
std::uint32_t request_time(instant now) { return static_cast<std::uint32_t>(now / request_tick) | 1; }

}  // namespace

std::size_t download::largest_fragment(const wire::limits& most) {
  return std::min<std::size_t>(most.frame_bytes / 2, 256 * 1024);
}

download::download(large_item of, std::uint64_t total, std::uint64_t offset, link_pace pace,
                   const wire::limits& most, instant now)
    : of_(std::move(of)),
      total_(total),
      offset_(offset),
      asked_(offset),
      largest_(largest_fragment(most)),
      pace_(pace),
      heard_(now) {
  pace_.window = std::min(std::max(pace_.window, least_window), fragments_in_window * largest_);
}

std::optional<next_fragment> download::request(instant now) {
  if (complete() || failed(now)) return std::nullopt;
  const std::size_t size = pace_.window / fragments_in_window;
  std::uint64_t from = asked_;
  if (repeat_at_ <= now) {
    // Only the first gap, since the answers may just be slow. A loss does not shrink the window: a lossy link
    // can be a fast one.
    from = offset_;
    ++repeats_;
    repeat_at_ = instant::max();
  } else if (asked_ == total_ || asked_ - offset_ + size > pace_.window) {
    if (repeat_at_ == instant::max()) repeat_at_ = now + least_repeat + 2 * pace_.trip;
    return std::nullopt;
  }
  const auto wanted = static_cast<std::uint32_t>(std::min<std::uint64_t>(size, total_ - from));
  asked_ = std::max(asked_, from + wanted);
  repeat_at_ = std::min(repeat_at_, now + (least_repeat + 2 * pace_.trip) * (1 << std::min(repeats_, 3U)));
  return next_fragment{of_, from, wanted, request_time(now)};
}

void download::take(fragment answer, instant now, bool alone) {
  if (answer.of != of_ || answer.answers == 0) return;
  refused_ |= answer.total != total_;
  const std::size_t size = answer.data.size();
  if (refused_ || size == 0 || answer.offset >= asked_ || size > asked_ - answer.offset) return;
  const auto trip = std::min<duration>(request_tick * (request_time(now) - answer.answers), longest_trip);
  adapt(trip, size, alone && checks_route(trip, now));
  if (answer.offset + size <= offset_) return;
  if (answer.offset > offset_ && arrived_bytes_ + size > 2 * fragments_in_window * largest_) return;
  bytes& held = arrived_[answer.offset];
  if (held.size() >= size) return;
  arrived_bytes_ += size - held.size();
  held = std::move(answer.data);
  heard_ = now;
  repeats_ = 0;
  repeat_at_ = instant::max();  // `request` starts it again
}

void download::adapt(duration trip, std::size_t size, bool may_check_route) {
  pace_.shortest = std::min(pace_.shortest, trip);
  pace_.trip = std::max(trip, (3 * pace_.trip + trip) / 4);
  const duration queueing = trip - pace_.shortest;
  if (queueing < most_queueing / 2) pace_.window += size;
  if (queueing > most_queueing) pace_.window -= std::min(pace_.window / 2, size);
  if (queueing >= most_queueing / 2 && may_check_route) {
    if (size <= least_window / fragments_in_window) pace_.shortest = trip;
    pace_.window = least_window;
  }
  pace_.window = std::min(std::max(pace_.window, least_window), fragments_in_window * largest_);
}

bytes download::pop() {
  while (!arrived_.empty() && arrived_.begin()->first <= offset_) {
    auto first = arrived_.extract(arrived_.begin());
    bytes& data = first.mapped();
    arrived_bytes_ -= data.size();
    if (first.key() + data.size() <= offset_) continue;
    data.erase(data.begin(), data.begin() + static_cast<std::ptrdiff_t>(offset_ - first.key()));
    offset_ += data.size();
    return std::move(data);
  }
  return {};
}

bool download::moving(instant now) const {
  return !refused_ && now < heard_ + least_silence / 4 + 2 * pace_.trip;
}

instant download::give_up() const { return refused_ ? heard_ : heard_ + least_silence + 4 * pace_.trip; }

}  // namespace hearsay::gossip
