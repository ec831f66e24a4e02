// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include <hearsay/gossip/fragment.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// What a node has measured of the link from a peer.
struct link_pace {
  std::size_t window = 4096;            ///< how many bytes may be on their way
  duration shortest = duration::max();  ///< the shortest time of an answer
  duration trip{0};                     ///< the time of recent answers
};

/// Late answers can also mean that the route has become longer. So once a minute, a late answer makes the
/// node ask for as little as it can. If it has done so already, that answer replaces the shortest round trip.
/// If that happened more often, transfers on one link would keep raising each other's delay.
inline bool checks_route(duration trip, instant now) { return now % std::chrono::minutes(1) < trip; }

/// Decides which fragments to ask a peer for, and puts them in order. It does no I/O.
///
/// Four requests are on their way at a time. Their size follows the delay that they cause, so that other
/// frames wait behind them for 200 ms at most (the idea of LEDBAT, RFC 6817). Holds at most two windows, 2
/// MiB.
class download {
 public:
  /// The size limit of a fragment.
  static std::size_t largest_fragment(const wire::limits& most);

  /// Begins at `offset` of `total` bytes.
  download(large_item of, std::uint64_t total, std::uint64_t offset, link_pace pace, const wire::limits& most,
           instant now);

  /// The next request that has to be sent, if there is one.
  std::optional<next_fragment> request(instant now);
  /// Takes an answer. Ignores one that does not fit. `alone` is false if other downloads may have delayed it.
  void take(fragment answer, instant now, bool alone = true);
  /// Removes and returns the next bytes in order. Empty if they have not arrived.
  bytes pop();

  /// Whether `pop` has returned everything.
  bool complete() const { return offset_ == total_; }
  /// Whether the last requests were answered in good time.
  bool moving(instant now) const;
  /// Whether the peer lacks the whole, or has been silent for too long.
  bool failed(instant now) const { return now >= give_up(); }
  /// When `request` or `failed` may have another result.
  instant next() const { return std::min(repeat_at_, give_up()); }
  const link_pace& pace() const { return pace_; }

 private:
  instant give_up() const;
  void adapt(duration trip, std::size_t size, bool may_check_route);

  large_item of_;
  std::uint64_t total_;
  std::uint64_t offset_;  // of the next byte for `pop`
  std::uint64_t asked_;   // the end of all requests
  std::size_t largest_;
  link_pace pace_;
  std::map<std::uint64_t, bytes> arrived_;  // by offset
  std::size_t arrived_bytes_ = 0;
  instant heard_;  // when new bytes have arrived last
  instant repeat_at_ = instant::max();
  unsigned repeats_ = 0;  // since then
  bool refused_ = false;
};

}  // namespace hearsay::gossip
