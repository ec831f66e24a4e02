// SPDX-License-Identifier: BSL-1.0
#include "common_time.hpp"

#include <boost/container/small_vector.hpp>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <exception>
#include <utility>

#include "settings.hpp"

namespace redis {
namespace {

using namespace std::chrono_literals;

constexpr auto reading_pause = 5s;

std::int64_t beyond_steady_clock(std::uint64_t time) {
  return static_cast<std::int64_t>(time - hearsay::steady_milliseconds());
}

}  // namespace

void common_time::start(const hearsay::node& node, hearsay::wall_clock& followed) {
  median_ = beyond_steady_clock(hearsay::system_milliseconds());
  read_clocks(node, followed);
  reader_ = std::jthread([this, &node, &followed](const std::stop_token& stop) {
    std::mutex unshared;
    std::unique_lock lock(unshared);
    std::condition_variable_any pause;
    while (!pause.wait_for(lock, stop, reading_pause, [&] { return stop.stop_requested(); }))
      read_clocks(node, followed);
  });
}

void common_time::read_clocks(const hearsay::node& node, hearsay::wall_clock& followed) try {
  const std::int64_t own = beyond_steady_clock(followed.now());
  const hearsay::node_status status = node.status();
  // The status has differences from the node's clock, which mean nothing if that has just moved.
  if (std::abs(beyond_steady_clock(followed.now()) - own) > clock_tolerance) return;
  // A jump that lasts is probably a correction, which the servers that are down have missed.
  const bool has_jumped = std::abs(std::exchange(followed_, own) - own) > clock_tolerance;
  std::map<std::string, std::int64_t> found;
  for (const hearsay::gossip::member_status& each : status.members) {
    if (each.state == "alive" && each.clock_offset) {
      found[each.name] = own + *each.clock_offset / 1ms;
    } else if (const auto earlier = others_.find(each.name); earlier != others_.end() && !has_jumped) {
      found.insert(*earlier);
    }
  }
  {
    const std::lock_guard lock(mutex_);
    others_ = std::move(found);
  }
  lag();                           // notes the median
} catch (const std::exception&) {  // the worker reports a node that has failed
}

std::int64_t common_time::lag() {
  const std::int64_t own = beyond_steady_clock(hearsay::system_milliseconds());
  boost::container::small_vector<std::int64_t, 16> all{own};
  const std::lock_guard lock(mutex_);
  for (const auto& [name, clock] : others_) all.push_back(clock);
  std::sort(all.begin(), all.end());
  // If half of the clocks disagree with the others, those are right that have not moved.
  median_ = std::clamp(median_, all[(all.size() - 1) / 2], all[all.size() / 2]);
  return std::abs(median_ - own) > clock_tolerance ? median_ - own : 0;
}

}  // namespace redis
