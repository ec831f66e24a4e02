// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/status/folder_clock.hpp"

#include <algorithm>
#include <chrono>

#include "transport/gossip/peers/own_keeper.hpp"

namespace hearsay::gossip {
namespace {

// In milliseconds. The limit keeps rising while another machine goes on with the old time.
constexpr std::uint64_t told_step = 500;  // a node accepts twice as much beyond its limit
constexpr std::uint64_t saved_step = 30'000;

constexpr duration new_for = std::chrono::seconds(5);  // the running processes reach a keeper in that time

}  // namespace

folder_clock::folder_clock(const needs& with) : with_(with) {
  if (role_rules(with_.options).has_keeper) with_.stamps.share_clock();
}

bool folder_clock::was_set_back() const { return with_.identity.time().is_future(with_.stamps.accepted()); }

void folder_clock::on_hello(const peer& from, const hello& body, instant now) {
  if (is_own_process(from)) {
    with_.stamps.share_clock();
    first_process_ = std::min(first_process_, now);
  }
  // Unless the clock of the keeper was set back, too, that process has had a wrong clock of its own. But
  // a new keeper cannot have noticed a jump from before its start.
  const bool is_believed = is_own_keeper(with_.options, &from) ||
                           (is_own_process(from) && (was_set_back() || now < first_process_ + new_for));
  if ((body.abilities & hello_bits::has_latest_stamp) != 0 && is_believed)
    with_.stamps.accept(timestamp::from_milliseconds(body.asked_at));
  tick(now);
}

void folder_clock::tick(instant now) {
  if (!with_.stamps.shares_clock()) return;
  with_.stamps.read_clock();
  const std::uint64_t latest = with_.stamps.accepted().milliseconds();
  if (latest <= told_ + told_step || !was_set_back()) return;
  with_.out.set_latest_stamp(told_ = latest);
  for (const auto& [endpoint, each] : with_.peers.all()) {
    if (is_own_process(each) || is_own_keeper(with_.options, &each))
      with_.out.send(endpoint, hello{with_.options.endpoint, true});
  }
  with_.postponed.retry_early_ones(now);
  if (!with_.recorder || latest <= saved_ + saved_step) return;
  saved_ = latest;
  with_.recorder->copied();  // only a checkpoint has the limit, which the next keeper and a restore need
}

}  // namespace hearsay::gossip
