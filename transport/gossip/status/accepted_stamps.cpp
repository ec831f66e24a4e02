// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/status/accepted_stamps.hpp"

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

accepted_stamps::accepted_stamps(const needs& with)
    : with_(with), saved_(with.stamps.accepted().milliseconds()) {
  if (role_rules(with_.options).has_keeper) with_.stamps.share_clock();
}

bool accepted_stamps::was_set_back() const {
  return with_.identity.time().is_future(with_.stamps.accepted());
}

bool accepted_stamps::is_told(const peer& remote) const {
  if (remote.attached) return role_rules(with_.options).tells_accepted_stamps;
  return is_own_process(remote) || is_own_keeper(with_.options, &remote);
}

// At once, since the next frame can make this node catch up.
void accepted_stamps::merge_accepted(instant now) {
  with_.postponed.retry_early_ones(now);
  with_.batches.retry(now);
}

void accepted_stamps::on_hello(const peer& from, const hello& body, instant now) {
  if (is_own_process(from)) {
    with_.stamps.share_clock();
    first_process_ = std::min(first_process_, now);
  }
  // Unless the clock of the keeper was set back, too, that process has had a wrong clock of its own. But
  // a new keeper cannot have noticed a jump from before its start.
  const bool is_believed = from.attached == role::server || is_own_keeper(with_.options, &from) ||
                           (is_own_process(from) && (was_set_back() || now < first_process_ + new_for));
  if ((body.abilities & hello_bits::has_latest_stamp) != 0 && is_believed) {
    const timestamp before = with_.stamps.accepted();
    with_.stamps.accept(timestamp::from_milliseconds(body.asked_at));
    if (with_.stamps.accepted() != before) merge_accepted(now);
  }
  tick(now);
}

void accepted_stamps::on_question(const peer& from) {
  if (told_ != 0 && was_set_back() && is_told(from))
    with_.out.send(from.endpoint, hello{with_.options.endpoint, true});
}

void accepted_stamps::tick(instant now) {
  if (!with_.stamps.shares_clock() && !role_rules(with_.options).has_only_attached_peers) return;
  with_.stamps.read_clock();
  const std::uint64_t latest = with_.stamps.accepted().milliseconds();
  if (latest <= told_ + told_step || !was_set_back()) return;
  with_.out.set_latest_stamp(told_ = latest);
  for (const auto& [endpoint, each] : with_.peers.all()) {
    if (is_told(each)) with_.out.send(endpoint, hello{with_.options.endpoint, true});
  }
  // In a space, the limit can rise with each update of one fast writer, and would release the next one.
  if (with_.stamps.shares_clock()) merge_accepted(now);
  if (!with_.recorder || latest <= saved_ + saved_step) return;
  saved_ = latest;
  with_.recorder->copied();  // only a checkpoint has the limit, which the next process and a restore need
}

}  // namespace hearsay::gossip
