// SPDX-License-Identifier: BSL-1.0
#include "transport/files/file_holders.hpp"

#include <algorithm>
#include <chrono>

namespace hearsay::transport {
namespace {

using gossip::file_state;

constexpr gossip::duration holder_pause = std::chrono::milliseconds(50);  // after an answer without news
constexpr gossip::duration least_repetition = std::chrono::milliseconds(200);
constexpr gossip::duration longest_repetition = std::chrono::seconds(2);

}  // namespace

const file_holders::answer* file_holders::known(const peer_record& of, const file_id& id, instant since) {
  const auto found = of.files.find(id);
  return found != of.files.end() && found->second.asked >= since ? &found->second : nullptr;
}

file_holders::tally file_holders::count(const file_id& id, std::span<const replica_id> peers,
                                        instant since) const {
  const std::lock_guard lock(mutex_);
  tally all;
  for (const replica_id who : peers) {
    const auto peer = peers_.find(who);
    if (peer == peers_.end()) continue;
    const answer* const said = known(peer->second, id, since);
    // Two members that leave together must not rely on each other.
    all.leaving += peer->second.leaving ? 1 : 0;
    all.holders += said != nullptr && said->state == file_state::intact && !peer->second.leaving ? 1 : 0;
    all.not_kept += said != nullptr && said->state == file_state::not_kept ? 1 : 0;
  }
  return all;
}

std::optional<gossip::next_fragment> file_holders::question(replica_id peer, std::span<const file_id> files,
                                                            instant since, instant now) {
  const std::lock_guard lock(mutex_);
  peer_record& to = peers_[peer];
  if (to.next > now) return std::nullopt;
  // A repetition keeps its number, so that the answer counts however slow the link is.
  if (to.open.empty()) {
    for (const file_id& id : files) {
      const answer* const said = known(to, id, since);
      if (said == nullptr || said->state != file_state::intact) to.open.push_back(id);
    }
    if (to.open.empty()) return std::nullopt;
    to.number = std::max<std::uint32_t>(to.number + 2, 2);
    to.asked = now;
  }
  to.next = now + std::clamp(now - to.asked, least_repetition, longest_repetition);
  gossip::next_fragment made{.of = {gossip::large_item::sort::file, to.open.front().encoded()},
                             .time = to.number};
  for (const file_id& id : std::span(to.open).subspan(1))
    std::ranges::copy(id.encoded(), std::back_inserter(made.more));
  return made;
}

bool file_holders::take(replica_id peer, const gossip::fragment& body, instant now) {
  const std::lock_guard lock(mutex_);
  const auto found = peers_.find(peer);
  if (found == peers_.end() || found->second.open.empty() || found->second.number != body.answers)
    return false;
  peer_record& from = found->second;
  std::vector<std::uint8_t> states = body.states;
  if (states.empty())  // version 0.3 answers for the first file only
    states.push_back(static_cast<std::uint8_t>(body.total != 0 ? file_state::intact : file_state::missing));
  bool more = false, busy = false;
  for (std::size_t i = 0; i < std::min(states.size(), from.open.size()); ++i) {
    const auto state = static_cast<file_state>(states[i]);
    from.files[from.open[i]] = {state, from.asked};
    more |= state == file_state::intact;
    busy |= state == file_state::checking || state == file_state::fetching;
  }
  from.leaving |= body.leaving;
  from.open.clear();
  from.next = more ? now : now + holder_pause;
  return more || busy;
}

void file_holders::forget(const file_key& key) {
  const std::lock_guard lock(mutex_);
  for (auto& [who, each] : peers_) {
    auto at = each.files.lower_bound({key, {}});
    while (at != each.files.end() && at->first.key == key) at = each.files.erase(at);
  }
}

void file_holders::keep_only(std::span<const replica_id> peers) {
  const std::lock_guard lock(mutex_);
  std::erase_if(peers_,
                [&](const auto& each) { return std::ranges::find(peers, each.first) == peers.end(); });
}

}  // namespace hearsay::transport
