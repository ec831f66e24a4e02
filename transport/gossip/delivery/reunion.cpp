// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/reunion.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace hearsay::gossip {
namespace {

constexpr std::uint64_t same_time_ms = 15 * 60'000;  // leaving can take that long
constexpr duration first_hello_pause = std::chrono::milliseconds(250);
constexpr duration longest_hello_pause = std::chrono::seconds(30);

}  // namespace

reunion::reunion(const membership::members& saved, const std::string& own_name, instant now)
    : pause_(first_hello_pause), next_(now) {
  const auto latest = saved.by_name();
  const auto self = latest.find(own_name);
  if (self == latest.end() || self->second->second.status != membership::status::left) return;
  const std::uint64_t ended = self->second->second.incarnation.milliseconds();
  std::multimap<timestamp, const membership::members::map::value_type*, std::greater<>> gone;
  for (const auto& [name, each] : latest) {
    const membership::member& other = each->second;
    if (name != own_name && other.status == membership::status::left && !other.is_leaf() &&
        !other.profile.endpoint.empty() && other.incarnation.milliseconds() + same_time_ms >= ended)
      gone.emplace(other.incarnation, each);
  }
  for (const auto& [time, each] : gone) {
    if (away_.size() < most_greeted) away_.emplace(each->first, each->second.profile);
  }
}

void reunion::tick(const membership::members& known, outbox& out, const std::string& own_endpoint,
                   instant now) {
  if (next() > now) return;
  const auto latest = known.by_name();
  const auto here =
      std::ranges::count_if(latest, [](const auto& each) { return each.second->second.here(); });
  // Once this node has company, the rest may have left for good. One that starts later greets this node.
  if (here > 1 && pause_ == longest_hello_pause) return away_.clear();
  std::erase_if(away_, [&](const auto& each) {
    const auto found = latest.find(each.second.name);
    return found != latest.end() && (found->second->first != each.first || found->second->second.here());
  });
  for (const auto& [who, each] : away_) out.send(each.endpoint, hello{own_endpoint, false});
  next_ = now + pause_;
  pause_ = std::min(2 * pause_, longest_hello_pause);
}

}  // namespace hearsay::gossip
